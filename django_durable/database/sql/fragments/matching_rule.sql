-- The position, counting from 1, of the retention rule under which the run `w` is too old. It is null if there is none.
(
    SELECT rule.position
    FROM unnest(%(statuses)s::text[], %(seconds)s::float8[], %(are_keep)s::bool[])
        WITH ORDINALITY AS rule (status, seconds, is_keep, position)
    WHERE w.status = rule.status AND w.completed_at < statement_timestamp() - make_interval(secs => rule.seconds)
        AND CASE
            WHEN rule.is_keep THEN w.headers -> 'keep' = to_jsonb(rule.seconds::bigint)
            ELSE w.status <> 'SUCCESS' OR NOT w.headers ? 'keep'
        END
)
