-- The expression of the index durable_failed_cause: the class name of the error that made run `w` fail.
-- sql/fragments/error_class.sql explains it, and has to stay the same for its statements to use the index.
left(coalesce(split_part(split_part(coalesce(
    nullif(nullif(split_part(split_part(
        '^' || replace(left(w.error, 300), '"type":"django_durable.exceptions:StepRetriesExhausted","root"', '"type"'),
        '^{"type":"', 2
    ), '"', 1), ''), 'django_durable.exceptions:StepRetriesExhausted'),
    CASE WHEN left(w.error, 9) = '{"type":"' OR substring(w.error FROM '"type": ?"([^"]*)"') = 'django_durable.exceptions:StepRetriesExhausted'
        THEN coalesce(
            nullif(split_part(split_part(w.error, '"cause":{"type":"', 2), '"', 1), ''),
            substring(w.error FROM ' the last error was (\w+)\('),
            'StepRetriesExhausted'
        )
        ELSE substring(w.error FROM '"type": ?"([^"]*)"')
    END
), ':', -1), '.', -1), ''), 200)
