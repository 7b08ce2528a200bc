-- Drop a function and its triggers.
DROP FUNCTION IF EXISTS {function} CASCADE
