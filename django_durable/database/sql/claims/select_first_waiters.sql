-- Read the first `most` steps that wait for a key, and delete those among them whose runs have ended.
-- The waiter `call` is read even if it is overdue. No waiter has an id below `oldest`.
--   indexes    durable_rate_waiter_line, durable_workflow_status_pkey
--   locks      the rows it deletes; the transaction holds the key's advisory lock
--   returns    call, cost, and the Unix time at which the waiter will ask again; in order of arrival
WITH first AS MATERIALIZED (
    SELECT t.id, t.call, t.cost, t.due_at, t.workflow_id
    FROM durable_rate_waiter AS t
    WHERE t.key = %(key)s AND t.id >= %(oldest)s AND (t.call = %(call)s OR {{waiter_is_live}})
    ORDER BY t.id
    LIMIT %(most)s
), gone AS (
    DELETE FROM durable_rate_waiter AS t
    WHERE t.key = %(key)s AND t.id >= %(oldest)s AND t.call <> %(call)s AND NOT {{waiter_may_return}}
        AND t.id < coalesce((SELECT max(first.id) FROM first HAVING count(*) = %(most)s), 9223372036854775807)
)
SELECT first.call, first.cost, extract(epoch FROM greatest(
    first.due_at, (SELECT w.wake_at FROM durable_workflow_status AS w WHERE w.id = first.workflow_id)
))::float8
FROM first
ORDER BY first.id
