-- Let the next run start for each key whose runs execute one at a time, if no run has the turn. See ADR 0011.
-- Each such run has a row in durable_turn. Its state is 'waiting', then 'current' while the run has the turn, and
-- 'left' once it has stopped. A trigger gives the row a new change_seq whenever its key needs to be checked. If the
-- next run is locked, its key is checked again later, after the others.
-- Follow-ups go before a key's other runs, because the trigger subtracts 2^62 (1 << 62) from their positions.
--   indexes    durable_turn_changed; durable_turn_order, four seeks per key; durable_turn_pkey,
--              durable_workflow_status_pkey
--   planner    no sorts
--   locks      SKIP LOCKED on the first runs and on their rows in durable_turn; lock_turns must come first
--   returns    the number of changes that it has dealt with; the lowest position of each ordered key, as JSON; the server
--
-- Parameters:
--   first_change  the change_seq at which to start reading
--   batch         the maximum number of changes to read
--   oldest        JSON that maps ordered keys to the positions at which reads can start, or null
--   server        the server on which `oldest` was read; after a failover, those positions are ignored
WITH changed AS MATERIALIZED (
    -- The oldest changes that have not been checked. This is empty unless lock_turns got its lock.
    SELECT t.key, t.change_seq, CASE WHEN t.state <> 'left' THEN t.position END AS position
    FROM durable_turn AS t
    WHERE t.change_seq >= %(first_change)s AND current_setting('durable.passes_turns', true) = 'true'
    ORDER BY t.change_seq
    LIMIT %(batch)s
), keys AS MATERIALIZED (
    -- The keys to check, each with its latest change and the position at which to start reading it.
    SELECT changed.key, max(changed.change_seq) AS last_change, least(
        coalesce(CASE WHEN %(server)s::bigint = {{server_start}} THEN (%(oldest)s::jsonb ->> changed.key)::bigint END, 0),
        -- A run that was queued again by hand has kept its position. The mask removes the offset of follow-ups.
        min(changed.position & ((1::bigint << 62) - 1))
    ) AS oldest
    FROM changed
    GROUP BY changed.key
), first_runs AS MATERIALIZED (
    -- Four rows for each key: its first current and first waiting run, among follow-ups and among other runs. A row has
    -- nulls if there is no such run. `number` is the position without the offset of follow-ups.
    SELECT keys.key, keys.last_change, first.*, first.position - part.base AS number
    FROM keys
    -- Each of the four ranges gets its own seek, so that each can skip the dead entries before `oldest`.
    CROSS JOIN (
        VALUES ('current', -1::bigint << 62), ('current', 0), ('waiting', -1::bigint << 62), ('waiting', 0)
    ) AS part (state, base)
    LEFT JOIN LATERAL (
        SELECT t.workflow_id, t.state, t.position
        FROM durable_turn AS t
        WHERE t.key = keys.key AND t.state <> 'left' AND t.state = part.state
            AND t.position >= part.base + keys.oldest AND t.position < part.base + (1::bigint << 62)
        ORDER BY t.position
        LIMIT 1
    ) AS first ON true
), next_runs AS MATERIALIZED (
    -- The first waiting run of each key that has no current run.
    SELECT head.*
    -- 'current' sorts before 'waiting'.
    FROM (
        SELECT DISTINCT ON (first_runs.key) * FROM first_runs
        ORDER BY first_runs.key, first_runs.state, first_runs.position
    ) AS head
    WHERE head.state = 'waiting'
), locked AS MATERIALIZED (
    -- Lock those runs and their turns. `awaits_turn` is null if a row is locked elsewhere or has changed. Otherwise it
    -- says whether the run waits only for its turn, rather than for a delay of its own.
    SELECT next_runs.workflow_id, next_runs.last_change, run.awaits_turn
    FROM next_runs
    LEFT JOIN LATERAL (
        SELECT w.delay_until IS NOT DISTINCT FROM {{awaiting_turn}} AS awaits_turn
        FROM durable_workflow_status AS w, durable_turn AS t
        WHERE w.id = next_runs.workflow_id AND t.workflow_id = next_runs.workflow_id
            -- The run may have been cancelled, or resumed at the back, since the snapshot.
            AND t.state || '' = 'waiting' AND t.position + 0 = next_runs.position
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS run ON true
), granted AS (
    -- Give the turn to each run that was locked.
    UPDATE durable_turn AS t
    SET state = 'current', change_seq = NULL, granted_at = statement_timestamp()
    WHERE t.workflow_id = ANY(ARRAY(SELECT workflow_id FROM locked WHERE awaits_turn IS NOT NULL))
        AND t.state || '' = 'waiting'
    RETURNING t.workflow_id, t.key
), made_due AS (
    -- Make the runs that waited only for their turn due now. enqueue_delayed() then queues them.
    UPDATE durable_workflow_status AS w
    SET delay_until = statement_timestamp(), updated_at = clock_timestamp()
    WHERE w.id = ANY(ARRAY(SELECT workflow_id FROM locked WHERE awaits_turn))
), locked_changes AS MATERIALIZED (
    -- Lock the changed rows, except those that `granted` has updated. `is_skipped` marks the latest change of a key
    -- whose next run could not be locked.
    -- A row that has changed again since the snapshot has a new number, and is left for the next pass.
    SELECT t.change_seq, t.state, t.change_seq IN (SELECT last_change FROM locked WHERE awaits_turn IS NULL) AS is_skipped
    FROM durable_turn AS t
    WHERE t.change_seq = ANY(ARRAY(SELECT changed.change_seq FROM changed))
        AND (t.workflow_id, t.key) NOT IN (SELECT * FROM granted)
    FOR UPDATE SKIP LOCKED
), deleted_turns AS (
    -- Delete the rows of stopped runs, now that their keys have been checked.
    DELETE FROM durable_turn AS t
    WHERE t.change_seq = ANY(ARRAY(SELECT change_seq FROM locked_changes WHERE state = 'left' AND NOT is_skipped))
), updated_changes AS (
    -- Mark the other rows as checked by clearing change_seq. A skipped row gets a new number, which puts it at the
    -- back.
    UPDATE durable_turn AS t
    SET change_seq = CASE
        WHEN t.change_seq IN (SELECT change_seq FROM locked_changes WHERE is_skipped) THEN nextval('durable_line_seq')
    END
    WHERE t.change_seq = ANY(ARRAY(SELECT change_seq FROM locked_changes WHERE state <> 'left' OR is_skipped))
)
SELECT
    (SELECT count(*) FROM granted) + (SELECT count(*) FROM locked_changes WHERE NOT is_skipped),
    -- The positions for the next `oldest`. The keys of runs with ordered=True start with 'limit '.
    (SELECT json_object_agg(lowest.key, lowest.number)::text
     FROM (SELECT first_runs.key, min(first_runs.number) AS number FROM first_runs GROUP BY first_runs.key) AS lowest
     WHERE starts_with(lowest.key, 'limit ')),
    {{server_start}}
