-- A claim starts the timeout and binds the run to the worker's version. Undo both for runs whose body did not begin.
deadline = CASE WHEN w.id = ANY(%(unstarted)s::text[]) THEN w.deadline_before_claim ELSE w.deadline END,
    app_version = CASE WHEN w.id = ANY(%(unstarted)s::text[]) THEN w.version_before_claim ELSE w.app_version END
