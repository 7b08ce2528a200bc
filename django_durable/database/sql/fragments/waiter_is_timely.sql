-- True if the waiter `t` is at most 5 seconds overdue.
t.due_at > statement_timestamp() - interval '5 seconds'
