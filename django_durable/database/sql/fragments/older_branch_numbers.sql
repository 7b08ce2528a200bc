-- Find the step numbers of async branches to keep when the history of the runs in `given` is cut at a step of the body.
-- A branch is kept if its first checkpoint began before that step. A cut at step 1, or at a step of a branch, keeps
-- none.
-- This applies to runs that use OldNumbers (workflows/earlier/numbering.py): each branch has 1,000 numbers,
-- starting at 1,001,000, and each number from 2^30 up is a range by itself.
older AS MATERIALIZED (
    SELECT given.id, min(place.first) AS first, min(place.last) AS last
    FROM given
    CROSS JOIN LATERAL (
        SELECT * FROM durable_step_output AS b WHERE b.workflow_id = given.id AND b.step >= 1000000 OFFSET 0
    ) AS b
    CROSS JOIN LATERAL (
        SELECT b.step / 1000 * 1000 AS first, b.step / 1000 * 1000 + 999 AS last WHERE b.step < 1073741824
        UNION ALL
        SELECT b.step, b.step WHERE b.step >= 1073741824
    ) AS place
    WHERE given.step > 1 AND given.step < 1000000
    GROUP BY given.id, given.step, place.first
    HAVING min(b.started_at) < coalesce(
        (
            SELECT min(s.started_at)
            FROM durable_step_output AS s
            WHERE s.workflow_id = given.id AND s.step >= given.step AND s.step < 1000000
        ),
        'infinity'
    )
)
