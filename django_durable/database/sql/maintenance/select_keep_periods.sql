-- List the distinct values of the option `keep` among successful runs, reading one index entry for each.
--   indexes    durable_kept
--   locks      nothing
--   returns    each period, in seconds
WITH RECURSIVE periods (seconds) AS (
    SELECT '0'::jsonb
    UNION ALL
    SELECT (
        SELECT w.headers -> 'keep'
        FROM durable_workflow_status AS w
        WHERE w.status = 'SUCCESS' AND w.headers ? 'keep' AND w.headers -> 'keep' > periods.seconds
        ORDER BY w.headers -> 'keep'
        LIMIT 1
    )
    FROM periods
    WHERE periods.seconds IS NOT NULL
)
SELECT seconds::bigint FROM periods WHERE seconds > '0' AND jsonb_typeof(seconds) = 'number'
