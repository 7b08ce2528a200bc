-- Whether run `w` has steps that a bad end undoes. A fork by an older release has the header of its original.
coalesce(w.headers #>> '{undo,run}' = w.id, false)
