-- Whether a cut in `history_cuts` removes record `s`. A failed wait also loses its timer, which has the next number.
(
    {{position_in_history}} >= given.step AND NOT EXISTS (
        SELECT FROM older WHERE older.id = given.id AND abs(s.step) BETWEEN older.first AND older.last
    )
    OR EXISTS (SELECT FROM failed WHERE failed.id = given.id AND failed.step = abs(s.step))
    OR s.name LIKE 'durable.%%.timer'
        AND EXISTS (SELECT FROM failed WHERE failed.id = given.id AND failed.step = s.step - 1)
)
