-- Whether run `w` has steps to undo if it fails or is cancelled.
-- The ids are compared because older releases copy this header when they fork a run.
coalesce(w.headers #>> '{undo,run}' = w.id, false)
