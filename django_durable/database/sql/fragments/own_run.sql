-- The id of the run, which the batch has locked, unless the batch skips its writes.
owned AS MATERIALIZED (SELECT %(id)s::text AS id WHERE %(id)s::text <> ALL({{skipped}}))
