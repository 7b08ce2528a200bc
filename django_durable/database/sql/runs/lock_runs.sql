-- Lock the runs that a command may change.
--   indexes    durable_workflow_status_pkey
--   locks      FOR NO KEY UPDATE in id order
--   returns    their ids
WITH {{chosen_runs}}
SELECT chosen.id FROM chosen
