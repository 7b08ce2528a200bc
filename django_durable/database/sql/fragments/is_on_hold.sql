-- True if the limit key in the argument is on hold. The holds are read once for each statement.
{{}} IN (SELECT h.key FROM durable_limit_hold AS h WHERE h.until > statement_timestamp())
