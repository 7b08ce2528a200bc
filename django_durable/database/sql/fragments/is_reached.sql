-- Whether select_descendants finds the run `w`, which is below `parent`. A resume after a timeout also finds the runs
-- whose own timeouts have come later, but before that one reached them. The argument is the nearest such timeout.
CASE WHEN %(verb)s::text <> 'resume' THEN w.completed_at IS NULL ELSE w.status = 'CANCELLED' AND (
    w.cancelled_at = parent.cancelled_at
    OR parent.has_timed_out AND {{}} >= parent.cancelled_at
        AND (w.cancelled_at = {{}} OR w.deadline BETWEEN parent.cancelled_at AND w.completed_at)
) END IS TRUE
