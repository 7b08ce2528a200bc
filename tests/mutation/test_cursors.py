"""The random histories of cursors notice each rule that is broken on purpose."""

from __future__ import annotations

from typing import Any
from uuid import uuid4

import psycopg
import pytest
from django.db import connection

from django_durable import sql
from django_durable.claims import cursors, readers
from django_durable.claims.cursors import Snapshot
from django_durable.planner.capacity import END, Candidate
from django_durable.planner.cursors import Cursor, QueueCursors
from tests.claims.test_cursors import NOTHING, History, PlainHistory, differences
from tests.mutants import in_sql

pytestmark = pytest.mark.django_db(transaction=True)


@pytest.mark.parametrize(
    ("rule", "old", "new"),
    [
        ("what peers hold is told", "FROM seen\nLEFT JOIN taken", "FROM seen\nJOIN taken"),
        ("a paused queue rests", "q.paused_at IS NULL", "true"),
        ("a limit of any key is a limit", "EXISTS (SELECT FROM durable_limit)", "false"),
    ],
)
def test_the_histories_notice_a_broken_rule_of_plain_claims(
    rule: str, old: str, new: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    in_sql("update_claimed_after_cursor", old, new)(monkeypatch)
    assert differences(range(120), kind=PlainHistory)


def test_the_histories_notice_a_cursor_that_moves_to_the_last_claimed_run(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def follow(self: QueueCursors, cursor: Any, seen: Any, taken: Any) -> None:
        lines = [row.line for row in seen if row.id in taken]
        if lines and cursor.rank in self._cursors.get(cursor.group, {}):
            self._set(cursor.group, cursor.rank, max(lines))

    monkeypatch.setattr(QueueCursors, "advance", follow)
    assert differences(range(120))


def test_the_histories_notice_a_poll_for_arrivals_that_ignores_running_transactions(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    parse = Snapshot.parse
    monkeypatch.setattr(Snapshot, "parse", lambda text: parse(text)._replace(running=()))
    assert differences(range(120))


def test_the_histories_notice_a_group_that_is_forgotten_because_no_run_of_it_was_claimed(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    rise = QueueCursors.advance

    def forget_blocked(self: QueueCursors, cursor: Any, seen: Any, taken: Any) -> None:
        if seen and not any(row.id in taken for row in seen):
            for rank in [*self._cursors.get(cursor.group, {})]:
                self._forget(cursor.group, rank)
        else:
            rise(self, cursor, seen, taken)

    monkeypatch.setattr(QueueCursors, "advance", forget_blocked)
    assert differences(range(120))


def test_the_histories_notice_a_failed_claim_that_advances_cursors(monkeypatch: pytest.MonkeyPatch) -> None:
    from django_durable.claims.readers import CursorReader

    take = CursorReader._sort_rows

    def take_and_rise(self: CursorReader, *args: Any) -> dict[Cursor, list[Candidate]]:
        rows = take(self, *args)
        for cursor, seen in list(self._seen.items()):
            self.cursors.advance(cursor, seen, frozenset(row.id for row in seen))
        self._seen.clear()
        return rows

    monkeypatch.setattr(CursorReader, "_sort_rows", take_and_rise)
    assert differences(range(120))


def test_the_histories_notice_a_poll_that_is_reused_for_several_claims(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    right = cursors.Cursors._poll_unless_fresh

    def look_once(self: cursors.Cursors, queue: str) -> None:
        if queue not in self._polled_at:
            right(self, queue)

    monkeypatch.setattr(cursors.Cursors, "_poll_unless_fresh", look_once)
    assert differences(range(120))


def test_the_histories_notice_a_requeue_that_keeps_an_old_transaction_id(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    def requeue(self: History) -> None:
        for run in self._running(2):
            with connection.cursor() as cursor:
                statement = sql.load("update_released").replace(
                    "enqueued_xid = pg_current_xact_id()", "enqueued_xid = '3'"
                )
                cursor.execute(statement, {"ids": [run.id], "tokens": [run.claim_token], "unstarted": []})

    monkeypatch.setattr(History, "requeue", requeue)
    assert differences(range(120))


def test_the_histories_notice_arrivals_that_are_tracked_only_after_the_full_pass(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    walk = cursors.Cursors._read_whole_queue

    def late_start(self: cursors.Cursors, queue: str, by_group: bool) -> Any:
        found = walk(self, queue, by_group)
        with psycopg.connect(connection.connection.info.dsn, cursor_factory=psycopg.ClientCursor) as peer:
            peer.execute(
                sql.load("insert_runs"), {**NOTHING, "ids": [str(uuid4())], "inputs": ["[]"], "queue": queue}
            )
        self.arrivals.stop(queue)
        self.arrivals.start(queue)
        return found

    monkeypatch.setattr(cursors.Cursors, "_read_whole_queue", late_start)
    assert differences(range(120))


def test_the_histories_notice_a_window_that_claims_to_reach_past_unread_cursors(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    next_cursors = QueueCursors.next_cursors

    def reach_the_end(self: QueueCursors, *args: Any) -> tuple[list[Cursor], Any]:
        return next_cursors(self, *args)[0], END

    monkeypatch.setattr(QueueCursors, "next_cursors", reach_the_end)
    assert differences(range(120))


def test_the_histories_notice_rows_that_are_skipped_for_their_key_but_count_as_seen(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    monkeypatch.setattr(History, "PARTITIONS", ["p"])  # keys differ within a partition alone
    monkeypatch.setattr(readers, "_shows_all", lambda group, keys: True)
    assert differences(range(117, 237))  # few histories show it: it begins with one that does
