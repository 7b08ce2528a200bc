-- The runs `f` that follow the bad ends of run `w`. A fork has the header of its original, but not its follow-ups.
FROM durable_workflow_status AS f
    WHERE f.id = ANY(ARRAY(SELECT jsonb_path_query(w.headers, '$.follow_ups[*]') #>> '{}'))
        AND f.headers ->> 'follows' = w.id
