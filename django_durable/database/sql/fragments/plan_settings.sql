-- Save the transaction's planner options and timeouts in `durable.before`, and set those that the package needs.
-- Plans are generic and avoid sequential scans. JIT is off, because a disabled scan or sort costs enough to trigger it.
-- The role's lock and statement timeouts are meant for the project's queries. Short ones are raised here, or replaced
-- by the value from set_statement_timeout.
set_config(
    'durable.before',
    concat_ws(
        ' ', current_setting('plan_cache_mode'), current_setting('enable_seqscan'), current_setting('jit'),
        current_setting('lock_timeout'), current_setting('statement_timeout'), current_setting('enable_sort')
    ),
    true
),
set_config('plan_cache_mode', 'force_generic_plan', true),
set_config('enable_seqscan', 'off', true),
set_config('jit', 'off', true),
CASE
    WHEN current_setting('lock_timeout') <> '0' AND current_setting('lock_timeout')::interval < '10 s'
        THEN set_config('lock_timeout', '10s', true)
END,
CASE
    WHEN current_setting('durable.statement_timeout', true) <> ''
        THEN set_config('statement_timeout', current_setting('durable.statement_timeout'), true)
    WHEN current_setting('statement_timeout') <> '0' AND current_setting('statement_timeout')::interval < '60 s'
        THEN set_config('statement_timeout', '60s', true)
END
