-- The step number of the stream entries that a task has set aside. Negated, it is that of the record of earlier calls.
-- It lies just below the numbers of asyncio timers, and far above those of calls.
536870911
