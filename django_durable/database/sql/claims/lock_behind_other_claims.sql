-- Wait for the queue's advisory lock, so that competing claims run one after the other.
-- The wait times out after `peer_timeout`. The statement then restores the previous lock_timeout.
--   indexes    none
--   locks      the queue's advisory lock, until the transaction ends; the claim holds no other lock while it waits
--   returns    the previous lock_timeout
SELECT set_config('lock_timeout', given.before, true)
FROM (
    SELECT
        current_setting('lock_timeout') AS before,
        set_config('lock_timeout', %(peer_timeout)s, true),
        pg_advisory_xact_lock(hashtext('django_durable claims from'), hashtext(%(queue)s)),
        {{idle_timeout}}
    OFFSET 0
) AS given
