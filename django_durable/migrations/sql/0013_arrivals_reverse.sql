-- For a reverse migration: give only the queued runs an arrival number, as the older constraint requires.
UPDATE durable_workflow_status SET arrival = line WHERE (arrival IS NULL) <> (line IS NULL)
