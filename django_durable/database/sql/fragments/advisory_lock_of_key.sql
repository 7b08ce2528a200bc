-- The two numbers of the advisory lock of the limit key in the argument.
-- Keys share 1,024 locks, so that claims of many keys cannot fill the server's lock table.
hashtext('django_durable limit keys'), hashtext({{}}) & 1023
