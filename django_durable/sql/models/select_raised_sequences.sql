-- Advance the sequences of queue positions and claim numbers past the values in rows loaded from a fixture.
--   indexes    none: each table is read once
--   locks      nothing
--   returns    the new value of each sequence; null if it was high enough
SELECT
    CASE
        WHEN loaded.line > (SELECT s.last_value FROM durable_line_seq AS s)
            THEN setval('durable_line_seq', loaded.line)
    END,
    CASE
        WHEN loaded.claim > (SELECT s.last_value FROM durable_claim_seq AS s)
            THEN setval('durable_claim_seq', loaded.claim)
    END
FROM (
    SELECT
        -- A run that goes first among those of its key has 2^62 subtracted from its position.
        greatest(
            max(w.seq), (SELECT max(greatest(t.position & ((1::bigint << 62) - 1), t.change_seq)) FROM durable_turn AS t)
        ) AS line,
        max(w.claim_seq) AS claim
    FROM durable_workflow_status AS w
) AS loaded
