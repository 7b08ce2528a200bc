-- Enqueue runs of one workflow in the given order, and notify the workers. An id that is taken adds nothing.
--   indexes    durable_workflow_status_pkey and durable_deduplication, to find conflicts
--   locks      the rows it inserts; if it notifies, an advisory lock, and the notification queue at commit
--   returns    the ids that were inserted, the time in microseconds, whether the queue exists, and whether it notifies
WITH {{given_runs}}
{{insert_new_runs}}
{{unless_taken}}
