-- Let the next run start for each key whose runs execute one at a time, if no run has the turn.
-- Only keys with changed rows are checked. If the next run is locked, its key is checked again later, after the others.
-- `oldest` maps ordered keys to the positions at which reads can start, if this is still the same `server`.
--   indexes    durable_turn_changed; durable_turn_order, four seeks per key; durable_turn_pkey,
--              durable_workflow_status_pkey
--   planner    no sorts
--   locks      SKIP LOCKED on the first runs and on their rows in durable_turn; lock_turns must come first
--   returns    the number of changes that it has dealt with; the lowest position of each ordered key, as JSON; the server
WITH changed AS MATERIALIZED (
    SELECT t.key, t.change_seq, CASE WHEN t.state <> 'left' THEN t.position END AS position
    FROM durable_turn AS t
    WHERE t.change_seq >= %(first_change)s AND current_setting('durable.passes_turns', true) = 'true'
    ORDER BY t.change_seq
    LIMIT %(batch)s
), keys AS MATERIALIZED (
    SELECT changed.key, max(changed.change_seq) AS last_change, least(
        coalesce(CASE WHEN %(server)s::bigint = {{server_start}} THEN (%(oldest)s::jsonb ->> changed.key)::bigint END, 0),
        -- A run that was queued again by hand has kept its position.
        min(changed.position & ((1::bigint << 62) - 1))
    ) AS oldest
    FROM changed
    GROUP BY changed.key
), firsts AS MATERIALIZED (
    SELECT keys.key, keys.last_change, first.*, first.position - part.base AS number
    FROM keys
    -- Follow-ups go first, because 2 ** 62 is subtracted from their positions.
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
), heads AS MATERIALIZED (
    SELECT head.*
    -- 'current' sorts before 'waiting'.
    FROM (SELECT DISTINCT ON (firsts.key) * FROM firsts ORDER BY firsts.key, firsts.state, firsts.position) AS head
    WHERE head.state = 'waiting'
), locked AS MATERIALIZED (
    SELECT heads.workflow_id, heads.last_change, run.awaits_turn
    FROM heads
    LEFT JOIN LATERAL (
        SELECT w.delay_until IS NOT DISTINCT FROM {{awaiting_turn}} AS awaits_turn
        FROM durable_workflow_status AS w, durable_turn AS t
        WHERE w.id = heads.workflow_id AND t.workflow_id = heads.workflow_id
            -- The run may have been cancelled, or resumed at the back, since the snapshot.
            AND t.state || '' = 'waiting' AND t.position + 0 = heads.position
        FOR NO KEY UPDATE SKIP LOCKED
    ) AS run ON true
), granted AS (
    UPDATE durable_turn AS t
    SET state = 'current', change_seq = NULL
    WHERE t.workflow_id = ANY(ARRAY(SELECT workflow_id FROM locked WHERE awaits_turn IS NOT NULL))
        AND t.state || '' = 'waiting'
    RETURNING t.workflow_id, t.key
), released AS (
    UPDATE durable_workflow_status AS w
    SET delay_until = statement_timestamp(), updated_at = clock_timestamp()
    WHERE w.id = ANY(ARRAY(SELECT workflow_id FROM locked WHERE awaits_turn))
), seen AS MATERIALIZED (
    -- A row that has changed again since the snapshot has a new number, and is left for the next pass.
    SELECT t.change_seq, t.state, t.change_seq IN (SELECT last_change FROM locked WHERE awaits_turn IS NULL) AS is_skipped
    FROM durable_turn AS t
    WHERE t.change_seq = ANY(ARRAY(SELECT changed.change_seq FROM changed))
        AND (t.workflow_id, t.key) NOT IN (SELECT * FROM granted)
    FOR UPDATE SKIP LOCKED
), deleted AS (
    DELETE FROM durable_turn AS t
    WHERE t.change_seq = ANY(ARRAY(SELECT change_seq FROM seen WHERE state = 'left' AND NOT is_skipped))
), checked AS (
    UPDATE durable_turn AS t
    SET change_seq = CASE
        WHEN t.change_seq IN (SELECT change_seq FROM seen WHERE is_skipped) THEN nextval('durable_line_seq')
    END
    WHERE t.change_seq = ANY(ARRAY(SELECT change_seq FROM seen WHERE state <> 'left' OR is_skipped))
)
SELECT
    (SELECT count(*) FROM granted) + (SELECT count(*) FROM seen WHERE NOT is_skipped),
    (SELECT json_object_agg(lowest.key, lowest.number)::text
     FROM (SELECT firsts.key, min(firsts.number) AS number FROM firsts GROUP BY firsts.key) AS lowest
     WHERE starts_with(lowest.key, 'limit ')),
    {{server_start}}
