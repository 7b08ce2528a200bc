-- The two keys of the advisory lock that lock_unstarted_run takes to keep the given run from starting.
-- Runs share 1,024 locks, so the lock may also have been taken for another run.
hashtext('django_durable holds runs'), hashtext({{}}) & 1023
