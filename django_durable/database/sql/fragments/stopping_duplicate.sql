-- The id of a cancelled run whose code is still executing, and of which run `w` is a duplicate; null if there is none.
-- A run that follows or replaces has its deduplication id in the key of its turn. See the index durable_stopping.
CASE WHEN w.deduplication_id IS NOT NULL OR starts_with(w.headers ->> 'turn', 'deduplication ') THEN (
    SELECT d.id
    FROM durable_workflow_status AS d
    WHERE d.cancelled_claim IS NOT NULL AND d.last_executor IS NOT NULL AND d.queue || '' = w.queue AND d.id <> w.id
        AND coalesce(d.headers ->> 'unique_call', d.former_deduplication_id, split_part(d.headers ->> 'turn', E'\x1f', 2))
            = coalesce(w.headers ->> 'unique_call', w.deduplication_id, split_part(w.headers ->> 'turn', E'\x1f', 2))
    LIMIT 1
) END
