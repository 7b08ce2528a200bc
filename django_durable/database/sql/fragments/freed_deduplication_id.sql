-- An ended run gives up its deduplication id, and remembers it for a restart.
deduplication_id = NULL, former_deduplication_id = coalesce(w.deduplication_id, w.former_deduplication_id)
