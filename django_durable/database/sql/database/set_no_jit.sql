-- Turn JIT off in this transaction, for a statement without settings that would take seconds to compile.
--   indexes    none
--   planner    no settings
--   locks      nothing
--   returns    the new setting
SELECT set_config('jit', 'off', true)
