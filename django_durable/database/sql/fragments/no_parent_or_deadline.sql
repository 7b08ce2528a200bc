-- The columns of `given` that forks and the SQL function durable_enqueue leave empty.
NULL AS parent_id, NULL::int AS parent_step, NULL AS schedule_name, NULL::timestamptz AS deadline,
NULL::timestamptz AS expires_at
