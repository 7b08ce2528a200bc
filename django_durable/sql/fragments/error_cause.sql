-- The type of the error that made a run fail. For StepRetriesExhausted, it is the type of the step's last error.
-- The first two branches read only the start of the record, because the rest can be long and compressed.
-- The others are for release 0.2.0, which stored the last error as the cause, and 0.1.0, which named it in the message.
CASE
    WHEN left(w.error, 65) = '{"type":"django_durable.exceptions:StepRetriesExhausted","root":"'
    THEN split_part(left(w.error, 400), '"', 8)
    WHEN left(w.error, 7) = '{"type"' AND left(w.error, 56) <> '{"type":"django_durable.exceptions:StepRetriesExhausted"'
    THEN split_part(left(w.error, 400), '"', 4)
    WHEN left(w.error, 7) = '{"type"' OR {{error_type}} = 'django_durable.exceptions:StepRetriesExhausted'
    THEN coalesce(
        nullif(split_part(split_part(w.error, '"cause":{"type":"', 2), '"', 1), ''),
        substring(w.error FROM ' the last error was (\w+)\('),
        'StepRetriesExhausted'
    )
    ELSE {{error_type}}
END
