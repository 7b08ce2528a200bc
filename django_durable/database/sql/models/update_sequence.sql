-- Advance a sequence past `highest`, unless it is already there. Send lock_repairs first.
-- It draws a number to find out, because a restarted sequence has no last value, however far ahead it is.
--   indexes    none
--   locks      the sequence, as nextval() does
--   returns    the new value; null if it was high enough
SELECT CASE
    WHEN nextval(%(sequence)s::text::regclass) <= %(highest)s::bigint
        THEN setval(%(sequence)s::text::regclass, %(highest)s::bigint + %(headroom)s::bigint)
END
