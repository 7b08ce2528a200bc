-- True if any key has a limit, or is or recently was on hold.
(EXISTS (SELECT FROM durable_limit) OR EXISTS (SELECT FROM durable_limit_hold))
