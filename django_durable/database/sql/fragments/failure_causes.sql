-- The distinct causes of all failed runs, followed by a null. Each takes one seek in durable_failed_cause.
causes (cause) AS (
    (SELECT {{error_class}} FROM durable_workflow_status AS w WHERE w.status = 'ERROR' ORDER BY 1 LIMIT 1)
    UNION ALL
    SELECT (
        SELECT {{error_class}} FROM durable_workflow_status AS w
        WHERE w.status = 'ERROR' AND {{error_class}} > causes.cause ORDER BY 1 LIMIT 1
    )
    FROM causes WHERE causes.cause IS NOT NULL
)
