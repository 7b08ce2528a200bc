-- Read the current snapshot.
--   rides on   nothing
--   locks      nothing
--   returns    the snapshot as text (xmin:xmax:running), and the restart marker of snapshot_columns
SELECT {{snapshot_columns}}
