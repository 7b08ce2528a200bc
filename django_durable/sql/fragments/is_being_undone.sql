-- Whether the run that undoes the steps of run `w` has yet to end.
(w.headers ? 'undo' AND (
    SELECT true {{follow_ups}} AND f.name = w.headers #>> '{undo,name}' AND f.completed_at IS NULL LIMIT 1
) IS NOT NULL)
