-- Restore the settings that set_sorts_forbidden saved. Do nothing if it ran in another transaction.
--   indexes    none
--   planner    long-lived
--   locks      nothing
--   returns    the new settings
SELECT
    set_config('enable_sort', coalesce(found.before[1], current_setting('enable_sort')), true),
    set_config('jit', coalesce(found.before[2], current_setting('jit')), true)
FROM (
    SELECT string_to_array(nullif(current_setting('durable.sorting', true), ''), ' ') AS before
) AS found
