"""A failing background service logs its error once and keeps retrying."""

import logging
import math
import threading
from collections.abc import Callable, Iterator

import pytest
from django.db import OperationalError, connections

from django_durable.worker.services.base import (
    BACKOFF,
    OutageLog,
    Service,
    ServiceThread,
)
from tests.support.still_clock import StillClock
from tests.support.waiting import until

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
LONGEST = 30


class Script(Service):
    """Does what it is told to, one thing a tick, and rests forever when it has done all."""

    name = "script"

    def __init__(self, *acts: Callable[[], object]) -> None:
        self.acts = list(acts)
        self.all_done = threading.Event()
        self.finished = threading.Event()

    def tick(self) -> float:
        if self.acts:
            self.acts.pop(0)()
            return 0.0
        self.all_done.set()
        return math.inf

    def finish(self) -> None:
        self.finished.set()


@pytest.fixture
def run() -> Iterator[Callable[..., Script]]:
    service_threads: list[ServiceThread] = []

    def run(*acts: Callable[[], object], outages: OutageLog | None = None) -> Script:
        script = Script(*acts)
        service_threads.append(
            ServiceThread("script", script, using="default", outages=outages, longest_pause=0.05)
        )
        service_threads[-1].start()
        assert script.all_done.wait(LONGEST)
        return script

    yield run
    for service_thread in service_threads:
        assert service_thread.stop(LONGEST)


def ask() -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT 1")


def lose_connection() -> None:
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")


def fail(error: BaseException) -> Callable[[], None]:
    def act() -> None:
        raise error

    return act


def told(caplog: pytest.LogCaptureFixture) -> list[tuple[str, str]]:
    return [(record.event, record.levelname) for record in caplog.records]  # type: ignore[attr-defined]


@pytest.fixture(autouse=True)
def _log_everything(caplog: pytest.LogCaptureFixture) -> Iterator[None]:
    with caplog.at_level(logging.INFO, "django_durable"):
        yield


def test_a_background_service_logs_each_error_type_once_and_then_logs_its_recovery(run, caplog):
    run(fail(ValueError()), fail(ValueError()), fail(KeyError()), ask)
    assert told(caplog) == [("failure", "ERROR"), ("failure", "ERROR"), ("recovered", "INFO")]
    assert "after 3 failures" in caplog.text


def test_an_error_is_logged_again_if_it_recurs_after_the_service_has_recovered(run, caplog):
    run(fail(ValueError()), ask, fail(ValueError()), ask)
    assert [event for event, _ in told(caplog)] == ["failure", "recovered"] * 2


@pytest.mark.parametrize("error", [SystemExit(1), KeyboardInterrupt(), GeneratorExit()])
def test_a_service_thread_survives_any_exception(run, error):
    run(fail(error), ask)


def test_a_lost_connection_is_logged_as_an_outage_and_the_next_try_reconnects(run, caplog):
    run(ask, lose_connection, ask)
    assert told(caplog) == [("outage", "WARNING"), ("outage_over", "INFO")]


@pytest.mark.parametrize(("code", "words"), [("25006", "is read-only"), ("53100", "is out of disk")])
def test_an_outage_is_logged_again_when_its_cause_changes(run, caplog, code, words):
    def refused() -> None:
        with connections["default"].cursor() as cursor:
            cursor.execute(f"DO $$ BEGIN RAISE SQLSTATE '{code}'; END $$")

    run(lose_connection, refused, refused, lose_connection, ask)
    lost, changed, over = caplog.messages
    assert "Lost the connection" in lost
    assert words in changed
    assert "is back" in over


def test_an_outage_is_logged_once_however_many_services_notice_it(caplog):
    outages = OutageLog()
    first, second = object(), object()
    outages.began(first, "default", OperationalError("away"))
    outages.began(second, "default", OperationalError("away"))
    outages.ended(first, "default")
    assert [event for event, _ in told(caplog)] == ["outage"]
    outages.ended(second, "default")
    assert [event for event, _ in told(caplog)] == ["outage", "outage_over"]


def test_a_database_error_that_is_not_an_outage_is_logged_as_a_failure(run, caplog):
    def divide() -> None:
        with connections["default"].cursor() as cursor:
            cursor.execute("SELECT 1 / 0")

    run(divide, ask)
    assert told(caplog) == [("failure", "ERROR"), ("recovered", "INFO")]
    assert caplog.records[0].sqlstate == "22012"


