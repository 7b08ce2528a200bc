-- Enqueue runs of one workflow in the given order, and notify the workers.
-- The ids were just generated, so it does not search for conflicts, which would cost an index lookup for each.
--   indexes    none
--   locks      the rows it inserts; if it notifies, an advisory lock, and the notification queue at commit
--   returns    whether the queue exists, and whether it notifies
WITH {{given_runs}}, inserted AS (
    {{insert_new_runs}}
)
SELECT
    EXISTS (SELECT FROM durable_queue AS q WHERE q.name = %(queue)s),
    {{notify_at_commit}}
