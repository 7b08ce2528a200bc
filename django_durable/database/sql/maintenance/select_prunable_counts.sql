-- Count the runs that pruning would delete, including those that it reaches only after deleting the runs that keep them.
-- Rows of the project refer to the runs in `referenced`. This reads all runs, so it has no time limit.
--   indexes    durable_workflow_status_pkey, durable_children, and those of lock_released_runs
--   planner    no settings, never prepared
--   locks      nothing
--   returns    the position of each rule that deletes any runs, and their number
WITH RECURSIVE old AS (
    SELECT w.id, {{matching_rule}} AS rule, {{must_stay}} AS must_stay, ARRAY({{keepers}}) AS keepers
    FROM durable_workflow_status AS w
    WHERE {{matching_rule}} IS NOT NULL
), kept (id) AS (
    SELECT unnest(%(referenced)s::text[])
    UNION
    SELECT old.id FROM old WHERE old.must_stay
    UNION
    SELECT old.id
    FROM old, unnest(old.keepers) AS keeper (id)
    WHERE (SELECT {{matching_rule}} FROM durable_workflow_status AS w WHERE w.id = keeper.id) IS NULL
    UNION
    SELECT w.id
    FROM kept,
        LATERAL (SELECT * FROM durable_workflow_status AS w WHERE w.id = kept.id OFFSET 0) AS keeper,
        {{dependents}}
    WHERE keeper.id = ANY(ARRAY({{keepers}}))
)
SELECT rule, count(*)
FROM (
    SELECT max(rule) AS rule
    FROM (SELECT id, rule FROM old UNION ALL SELECT id, NULL FROM kept) AS listed
    GROUP BY id
    HAVING count(rule) = count(*)
) AS deleted
GROUP BY rule
