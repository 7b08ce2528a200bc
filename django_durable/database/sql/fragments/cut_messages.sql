-- The messages that were received by the steps that `history_cuts` removes. A decision is the answer to an agent's
-- request for approval (agents/approvals.py).
cut_messages AS MATERIALIZED (
    SELECT m.id, m.workflow_id, m.topic, starts_with(m.topic, 'approval ') AND (
        SELECT true FROM durable_event AS e WHERE e.workflow_id = m.workflow_id AND e.key = 'approval'
    ) IS NOT NULL AS is_decision
    FROM given
    CROSS JOIN LATERAL (SELECT * FROM durable_message AS m WHERE m.workflow_id = given.id OFFSET 0) AS m
    WHERE m.consumed_step >= given.step AND NOT EXISTS (
            SELECT FROM older WHERE older.id = given.id AND m.consumed_step BETWEEN older.first AND older.last
        )
        OR EXISTS (SELECT FROM failed WHERE failed.id = given.id AND failed.step = m.consumed_step)
)
