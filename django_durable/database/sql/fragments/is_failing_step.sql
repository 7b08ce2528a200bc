-- Whether `s` is the record of a step that is being retried because it failed, and has not merely snoozed.
{{is_open_retry}} AND s.attempts > 0
