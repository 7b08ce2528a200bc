-- The ids of the runs whose earlier commits have been lost, judging by their witnesses. See runs/ownership.py.
-- This must be evaluated before the runs are locked. Under REPEATABLE READ, a checkpoint that is younger than this
-- transaction may be invisible. It cannot have been lost, because the transaction would not have survived the failover.
ARRAY(
    SELECT witness.id
    FROM unnest(%(witnesses)s::text[], %(steps)s::int[], %(servers)s::bigint[], %(xids)s::xid8[], %(ages)s::float8[])
        AS witness (id, step, server, xid, age)
    WHERE CASE
        WHEN witness.server = {{server_start}} THEN false
        -- A row's xmax names the last transaction that locked it. pg_xact_status() fails for one in the future.
        WHEN witness.xid < pg_snapshot_xmax(pg_current_snapshot()) THEN (
            SELECT w.xmax = witness.xid::xid AND pg_xact_status(witness.xid) = 'committed'
            {{run_by_id witness.id}}
        ) IS NOT TRUE
        WHEN witness.step IS NULL THEN true
        WHEN (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = witness.id AND s.step = witness.step)
            THEN false
        ELSE current_setting('transaction_isolation') = 'read committed'
            OR clock_timestamp() - witness.age * interval '1 second' < transaction_timestamp()
    END
)
