-- The activity of run `w`, with room for one more entry. A run keeps its last 50 entries.
-- An imported run may have any JSON value there, which must not make its recovery fail.
(CASE
    WHEN jsonb_typeof(w.activity) IS DISTINCT FROM 'array' THEN '[]'
    WHEN jsonb_array_length(w.activity) >= 50 THEN w.activity - 0
    ELSE w.activity
END)
