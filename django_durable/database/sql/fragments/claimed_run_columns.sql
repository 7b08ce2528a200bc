-- The columns of core.run.Run, in its order. Times are microseconds, which are cheaper to read than datetimes.
w.id, w.claim_token, w.name, w.queue, w.input, w.serialization, w.attempt, w.max_attempts, w.claims,
    w.partition_key, w.limit_key, (extract(epoch FROM w.created_at) * 1000000)::bigint,
    (extract(epoch FROM w.started_at) * 1000000)::bigint, (extract(epoch FROM w.deadline) * 1000000)::bigint,
    w.parent_id, w.headers, w.rank, w.seq,
    (SELECT true FROM durable_step_output AS s WHERE s.workflow_id = w.id LIMIT 1) IS NOT NULL,
    w.executor_id,
    -- The outer condition is always true. It makes the claim of a task wait for the disk, because a task whose claim was
    -- lost in a server crash would start again without any record of its interruption. Unlike AND, CASE must evaluate it.
    CASE WHEN (CASE WHEN w.headers ? 'task' THEN {{commit_to_disk}} END) IS DISTINCT FROM ''
        THEN {{was_interrupted w.activity}}
    END,
    w.rules, CASE WHEN {{stop_mark}} <> '' THEN w.error END AS stopped_by,
    {{stopping_duplicate}} IS NOT NULL AS has_stopping_duplicate
