-- Drop the function that 0027_follow_up_trigger added.
DROP FUNCTION durable_live_version(text, text)
