-- True if the limit key in the argument has a limit of its own, matches a pattern, or is on hold.
{{}} IS NOT NULL AND (
    (SELECT true FROM durable_limit AS l WHERE l.key = {{}})
    OR {{}} ^@ ANY(ARRAY(SELECT left(p.key, -1) FROM durable_limit AS p WHERE p.pattern))
    OR {{}} IN (SELECT h.key FROM durable_limit_hold AS h WHERE h.until > statement_timestamp())
)
