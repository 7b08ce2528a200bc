-- Enqueue runs of one workflow function, in the order given; an id or deduplication id that is taken adds nothing.
-- Each may have keys of its own. Runs of schedules also say which schedule and which of its times they are for;
-- arrays that end early leave null.
-- A length is so many seconds: days put on an instant would follow the clocks of the session's time zone.
-- Listening workers hear of it by the same statement.
--   rides on   durable_workflow_status_pkey and durable_deduplication, to find conflicts
--   locks      the rows it inserts; with a notice the notice queue, at commit
--   returns    the ids that were inserted, when that was in microseconds (Django parses instants slowly), and whether their queue exists
INSERT INTO durable_workflow_status (
    id, name, status, queue, priority, seq, line, group_line, enqueued_xid,
    partition_key, limit_key, deduplication_id, app_version, attempt, max_attempts, claims,
    created_at, updated_at, delay_until, expires_at, timeout, deadline,
    input, serialization, parent_id, parent_step, forked_from, schedule_name, attributes, headers, awaited
)
SELECT
    placed.id, %(name)s, CASE WHEN placed.place IS NULL THEN 'DELAYED' ELSE 'ENQUEUED' END, %(queue)s, %(priority)s,
    placed.place, placed.place, placed.place,
    CASE WHEN placed.place IS NOT NULL THEN pg_current_xact_id() END,
    coalesce(placed.partition_key, %(partition_key)s), coalesce(placed.limit_key, %(limit_key)s),
    %(deduplication_id)s, %(app_version)s, 0, %(max_attempts)s, 0,
    placed.clock, placed.clock, CASE WHEN placed.place IS NULL THEN placed.due END,
    coalesce(
        %(expires_at)s::timestamptz,
        placed.clock + make_interval(secs => extract(epoch FROM %(expires_in)s::interval)::float8)
    ),
    %(timeout)s::interval, %(deadline)s::timestamptz,
    placed.input, %(serialization)s, %(parent)s, %(parent_step)s, NULL, placed.schedule,
    %(attributes)s::jsonb,
    %(headers)s::jsonb || CASE
        WHEN placed.occurrence IS NULL THEN '{}' ELSE jsonb_build_object('occurrence', placed.occurrence)
    END,
    false
FROM (
    SELECT
        given.id, given.input, given.partition_key, given.limit_key, given.schedule, given.occurrence, given.clock,
        given.due,
        CASE WHEN given.due > given.clock THEN NULL ELSE nextval('durable_line_seq') END AS place
    FROM (
        SELECT
            item.id, item.input, item.partition_key, item.limit_key, item.schedule, item.occurrence,
            statement_timestamp() AS clock,
            coalesce(
                item.starts_at,
                %(run_at)s::timestamptz,
                statement_timestamp() + make_interval(secs => extract(epoch FROM %(delay)s::interval)::float8)
            ) AS due
        FROM unnest(
            %(ids)s::text[], %(inputs)s::text[], %(partition_keys)s::text[], %(limit_keys)s::text[],
            %(schedules)s::text[], %(occurrences)s::text[], %(starts)s::timestamptz[]
        ) WITH ORDINALITY AS item (
            id, input, partition_key, limit_key, schedule, occurrence, starts_at, position
        )
        ORDER BY item.position
    ) AS given
) AS placed
ON CONFLICT DO NOTHING
RETURNING
    id, (extract(epoch FROM created_at) * 1000000)::bigint,
    EXISTS (SELECT FROM durable_queue AS q WHERE q.name = %(queue)s),
    (SELECT pg_notify('durable_line', '') WHERE %(notify)s::boolean)
