-- The ids of the runs whose writes the current batch must skip. The first statements of a batch collect them.
(SELECT coalesce(nullif(current_setting('durable.skipped', true), ''), '{}')::text[])::text[]
