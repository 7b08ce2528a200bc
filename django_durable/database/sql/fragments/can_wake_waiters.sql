-- Lock the runs that wait for run `w` to end, so that waking them won't block. False if one is already locked.
(NOT w.awaited OR NOT EXISTS (
    WITH ended AS (SELECT w.id, w.parent_id),
    topics AS (SELECT NULL::text AS writer, NULL::text AS id, NULL::text AS topic WHERE false),
    {{waiters}}
    SELECT FROM waiters WHERE (SELECT true {{run_by_id waiters.id}} FOR NO KEY UPDATE SKIP LOCKED) IS NULL
))
