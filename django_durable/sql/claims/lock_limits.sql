-- Lock the limit rows of the planned keys. A key that another transaction has locked is left to the next claim.
--   rides on   durable_limit_pkey
--   locks      FOR NO KEY UPDATE SKIP LOCKED
--   returns    the locked keys
WITH bounded AS MATERIALIZED (SELECT {{idle_timeout}})
SELECT l.key
FROM durable_limit AS l
WHERE l.key = ANY(string_to_array(%(keys)s, E'\x1f')) AND EXISTS (SELECT FROM bounded)
FOR NO KEY UPDATE SKIP LOCKED
