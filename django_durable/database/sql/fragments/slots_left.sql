-- The number of runs to claim: `slots` if it is given, otherwise the slots that update_claimed_woken has just left.
-- It is null if that statement found that the claim needs a plan.
coalesce(%(slots)s::int, nullif(current_setting('durable.slots_left', true), '')::int)
