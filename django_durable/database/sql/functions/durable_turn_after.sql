-- Return the headers for a new run that must start after another has stopped, and before the other runs of its key.
-- They are empty if there is nothing to wait for. The caller must have locked the other run.
CREATE OR REPLACE FUNCTION durable_turn_after(other text) RETURNS jsonb
LANGUAGE plpgsql SET search_path FROM CURRENT SET enable_seqscan = off SET jit = off AS $$
BEGIN
    UPDATE durable_workflow_status AS w
    SET headers = w.headers || jsonb_build_object('turn', 'run ' || w.id)
    WHERE w.id = other AND NOT w.headers ? 'turn' AND (w.completed_at IS NULL OR w.executor_id IS NOT NULL);
    RETURN coalesce(
        (
            SELECT jsonb_build_object('turn', w.headers -> 'turn', 'after', w.id)
            FROM durable_workflow_status AS w
            WHERE w.id = other AND w.headers ? 'turn'
                AND (w.completed_at IS NULL OR num_nonnulls(w.executor_id, w.last_executor) > 0)
        ),
        '{}'
    );
END
$$;

-- Default privileges may withhold this. The function has only its caller's privileges.
GRANT EXECUTE ON FUNCTION durable_turn_after(text) TO PUBLIC;
