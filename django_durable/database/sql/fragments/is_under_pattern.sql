-- Whether the pattern `p` applies to `used.key`. The CASE spares most other keys the search for their limit.
CASE WHEN starts_with(used.key, p.prefix) AND NOT used.key ^@ ANY(p.longer_prefixes)
    THEN p.key = (SELECT l.key FROM ({{limit_of_key used.key}}) AS l)
END
