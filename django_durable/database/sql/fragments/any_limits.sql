-- True if any key has a limit, or is or recently was on hold. The pause of a workflow does not count.
(EXISTS (SELECT FROM durable_limit) OR EXISTS (SELECT FROM durable_limit_hold AS h WHERE NOT h.key ^@ E'pause\t'))
