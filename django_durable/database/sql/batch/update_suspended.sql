-- Suspend the runs of a batch, so that they wait without a worker. It leaves out those whose wait is already over,
-- those whose waiting call an earlier attempt has recorded, and those for which lock_waits could not get a lock.
--   indexes    durable_workflow_status_pkey, durable_message_unread, durable_event_pkey, durable_queue_pkey,
--              durable_step_output_pkey, durable_rate_waiter_run, durable_rate_window
--   planner    no sorts, long-lived
--   locks      nothing new
--   returns    the ids of the suspended runs, and those of the runs whose wait is over
WITH {{conditions}}, ended_waits AS MATERIALIZED (
    SELECT c.waiter
    FROM conditions AS c
    WHERE CASE c.kind
        WHEN 'message' THEN (SELECT true {{awaited_message}})
        WHEN 'event' THEN (SELECT true FROM durable_event AS e WHERE e.workflow_id = c.id AND e.key = c.key)
        WHEN 'result' THEN (SELECT w.completed_at IS NULL {{run_by_id c.id}}) IS NOT TRUE
    END
), asleep AS MATERIALIZED (
    SELECT given.*, owned.address
    FROM unnest(
        %(ids)s::text[], %(wakes)s::timestamptz[], %(topics)s::text[], %(several)s::text[], %(steps)s::int[]
    ) AS given (id, wake_at, topic, several, step)
    CROSS JOIN LATERAL (SELECT w.ctid AS address {{run_by_id given.id}} LIMIT 1) AS owned
    WHERE given.id <> ALL({{skipped}}) AND given.id <> ALL(ARRAY(SELECT waiter FROM ended_waits))
        AND (given.topic IS NULL OR given.id <> ALL(nullif(current_setting('durable.blocked', true), '')::text[]))
        AND (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = given.id AND s.step = given.step) IS NULL
), suspended AS (
    UPDATE durable_workflow_status AS w
    SET status = 'WAITING', wait_topic = asleep.topic,
        -- Replace a past wake time with the current time. The claim in this round trip then takes other runs, and
        -- queries that skip old timers still find this one.
        wake_at = CASE WHEN asleep.wake_at < clock_timestamp() THEN clock_timestamp() ELSE asleep.wake_at END,
        wait_topics = (
            SELECT array_agg(each.topic) FROM json_array_elements_text(asleep.several::json) AS each (topic)
        ),
        claims = 0, expires_at = NULL, error = CASE WHEN {{stop_mark}} = '' THEN w.error END,
        claim_seq = CASE
            WHEN (SELECT q.waiting_holds_slot FROM durable_queue AS q WHERE q.name = w.queue) IS NOT FALSE
            THEN w.claim_seq
            -- Keep counting if a step is waiting for a rate limit and the run's own key is rate-limited. Claiming the
            -- run again would count as a start, and could use up the start that the step needs every time.
            WHEN (
                SELECT true FROM durable_rate_waiter AS t WHERE t.workflow_id = w.id AND {{waiter_is_timely}} LIMIT 1
            ) AND (SELECT true FROM durable_rate_start AS s WHERE s.bucket = E'limit\x1f' || w.limit_key LIMIT 1)
            THEN w.claim_seq
            -- The same goes for a step that is waiting for the rate of the run's queue or partition.
            WHEN (
                SELECT true FROM durable_rate_waiter AS t
                WHERE t.workflow_id = w.id AND {{waiter_is_timely}} AND strpos(t.key, E'\x1f') > 0 LIMIT 1
            )
            THEN w.claim_seq
        END,
        updated_at = clock_timestamp(), {{unclaimed_columns}}
    FROM asleep
    WHERE w.ctid = asleep.address AND w.claim_token IS NOT NULL
    RETURNING w.id
)
SELECT ARRAY(SELECT suspended.id FROM suspended), ARRAY(SELECT waiter FROM ended_waits)
