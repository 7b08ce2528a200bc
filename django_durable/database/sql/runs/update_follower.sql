-- Give a run that has not started the arguments, options and context of a later call. Its start time stays.
-- Workers skip the run until this transaction ends. The new transaction id makes their cursors find it then.
-- Callers who queue up for the lock could keep it from starting forever. So if this caller had to wait, and the run is
-- overdue and first of its key, it gives up its deduplication id early. Later calls then go to a new run behind it.
--   indexes    durable_workflow_status_pkey, durable_turn_order
--   planner    no sorts
--   locks      the row, which the transaction has already locked
--   returns    nothing
UPDATE durable_workflow_status AS w
SET {{replaced_call_columns}}, headers = {{merged_headers}},
    enqueued_xid = CASE WHEN w.enqueued_xid IS NOT NULL THEN pg_current_xact_id() END,
    deduplication_id = CASE
        WHEN %(was_locked)s AND w.created_at < statement_timestamp() - interval '5 seconds'
            AND (w.delay_until > statement_timestamp() AND w.delay_until <> {{awaiting_turn}}) IS NOT TRUE
            AND (w.id <> (
                SELECT t.workflow_id FROM durable_turn AS t
                WHERE t.key = %(headers)s::jsonb ->> 'turn' AND t.state <> 'left'
                ORDER BY t.state, t.position
                LIMIT 1
            )) IS NOT TRUE
        THEN NULL
        ELSE w.deduplication_id
    END
WHERE w.id = %(id)s
