-- Return the app version if it has a live worker for the queue, or else null.
CREATE OR REPLACE FUNCTION durable_live_version(version text, queue text) RETURNS text
LANGUAGE sql STABLE STRICT SET search_path FROM CURRENT AS $$
    SELECT e.app_version
    FROM durable_executor AS e
    WHERE e.app_version = version AND e.is_worker AND e.lease_expires_at > statement_timestamp()
        AND (e.queues = '[]' OR e.queues ? queue) AND NOT e.excluded_queues ? queue
    LIMIT 1
$$;

-- Default privileges may withhold this. The function has only its caller's privileges.
GRANT EXECUTE ON FUNCTION durable_live_version(text, text) TO PUBLIC;
