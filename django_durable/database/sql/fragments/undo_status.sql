-- The status of the run that undoes the steps of run `w`, or null if there is none.
CASE WHEN {{has_undo}} THEN (SELECT f.status {{follow_ups}} AND f.name = w.headers #>> '{undo,name}' LIMIT 1) END
