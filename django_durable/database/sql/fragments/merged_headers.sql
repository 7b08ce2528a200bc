-- The headers of a run that takes over a later call. It is `shared` if that call is about a row that an earlier one
-- wasn't about. See runs/deleted_rows.py.
%(headers)s::jsonb || CASE
        WHEN w.headers ? 'shared' OR NOT coalesce(w.headers -> 'durable.about', '[]') @> (%(headers)s::jsonb -> 'durable.about')
            THEN '{"shared": true}'::jsonb
        ELSE '{}'
    END
