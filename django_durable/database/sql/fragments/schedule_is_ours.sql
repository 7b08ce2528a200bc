-- True if this worker may fire the schedule: its code declares the schedule, or marks the workflow as schedulable.
s.paused_at IS NULL AND s.problem IS NULL AND s.name <> ALL(%(put_off)s::text[]) AND CASE
    WHEN s.code_owned THEN s.name = ANY(%(declared)s::text[]) ELSE s.workflow = ANY(%(opened)s::text[])
END
