-- In a trigger, turn the row that is about to enter the queue into one that waits for its turn. It keeps its position.
SELECT 'DELAYED', {{held_until}}, NULL, NULL, NULL, NULL
INTO NEW.status, NEW.delay_until, NEW.line, NEW.group_line, NEW.enqueued_xid, NEW.arrival
