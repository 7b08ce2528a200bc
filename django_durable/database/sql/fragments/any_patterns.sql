-- True if any limit is a pattern.
EXISTS (SELECT FROM durable_limit AS p WHERE p.pattern)