def test_a_failing_service_does_not_block_other_services_on_its_thread():
    class Broken(Service):
        name = "broken"

        def tick(self) -> float:
            raise ValueError

    works = Script(ask, ask)
    service_thread = ServiceThread("two", Broken(), works, using="default", longest_pause=0.05)
    service_thread.start()
    assert works.all_done.wait(LONGEST)
    assert service_thread.stop(LONGEST)


def test_waking_a_failed_service_does_not_shorten_its_pause_before_the_retry(monkeypatch):
    clock = StillClock(monkeypatch, "worker.services.base")
    failures = threading.Semaphore(0)

    class Failing(Service):
        name = "failing"

        def tick(self) -> float:
            failures.release()
            raise ValueError

    service_thread = ServiceThread("failing", Failing(), using="default", longest_pause=0.2)
    service_thread.start()
    try:
        assert failures.acquire(timeout=LONGEST)
        until(lambda: service_thread.wake() or service_thread.rounds > 3)
        assert not failures.acquire(blocking=False)
        clock.now += 0.2
        assert failures.acquire(timeout=LONGEST)
    finally:
        assert service_thread.stop(LONGEST)


def test_services_that_failed_together_try_again_at_different_times():
    service_threads = [ServiceThread("part", Script(), using="default") for _ in range(20)]
    for failures in range(8):
        pauses = [
            service_thread._handle_error(service_thread._timers[0], ValueError("down"))
            for service_thread in service_threads
        ]
        longest = min(BACKOFF.first * 2**failures, BACKOFF.longest)
        assert all(longest * BACKOFF.jitter <= pause <= longest for pause in pauses)
        assert max(pauses) - min(pauses) > longest * BACKOFF.jitter / 4


def test_cut_connection_interrupts_a_background_service_that_is_stuck_in_a_query(caplog):
    begins = threading.Event()
    before = _sessions()
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT pg_advisory_lock(1)")

    def hang() -> None:
        connections["default"].ensure_connection()
        begins.set()
        with connections["default"].cursor() as cursor:
            cursor.execute("SELECT pg_advisory_lock(1)")

    script = Script(hang, ask)
    service_thread = ServiceThread("hanging", script, using="default")
    service_thread.start()
    try:
        assert begins.wait(LONGEST)
        until(_waits_for_a_lock)
        assert service_thread.stuck_for > 0
        service_thread.cut_connection()
        assert script.all_done.wait(LONGEST)
        assert [event for event, _ in told(caplog)] == ["outage", "outage_over"]
    finally:
        assert service_thread.stop(LONGEST)
        with connections["default"].cursor() as cursor:
            cursor.execute("SELECT pg_advisory_unlock_all()")
        while _sessions() > before:  # the server learns of the cut when it answers
            pass


def test_an_error_in_one_services_finish_method_does_not_skip_that_of_the_next_service(caplog):
    class Clumsy(Script):
        def finish(self) -> None:
            raise ValueError("too late")

    clumsy, script = Clumsy(), Script()
    service_thread = ServiceThread("last", clumsy, script, using="default")
    service_thread.start()
    assert service_thread.stop(LONGEST)
    assert script.finished.is_set()
    assert told(caplog) == [("unfinished", "WARNING")]


def test_a_stopped_service_thread_leaves_no_connection_open(run, transactional_db):
    run(ask)
    before = _sessions()
    script = Script(ask)
    service_thread = ServiceThread("tidy", script, using="default")
    service_thread.start()
    assert script.all_done.wait(LONGEST)
    own = _sessions() - before
    assert len(own) == 1
    assert service_thread.stop(LONGEST)
    until(lambda: not own & _sessions())  # the server takes a moment to see that a client left


def _waits_for_a_lock() -> bool:
    with connections["default"].cursor() as cursor:
        cursor.execute("SELECT count(*) FROM pg_locks WHERE NOT granted AND locktype = 'advisory'")
        return cursor.fetchone() != (0,)


def _sessions() -> set[int]:
    with connections["default"].cursor() as cursor:
        cursor.execute(
            "SELECT pid FROM pg_stat_activity"
            " WHERE datname = current_database() AND backend_type = 'client backend'"
        )
        return {pid for (pid,) in cursor.fetchall()}


def test_cut_connection_does_nothing_if_the_connection_is_already_closed():
    def close_the_socket() -> None:
        connections["default"].ensure_connection()
        connections["default"].connection.close()

    script = Script(close_the_socket)
    service_thread = ServiceThread("closed", script, using="default")
    service_thread.start()
    try:
        assert script.all_done.wait(LONGEST)
        service_thread.cut_connection()
        assert service_thread.is_alive
    finally:
        assert service_thread.stop(LONGEST)
