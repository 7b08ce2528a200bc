-- Check the keys whose places have changed. If no run has a key's turn, give it to the first, and make that run due.
-- If the first run is locked, one change of the key is kept for a later pass. It goes to the back, behind other keys.
--   indexes    durable_turn_changed; durable_turn_order, one entry per key; durable_turn_pkey,
--              durable_workflow_status_pkey
--   planner    no sorts
--   locks      SKIP LOCKED on the first runs and on the places; lock_turns must come first
--   returns    the number of changes that it has dealt with
WITH changed AS MATERIALIZED (
    SELECT t.key, t.change_seq
    FROM durable_turn AS t
    WHERE t.change_seq >= %(first_change)s AND current_setting('durable.passes_turns', true) = 'true'
    ORDER BY t.change_seq
    LIMIT %(batch)s
), heads AS MATERIALIZED (
    SELECT head.*, keys.last_change
    FROM (SELECT changed.key, max(changed.change_seq) AS last_change FROM changed GROUP BY changed.key) AS keys
    CROSS JOIN LATERAL (
        SELECT t.workflow_id, t.state, t.position
        FROM durable_turn AS t
        WHERE t.key = keys.key AND t.state <> 'left'
        -- 'current' sorts before 'waiting'.
        ORDER BY t.state, t.position
        LIMIT 1
    ) AS head
    WHERE head.state = 'waiting'
), locked AS MATERIALIZED (
    SELECT heads.workflow_id, heads.last_change, run.is_held
    FROM heads
    LEFT JOIN LATERAL (
        SELECT w.delay_until IS NOT DISTINCT FROM {{held_until}} AS is_held
        FROM durable_workflow_status AS w, durable_turn AS t
        WHERE w.id = heads.workflow_id AND t.workflow_id = heads.workflow_id
            -- The run may have been cancelled, or resumed at the back, since the snapshot.
            AND t.state || '' = 'waiting' AND t.position + 0 = heads.position
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS run ON true
), granted AS (
    UPDATE durable_turn AS t
    SET state = 'current', change_seq = NULL
    WHERE t.workflow_id = ANY(ARRAY(SELECT workflow_id FROM locked WHERE is_held IS NOT NULL))
        AND t.state || '' = 'waiting'
    RETURNING t.workflow_id, t.key
), released AS (
    UPDATE durable_workflow_status AS w
    SET delay_until = statement_timestamp(), updated_at = clock_timestamp()
    WHERE w.id = ANY(ARRAY(SELECT workflow_id FROM locked WHERE is_held))
), seen AS MATERIALIZED (
    -- A place that has changed again since the snapshot has a new number, and is left for the next pass.
    SELECT t.change_seq, t.state, t.change_seq IN (SELECT last_change FROM locked WHERE is_held IS NULL) AS is_kept
    FROM durable_turn AS t
    WHERE t.change_seq = ANY(ARRAY(SELECT changed.change_seq FROM changed))
        AND (t.workflow_id, t.key) NOT IN (SELECT * FROM granted)
    FOR UPDATE SKIP LOCKED
), deleted AS (
    DELETE FROM durable_turn AS t
    WHERE t.change_seq = ANY(ARRAY(SELECT change_seq FROM seen WHERE state = 'left' AND NOT is_kept))
), checked AS (
    UPDATE durable_turn AS t
    SET change_seq = CASE
        WHEN t.change_seq IN (SELECT change_seq FROM seen WHERE is_kept) THEN nextval('durable_line_seq')
    END
    WHERE t.change_seq = ANY(ARRAY(SELECT change_seq FROM seen WHERE state <> 'left' OR is_kept))
)
SELECT (SELECT count(*) FROM granted) + (SELECT count(*) FROM seen WHERE NOT is_kept)
