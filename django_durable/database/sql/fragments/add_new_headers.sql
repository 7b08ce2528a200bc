-- Add headers to the run in `owned`, unless it has them already.
marked AS (
    UPDATE durable_workflow_status AS w
    SET headers = {{added_headers}}
    WHERE w.id = (SELECT owned.id FROM owned) AND w.headers <> {{added_headers}}
)
