-- The follow-ups `f` of run `w`: the undos and failure handlers that were started when it failed or was cancelled.
-- A fork copies the original's header, so each follow-up must also point back to `w`.
FROM durable_workflow_status AS f
    WHERE f.id = ANY(ARRAY(SELECT jsonb_path_query(w.headers, '$.follow_ups[*]') #>> '{}'))
        AND f.headers ->> 'follows' = w.id
