-- Lock the runs that wait for the end of run `w`, so that it can end without waiting. False if one of them is locked.
(NOT w.awaited OR NOT EXISTS (
    WITH ended AS (SELECT w.id, w.parent_id),
    topics AS (SELECT NULL::text AS writer, NULL::text AS id, NULL::text AS topic WHERE false),
    {{waiters}}
    SELECT FROM waiters WHERE (SELECT true {{run_by_id waiters.id}} FOR NO KEY UPDATE SKIP LOCKED) IS NULL
))
