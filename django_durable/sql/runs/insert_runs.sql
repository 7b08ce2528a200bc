-- Enqueue runs of one workflow in the given order, and notify the workers. An id that is taken adds nothing.
--   rides on   durable_workflow_status_pkey and durable_deduplication, to find conflicts
--   locks      the rows it inserts; with a notice the notice queue, at commit
--   returns    the ids that were inserted, the time in microseconds, and whether the queue exists
WITH {{given_runs}}
{{insert_new_runs}}
{{unless_taken}}
