-- Allow or forbid nested loops for the rest of this transaction.
--   indexes    none
--   locks      nothing
--   returns    the new setting
SELECT set_config('enable_nestloop', %(allowed)s::text, true)
