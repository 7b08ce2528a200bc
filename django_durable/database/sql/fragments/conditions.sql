-- What the runs of a batch wait for: a `message` of the topic `key`, the `event` `key`, or the `result` of the run `id`.
conditions AS (
    SELECT *
    FROM unnest(%(waiters)s::text[], %(kinds)s::text[], %(runs)s::text[], %(keys)s::text[]) AS c (waiter, kind, id, key)
    WHERE c.waiter <> ALL({{skipped}})
)
