-- A hash of the timestamptz that is given as the argument.
timestamp_hash({{}} AT TIME ZONE INTERVAL '0')
