-- Whether a run's activity, given as the argument, shows that its worker was lost or its execution was cut off.
({{}} @> ANY(ARRAY['[{"event": "interrupt"}]', '[{"event": "recover"}]', '[{"event": "park"}]']::jsonb[])) IS TRUE
