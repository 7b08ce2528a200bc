-- Write the final outcomes of a batch.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   planner    no sorts, long-lived
--   locks      nothing new
--   returns    one row if any of the runs may have follow-ups
WITH ended AS MATERIALIZED (
    SELECT given.*, owned.address
    FROM unnest(
        %(ids)s::text[], %(statuses)s::text[], %(outputs)s::text[], %(errors)s::text[], %(seconds)s::float8[]
    ) AS given (id, status, output, error, seconds)
    CROSS JOIN LATERAL (SELECT w.ctid AS address {{run_by_id given.id}} LIMIT 1) AS owned
    WHERE given.id <> ALL({{skipped}})
), written AS (
    UPDATE durable_workflow_status AS w
    SET status = ended.status, output = ended.output, error = ended.error,
        started_at = {{start_of_code ended.seconds}}, completed_at = clock_timestamp(), updated_at = clock_timestamp(),
        attempt = w.attempt + (ended.status = 'ERROR')::int, claim_seq = NULL, {{freed_deduplication_id}},
        {{unclaimed_columns}}
    FROM ended
    WHERE w.ctid = ended.address AND w.claim_token IS NOT NULL
    RETURNING w.status <> 'SUCCESS' AND w.headers ?| '{undo,on_failure}' AS has_follow_ups
)
SELECT true FROM written WHERE has_follow_ups LIMIT 1
