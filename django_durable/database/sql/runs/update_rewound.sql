-- Let rewound runs, which the caller has locked, repeat the calls that a retry would not repeat.
--   indexes    durable_workflow_status_pkey
--   locks      nothing new
--   returns    nothing
UPDATE durable_workflow_status AS w
SET headers = w.headers - 'finished_calls' - 'changed_argument'
WHERE w.id = ANY(%(ids)s::text[]) AND w.headers ?| ARRAY['finished_calls', 'changed_argument']
