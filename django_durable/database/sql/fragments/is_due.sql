-- True if the time in the argument has come, and is not behind the cursor.
{{}} BETWEEN {{cursor_time lookback}} AND statement_timestamp()
