-- Store the result of a chord's member, and count it unless it has arrived before.
--   indexes    durable_celery_chord_pkey, durable_celery_member
--   locks      the member and the chord
--   returns    whether the body is due, and whether for the first time; nothing if the body has been sent
WITH member AS (
    INSERT INTO durable_celery_chordmember (chord_id, task_id, position, value)
    SELECT %(chord)s::text, %(task)s::text, %(position)s::int, %(value)s::bytea
    WHERE (SELECT c.is_sent FROM durable_celery_chord AS c WHERE c.id = %(chord)s::text) IS NOT TRUE
    ON CONFLICT (chord_id, task_id) DO UPDATE SET position = excluded.position, value = excluded.value
    RETURNING xmax = 0 AS is_new
)
INSERT INTO durable_celery_chord AS c (id, added, arrived, is_sent)
SELECT %(chord)s::text, 0, member.is_new::int, false FROM member
ON CONFLICT (id) DO UPDATE SET arrived = c.arrived + excluded.arrived WHERE NOT c.is_sent
RETURNING c.arrived >= c.size + c.added, c.expires_at IS NULL AND (SELECT member.is_new FROM member)
