-- Try to take the lock that update_turns requires. Without it, two transactions could give one key's turn to two runs.
-- This is a separate statement, so that update_turns takes its snapshot after the lock.
--   indexes    none
--   locks      an advisory lock, which nobody waits for
--   returns    nothing that the caller uses
SELECT
    set_config('durable.passes_turns', pg_try_advisory_xact_lock(hashtext('django_durable passes turns'), 0)::text, true),
    {{idle_timeout}}
