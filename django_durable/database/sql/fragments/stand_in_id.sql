-- The id of the row that stands in for the deleted run with this `id` and claim `token`.
'deleted-' || {{}}.token || '-' || {{}}.id
