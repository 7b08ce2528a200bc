-- Find the runs that have one of the given attributes or values, and then their descendants and follow-ups, level by
-- level. PostgreSQL stops the recursion once it has enough rows.
--   indexes    durable_attributes, durable_attribute_values, durable_children, durable_workflow_status_pkey
--   locks      nothing
--   returns    the id of each run, and whether it matches by itself
--
-- Parameters:
--   attributes  JSON objects, of which the attributes have to contain one
--   values      JSON arrays of one string or number, which any attribute may have at any depth, in any case
--   until       leaves out the runs that were created later; null for none
--   most        the maximum number of rows; null for all
WITH RECURSIVE found AS (
    -- Look up one at a time. With ANY(), PostgreSQL reads the whole index if its statistics say that it is empty.
    SELECT own.id, own.created_at, true AS matches
    FROM unnest(%(attributes)s::text[]::jsonb[]) AS wanted
    CROSS JOIN LATERAL (
        SELECT w.id, w.created_at FROM durable_workflow_status AS w
        WHERE NOT w.attributes = '{}' AND w.attributes @> wanted OFFSET 0
    ) AS own
    UNION ALL
    SELECT own.id, own.created_at, true
    FROM unnest(lower(%(values)s::text)::jsonb[]) AS wanted
    CROSS JOIN LATERAL (
        SELECT w.id, w.created_at FROM durable_workflow_status AS w
        WHERE NOT w.attributes <@ '{}' AND lower(jsonb_path_query_array(
            w.attributes, 'strict $.** ? (@.type() == "string" || @.type() == "number")'
        )::text)::jsonb @> wanted OFFSET 0
    ) AS own
    UNION
    SELECT below.id, below.created_at, false
    FROM found
    CROSS JOIN LATERAL (
        SELECT w.id, w.created_at FROM durable_workflow_status AS w WHERE w.parent_id = found.id
        UNION ALL
        SELECT f.id, f.created_at
        FROM durable_workflow_status AS w
        CROSS JOIN LATERAL (SELECT f.id, f.created_at {{follow_ups}} OFFSET 0) AS f
        WHERE w.id = found.id
        OFFSET 0
    ) AS below
)
SELECT found.id, found.matches
FROM found
WHERE (found.created_at > %(until)s::timestamptz) IS NOT TRUE
LIMIT %(most)s::bigint
