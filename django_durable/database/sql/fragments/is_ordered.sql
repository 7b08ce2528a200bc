-- Whether run `w` has ordered=True. An undo or a failure handler only borrows the turn of its run.
(w.headers ->> 'turn' = concat('limit ', w.limit_key) AND NOT w.headers ? 'after')
