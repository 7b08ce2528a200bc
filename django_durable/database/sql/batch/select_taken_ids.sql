-- Find the new children of a batch whose ids belong to other runs, and skip the writes of their parents.
-- If the parent has recorded the call, the child comes from an earlier attempt whose response was lost.
--   indexes    durable_workflow_status_pkey, durable_step_output_pkey
--   planner    no sorts, long-lived
--   locks      nothing
--   returns    the skipped runs, and the array indexes (from 0) of the ids that are taken
WITH blocked AS MATERIALIZED (
    SELECT given.parent AS writer, given.position::int - 1 AS index
    FROM unnest(%(ids)s::text[], %(parents)s::text[], %(steps)s::int[])
        WITH ORDINALITY AS given (id, parent, step, position)
    WHERE given.parent <> ALL({{skipped}})
        AND (SELECT true {{run_by_id given.id}})
        AND (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = given.parent AND s.step = given.step) IS NULL
)
SELECT {{skip_blocked}}, ARRAY(SELECT blocked.index FROM blocked)
