-- Decode where a retry or a rewind cuts the history of each run. This defines `given`, `older` and `failed`.
--
-- Parameters:
--   ids, steps                each run, and the step at which to cut its history; null if that is unknown
--   failed_ids, failed_steps  pairs of a run and a step that made it fail
requested AS MATERIALIZED (
    -- Each run, with the cut that the caller has asked for.
    SELECT * FROM unnest(%(ids)s::text[], %(steps)s::int[]) AS requested (id, step)
), given AS MATERIALIZED (
    -- Each run's cut. If none was requested, it is at the first failure that no success followed. The record of a
    -- wait's timer doesn't count as a success. A run without such a failure gets no row, and keeps its history.
    SELECT requested.id, requested.step FROM requested WHERE requested.step IS NOT NULL
    UNION ALL
    SELECT requested.id, min(f.step)
    FROM requested
    CROSS JOIN LATERAL (SELECT * FROM durable_step_output AS f WHERE f.workflow_id = requested.id OFFSET 0) AS f
    WHERE requested.step IS NULL AND f.step > 0 AND f.error IS NOT NULL AND NOT EXISTS (
        SELECT FROM durable_step_output AS k
        WHERE k.workflow_id = requested.id AND k.step > f.step AND k.error IS NULL
            AND k.name NOT LIKE 'durable.%%.timer'
        OFFSET 0
    )
    GROUP BY requested.id
), {{older_branch_numbers}}, failed AS MATERIALIZED (
    -- The failed steps, which are deleted even if they come before the cut.
    SELECT * FROM unnest(%(failed_ids)s::text[], %(failed_steps)s::int[]) AS failed (id, step)
)
