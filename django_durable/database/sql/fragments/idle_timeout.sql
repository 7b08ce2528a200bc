-- Make PostgreSQL end a claim and release its locks after 30 idle seconds: its worker is frozen or unreachable.
-- If the role has a shorter timeout, that one applies.
set_config(
    'idle_in_transaction_session_timeout',
    CASE
        WHEN current_setting('idle_in_transaction_session_timeout')::interval BETWEEN '1 ms' AND '30 s'
            THEN current_setting('idle_in_transaction_session_timeout')
        ELSE '30s'
    END,
    true
)
