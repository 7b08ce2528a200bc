"""The parts of the recorder that need no database: what is set locked, and columns as arrays."""

from __future__ import annotations

import math
from typing import Any

import psycopg.errors
import pytest
from django.db import DataError, IntegrityError, InternalError, OperationalError

from django_durable.database.statements import CHARACTERS_A_STATEMENT, ROWS_A_STATEMENT
from django_durable.worker.services.writer import (
    LONGEST_PAUSE,
    SHORTEST_PAUSE,
    TRIES,
    LockedWrites,
    WriteQueue,
    is_unstorable,
)


class TestLockedWrites:
    @pytest.fixture
    def locked(self) -> LockedWrites[str]:
        return LockedWrites()

    def test_writes_are_returned_in_order_once_they_are_due(self, locked):
        for write in ("a1", "a2"):
            locked.put("a", write, 0.0)
        assert locked.take(SHORTEST_PAUSE / 2) == []
        assert locked.take(SHORTEST_PAUSE) == ["a1", "a2"]
        assert len(locked) == 0

    def test_a_later_write_does_not_postpone_the_next_try(self, locked):
        locked.put("a", "a1", 0.0)
        locked.put("a", "a2", SHORTEST_PAUSE / 2)
        assert locked.due_in(0.0) == SHORTEST_PAUSE

    def test_the_pause_grows_with_each_try_up_to_its_longest(self, locked):
        now, pauses = 0.0, []
        for _ in range(10):
            locked.put("a", "a1", now)
            pauses.append(locked.due_in(now))
            now += pauses[-1] + 1e-9
            assert locked.take(now) == ["a1"]
        assert pauses[:3] == pytest.approx([SHORTEST_PAUSE, SHORTEST_PAUSE * 2, SHORTEST_PAUSE * 4])
        assert pauses[-1] == pytest.approx(LONGEST_PAUSE)

    def test_each_locked_row_has_its_own_pause(self, locked):
        for now in (0.0, 1.0, 2.0):
            locked.put("a", "a1", now)
            locked.take()
        locked.put("a", "a1", 3.0)
        locked.put("b", "b1", 3.0)
        assert locked.due_in(3.0) == pytest.approx(SHORTEST_PAUSE)

    def test_a_row_without_waiting_writes_is_forgotten(self, locked):
        locked.put("a", "a1", 0.0)
        locked.take()
        locked.forget("a")
        assert not locked
        assert locked.due_in(0.0) == math.inf

    def test_a_row_is_not_forgotten_while_writes_wait_for_it(self, locked):
        locked.put("a", "a1", 0.0)
        locked.forget("a")
        assert locked.holds("a")


class Sink:
    """Receives the batches of a write queue, and raises the errors that a test gives it."""

    def __init__(self) -> None:
        self.batches: list[list[str]] = []
        self.refused: list[str] = []
        self.errors: list[Exception] = []
        self.bad: dict[str, Exception] = {}

    def write(self, some: Any) -> None:
        if self.errors:
            raise self.errors.pop(0)
        for item in some:
            if item in self.bad:
                raise self.bad[item]
        self.batches.append(list(some))

    def refuse(self, item: str, error: Exception) -> None:
        self.refused.append(item)


class TestWriteQueue:
    @pytest.fixture
    def sink(self) -> Sink:
        return Sink()

    @pytest.fixture
    def writes(self, sink: Sink) -> WriteQueue[str]:
        writes = WriteQueue(sink.write, sink.refuse, len)
        for item in "abc":
            writes.append(item)
        return writes

    def test_flushed_items_are_written_in_one_batch_and_in_order(self, writes, sink):
        writes.flush(2)
        assert sink.batches == [["a", "b"]]
        assert len(writes) == 1

    def test_a_statement_holds_a_limited_number_of_rows(self, sink):
        writes = WriteQueue(sink.write, sink.refuse, len)
        for number in range(ROWS_A_STATEMENT + 1):
            writes.append(str(number))
        writes.flush(len(writes))
        assert [len(batch) for batch in sink.batches] == [ROWS_A_STATEMENT, 1]

    def test_a_batch_ends_with_the_item_that_reaches_the_size_limit(self, sink):
        half = "x" * (CHARACTERS_A_STATEMENT // 2)
        writes = WriteQueue(sink.write, sink.refuse, len)
        for item in ("a", half, half, "b", half * 3, "c"):
            writes.append(item)
        writes.flush(len(writes))
        assert [len(batch) for batch in sink.batches] == [3, 2, 1]
        assert len(writes) == 0

    def test_items_that_could_not_be_written_keep_their_order(self, writes, sink):
        sink.errors = [coded(OperationalError, "57P01")]
        with pytest.raises(OperationalError):
            writes.flush(2)
        writes.flush(3)
        assert sink.batches == [["a", "b", "c"]]

    def test_one_bad_item_is_refused_and_the_others_go(self, writes, sink):
        sink.bad = {"b": DataError()}
        writes.flush(3)
        assert sink.batches == [["a"], ["c"]]
        assert sink.refused == ["b"]
        assert len(writes) == 0

    def test_an_outage_during_a_flush_keeps_the_unwritten_items(self, writes, sink):
        sink.errors = [DataError()]
        sink.bad = {"b": coded(OperationalError, "57P01")}
        with pytest.raises(OperationalError):
            writes.flush(3)
        sink.bad = {}
        writes.flush(len(writes))
        assert sink.batches == [["a"], ["b", "c"]]

    def test_a_conflict_is_tried_again(self, writes, sink):
        sink.errors = [coded(OperationalError, "40001")] * (TRIES - 1)
        writes.flush(3)
        assert sink.batches == [["a", "b", "c"]]


def coded(kind: type[Exception], code: str | None) -> Exception:
    error = kind("told")
    error.__cause__ = psycopg.OperationalError() if code is None else psycopg.errors.lookup(code)()
    return error


@pytest.mark.parametrize(
    ("error", "poisons"),
    [
        (coded(DataError, "22P02"), True),
        (coded(IntegrityError, "23514"), True),
        (coded(OperationalError, "54000"), True),
        (coded(InternalError, "P0001"), True),
        (coded(OperationalError, "57P01"), False),
        (coded(OperationalError, "53100"), False),
        (coded(InternalError, "25006"), False),
        (coded(OperationalError, "40001"), False),
        (coded(OperationalError, None), False),
        (DataError(), True),
        (UnicodeEncodeError("utf-8", "x", 0, 1, "surrogates"), True),
        (MemoryError(), True),
    ],
)
def test_is_unstorable_accepts_only_errors_that_the_data_causes(error, poisons):
    assert is_unstorable(error) is poisons
