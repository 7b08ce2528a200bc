-- Reset the idle timeout of a test's transaction to the session's default, after a claim has shortened it.
--   indexes    none
--   locks      nothing
--   returns    nothing that the caller uses
SELECT set_config(s.name, s.reset_val, true) FROM pg_settings AS s WHERE s.name = 'idle_in_transaction_session_timeout'
