-- The two numbers of the advisory lock that says that the run in the argument may be held. Runs share 1,024 locks.
hashtext('django_durable holds runs'), hashtext({{}}) & 1023
