-- Enqueue runs of one workflow in the given order. An id that is taken adds nothing.
--   indexes    durable_workflow_status_pkey and durable_deduplication, to find conflicts
--   locks      the rows it inserts
--   returns    the ids that were inserted, the time in microseconds, and whether the queue exists
WITH {{given_runs}}
{{insert_new_runs}}
{{unless_taken}}
