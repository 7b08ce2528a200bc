-- Postpone a debounced run that has not started, and replace its arguments, options and context with this call's.
-- Intervals are converted to seconds, because the length of a day depends on the session's time zone.
--   indexes    durable_deduplication
--   locks      the row
--   returns    its id; nothing if no debounced run of this workflow has the key
UPDATE durable_workflow_status AS w
SET delay_until = least(
        clock_timestamp() + make_interval(secs => extract(epoch FROM %(period)s::interval)::float8),
        coalesce((w.headers ->> 'bounces_until')::timestamptz, 'infinity')
    ),
    {{replaced_call_columns}},
    headers = %(headers)s::jsonb
        || jsonb_strip_nulls(jsonb_build_object('bounces', true, 'bounces_until', w.headers -> 'bounces_until'))
WHERE w.queue = %(queue)s AND w.deduplication_id = ANY(%(deduplication_ids)s::text[]) AND w.status = 'DELAYED'
    AND w.name = %(name)s AND w.headers @> '{"bounces": true}'
RETURNING w.id
