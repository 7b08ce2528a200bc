-- The headers of run `w` with the given ones added. Its `min_format` is never lowered.
w.headers || CASE
    WHEN w.headers -> 'min_format' > %(headers)s::jsonb -> 'min_format' THEN %(headers)s::jsonb - 'min_format'
    ELSE %(headers)s::jsonb
END
