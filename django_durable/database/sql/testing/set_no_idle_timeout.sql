-- Reset the idle timeout of a test's transaction to the session's default, after a claim has shortened it.
--   indexes    none
--   planner    no settings
--   locks      nothing
--   returns    nothing that the caller uses
SELECT set_config('idle_in_transaction_session_timeout', NULL, true)
