-- Move waiters, and the wake times of their suspended runs, to the given Unix times if those are earlier.
--   indexes    durable_rate_waiter_call, durable_workflow_status_pkey
--   locks      the waiters, then their runs FOR NO KEY UPDATE SKIP LOCKED; the next step that asks retries the others
--   returns    the ids of the changed runs
WITH moved AS (
    UPDATE durable_rate_waiter AS t
    SET due_at = least(t.due_at, to_timestamp(given.due))
    FROM unnest(%(calls)s::text[], %(dues)s::float8[]) AS given (call, due)
    WHERE t.call = ANY(ARRAY[given.call])
    RETURNING t.workflow_id, t.due_at
), {{wake_waiting_steps}}
