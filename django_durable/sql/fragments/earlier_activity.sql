-- The activity of run `w`, with room for one more entry. A run keeps its last 50 entries.
(CASE WHEN jsonb_array_length(w.activity) >= 50 THEN w.activity - 0 ELSE coalesce(w.activity, '[]') END)
