-- Set the timeout of the package's statements in this transaction, and its idle timeout.
--   indexes    none
--   locks      nothing
--   returns    an unused value
SELECT set_config('durable.statement_timeout', %(statement)s, true), set_config(
    'idle_in_transaction_session_timeout',
    coalesce(%(idle)s, current_setting('idle_in_transaction_session_timeout')), true
)
