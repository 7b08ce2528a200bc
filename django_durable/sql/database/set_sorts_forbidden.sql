-- Disable sorts in this transaction's plans, until set_sorts_allowed.
-- A disabled sort that is planned anyway costs so much that it would trigger JIT compilation.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the old and the new settings
SELECT
    set_config('durable.sorting', concat_ws(' ', current_setting('enable_sort'), current_setting('jit')), true),
    set_config('enable_sort', 'off', true),
    set_config('jit', 'off', true)
