-- Add the writers in `blocked` to the runs that the batch skips. The value is the whole list.
set_config('durable.skipped', ({{skipped}} || ARRAY(SELECT blocked.writer FROM blocked))::text, true)::text[]
