-- The columns of checkpoint `s` that follow the payloads in StoredCheckpoint, in the same order.
s.serialization, s.child, extract(epoch FROM s.completed_at)::float8, s.key, s.fingerprints, s.digest
