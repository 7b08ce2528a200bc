-- For a reverse migration: give queued runs the arrival number that the older constraint requires.
UPDATE durable_workflow_status SET arrival = nextval('durable_arrival_seq') WHERE line IS NOT NULL AND arrival IS NULL
