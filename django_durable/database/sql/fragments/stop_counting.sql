-- Stop counting the runs in `stopped` toward limits and turns, because their cancelled bodies have ended.
-- The stand-in for a deleted run has no other purpose, so it is deleted.
freed AS (
    UPDATE durable_workflow_status AS w
    SET {{freed_columns}}
    WHERE w.id = ANY(ARRAY(SELECT stopped.id FROM stopped)) AND w.name <> 'django_durable.deleted'
), dropped AS (
    DELETE FROM durable_workflow_status AS w
    WHERE w.id = ANY(ARRAY(SELECT stopped.id FROM stopped)) AND w.name = 'django_durable.deleted'
)
