-- Select the limit that applies to the key in the argument: its own row, or else the longest pattern that matches.
SELECT chosen.*, chosen.xmin AS written_by
FROM durable_limit AS chosen
WHERE chosen.key = CASE WHEN NOT {{any_patterns}} THEN {{}} ELSE coalesce(
    (SELECT own.key FROM durable_limit AS own WHERE own.key = {{}}),
    (
        SELECT left({{}}, max(length(p.key)) - 1) || '*'
        FROM durable_limit AS p
        WHERE p.pattern AND starts_with({{}}, left(p.key, -1))
    )
) END
LIMIT 1
