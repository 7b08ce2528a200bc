-- The id of a cancelled run whose code is still executing, and of which run `w` is a duplicate; null if there is none.
-- A run that follows or replaces has its deduplication id in the key of its turn.
CASE WHEN w.deduplication_id IS NOT NULL OR starts_with(w.headers ->> 'turn', 'deduplication ') THEN (
    SELECT d.id
    FROM durable_workflow_status AS d
    WHERE d.cancelled_claim IS NOT NULL AND d.queue || '' = w.queue AND d.id <> w.id AND (
        ARRAY[d.former_deduplication_id, d.headers ->> 'unique_call', nullif(split_part(d.headers ->> 'turn', E'\x1f', 2), '')]
        && ARRAY[w.deduplication_id, w.headers ->> 'unique_call', split_part(w.headers ->> 'turn', E'\x1f', 2)]
    )
    LIMIT 1
) END
