-- Whether the search of select_descendants goes on to the child `w`. Leaving out the first parents ends any cycle.
w.status <> 'SUCCESS' AND NOT w.headers ? 'has_other_callers'
    AND (%(verb)s::text <> 'time_out' OR w.headers ? 'times_out_with_parent')
    AND w.id NOT IN (SELECT parents.id FROM parents)
