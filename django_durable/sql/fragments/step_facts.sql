-- What a replay reads of checkpoint `s` after its payloads, in the order of StoredCheckpoint.
s.serialization, s.child, extract(epoch FROM s.completed_at)::float8, s.key, s.fingerprints, s.digest
