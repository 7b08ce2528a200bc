-- Postpone a debounced run that has not started, and replace its arguments, options and context with this call's.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   indexes    durable_deduplication, durable_workflow_status_pkey
--   locks      the row
--   returns    its id; nothing if no debounced run of this workflow has the key
UPDATE durable_workflow_status AS w
SET delay_until = least(
        clock_timestamp() + make_interval(secs => extract(epoch FROM %(period)s::interval)::float8),
        coalesce((w.headers ->> 'bounces_until')::timestamptz, 'infinity')
    ),
    {{replaced_call_columns}},
    headers = {{merged_headers}}
        || jsonb_strip_nulls(jsonb_build_object('bounces', true, 'bounces_until', w.headers -> 'bounces_until'))
-- Only the run with the first of the ids that is in use.
WHERE w.id = ANY((array_remove(ARRAY(
        SELECT (SELECT d.id FROM durable_workflow_status AS d WHERE d.queue = %(queue)s AND d.deduplication_id = given.id)
        FROM unnest(%(deduplication_ids)s::text[]) AS given (id)
    ), NULL))[:1])
    -- The run may have changed while this waited for its lock.
    AND coalesce(w.status = 'DELAYED' AND w.queue = %(queue)s AND w.deduplication_id IS NOT NULL, false)
    AND w.name = ANY(%(names)s::text[]) AND w.headers @> '{"bounces": true}'
RETURNING w.id
