-- Make the rest of a migration fail after 5 seconds if a long transaction holds a lock that it needs.
--   rides on   nothing
--   locks      nothing
--   returns    nothing
SET LOCAL lock_timeout = '5s'
