-- The time until which run `w` is delayed, unless it waits for its turn or for its code to be repaired.
CASE WHEN ({{stop_mark}} <> '') IS NOT TRUE THEN nullif(w.delay_until, {{awaiting_turn}}) END
