-- Drop the function that 0013_functions added. 0001_functions restores the others.
DROP FUNCTION IF EXISTS durable_check_json(text, text)
