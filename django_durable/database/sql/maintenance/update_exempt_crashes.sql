-- Add an executor to those whose loss doesn't count against a run. The run may already have another worker.
--   indexes    durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    false if the run is locked
WITH changed AS (
    UPDATE durable_workflow_status AS w
    SET headers = w.headers || jsonb_build_object(
        'excused', coalesce(w.headers -> 'excused', '[]') || to_jsonb(%(executor)s::text)
    )
    WHERE w.id = (SELECT w.id FROM durable_workflow_status AS w WHERE w.id = %(id)s FOR NO KEY UPDATE SKIP LOCKED)
    RETURNING w.id
)
SELECT EXISTS (SELECT FROM changed) OR NOT EXISTS (SELECT FROM durable_workflow_status AS w WHERE w.id = %(id)s)
