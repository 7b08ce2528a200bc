-- Find the runs that wait for their turn behind one that makes no progress. See runs/lines.py and ADR 0011.
-- If `prefix` is 'limit ', these are ordered runs. If it is 'deduplication ', they are the occurrences of schedules.
-- It examines the first `most` keys that have a waiting run, with a few seeks each, however long their lines are.
--   indexes    durable_turn_order, durable_workflow_status_pkey, durable_children, durable_step_output_pkey
--   planner    no sorts
--   locks      nothing
--   returns    the first fields of runs.lines.StuckLine, for the `lines` keys that have been stuck the longest
WITH RECURSIVE next_runs AS (
    -- The first waiting run of each key.
    SELECT %(prefix)s::text AS key, NULL AS workflow_id, 0 AS place
    UNION ALL
    SELECT next.key, next.workflow_id, next_runs.place + 1
    FROM next_runs
    CROSS JOIN LATERAL (
        SELECT t.key, t.workflow_id FROM durable_turn AS t
        WHERE t.key > next_runs.key AND t.state <> 'left' AND t.state = 'waiting'
        ORDER BY t.key, t.state, t.position LIMIT 1
    ) AS next
    WHERE next_runs.place < %(most)s AND next_runs.key ^@ %(prefix)s::text
), lines AS MATERIALIZED (
    -- The lines whose next run is due, with the run that has the turn.
    SELECT next_runs.key, next.name, head.workflow_id AS head, head.granted_at, next.updated_at AS waiting_since
    FROM next_runs
    CROSS JOIN LATERAL (
        SELECT w.delay_until, w.updated_at,
            CASE WHEN next_runs.key ^@ 'limit ' THEN substr(next_runs.key, 7) ELSE w.schedule_name END AS name
        {{run_by_id next_runs.workflow_id}} LIMIT 1
    ) AS next
    CROSS JOIN LATERAL (
        SELECT t.workflow_id, t.granted_at FROM durable_turn AS t
        WHERE t.key = next_runs.key AND t.state <> 'left' AND t.state = 'current'
        ORDER BY t.position LIMIT 1
    ) AS head
    WHERE next_runs.key ^@ %(prefix)s::text AND next.name IS NOT NULL AND next.delay_until = {{awaiting_turn}}
), stuck AS (
    SELECT lines.key, lines.name, lines.head, cause.id AS cause, cause.since
    FROM lines
    CROSS JOIN LATERAL (
        -- The run that has the turn, and the runs that it waits for. The limit also ends a cycle.
        WITH RECURSIVE awaited AS (
            SELECT lines.head AS id
            UNION ALL
            SELECT other.id
            FROM awaited
            CROSS JOIN LATERAL (SELECT w.wait_topic {{run_by_id awaited.id}} AND w.status || '' = 'WAITING' LIMIT 1) AS w
            CROSS JOIN LATERAL (
                SELECT substr(w.wait_topic, 5) AS id WHERE w.wait_topic ^@ 'run '
                UNION ALL
                SELECT child.id
                FROM (
                    SELECT c.id, c.awaited, c.completed_at FROM durable_workflow_status AS c
                    WHERE c.parent_id = awaited.id AND w.wait_topic IN ('children', 'any') LIMIT %(most)s
                ) AS child
                WHERE child.awaited AND child.completed_at IS NULL
            ) AS other
        )
        SELECT w.id, standstill.since
        FROM (SELECT * FROM awaited LIMIT 100) AS awaited
        CROSS JOIN LATERAL (
            SELECT w.id, w.name, w.queue, w.status, w.headers, w.attempt, w.last_executor,
                w.created_at, w.updated_at, w.started_at, w.delay_until, w.due_at, w.wake_at
            {{run_by_id awaited.id}} LIMIT 1
        ) AS w
        CROSS JOIN LATERAL (
            SELECT greatest(lines.granted_at, w.created_at, (w.headers ->> 'restarted_at')::timestamptz, (
                SELECT s.completed_at FROM durable_step_output AS s
                WHERE s.workflow_id = w.id AND s.step > 0 AND s.error IS NULL ORDER BY s.step DESC LIMIT 1
            )) AS at
            OFFSET 0
        ) AS progress
        CROSS JOIN LATERAL (
            -- Whether it has been put back since its last progress, or is retrying a step. The delay after
            -- continue_as_new() doesn't count.
            SELECT (
                w.last_executor IS NOT NULL
                AND (
                    w.status = 'DELAYED' AND w.delay_until <> {{awaiting_turn}}
                    OR w.status IN ('ENQUEUED', 'PENDING') AND w.due_at > progress.at
                )
                AND (NOT w.headers ? 'restarts' OR w.attempt > 0 OR w.delay_until > statement_timestamp())
            ) OR EXISTS (
                SELECT FROM durable_step_output AS s WHERE s.workflow_id = w.id AND {{is_open_retry}} OFFSET 0
            ) AS is_repeating
            OFFSET 0
        ) AS attempts
        CROSS JOIN LATERAL (
            -- This is in the future during a wait that the project has asked for, such as a delay or a sleep.
            SELECT greatest(lines.waiting_since, progress.at, CASE
                WHEN attempts.is_repeating THEN NULL
                WHEN w.status = 'PENDING' THEN w.started_at
                WHEN w.status = 'WAITING' THEN coalesce(w.wake_at, 'infinity')
                -- A run that waits behind the one that awaits it is deadlocked.
                WHEN w.status = 'DELAYED' AND w.headers ->> 'turn' = lines.key AND w.id <> lines.head THEN NULL
                WHEN w.status = 'DELAYED' THEN greatest(w.delay_until, w.updated_at)
                ELSE w.updated_at
            END) AS since
        ) AS standstill
        WHERE (attempts.is_repeating OR standstill.since < statement_timestamp() - %(patience)s::interval)
            AND {{is_not_paused}} AND w.queue NOT IN (SELECT q.name FROM durable_queue AS q WHERE q.paused_at IS NOT NULL)
        ORDER BY standstill.since LIMIT 1
    ) AS cause
    ORDER BY cause.since, lines.key
    LIMIT %(lines)s
)
SELECT stuck.name, stuck.head, stuck.cause, statement_timestamp() - stuck.since, (
    SELECT count(*)
    FROM (
        SELECT FROM durable_turn AS t WHERE t.key = stuck.key AND t.state <> 'left' AND t.state = 'waiting' LIMIT %(most)s
    ) AS waiting
)
FROM stuck
ORDER BY stuck.since, stuck.key
