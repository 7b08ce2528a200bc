-- Read the current snapshot.
--   indexes    none
--   locks      nothing
--   returns    the snapshot as text (xmin:xmax:running), and the restart marker of snapshot_columns
SELECT {{snapshot_columns}}
