"""Slots limit how many runs execute at once, and clean up their threads after each run."""

import os
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import closing
from contextvars import ContextVar
from typing import Any

import pytest
from django.db import connection, connections, transaction
from django.test import override_settings
from django.utils import timezone, translation
from psycopg import IsolationLevel

from django_durable import Snooze, Status, control, retrieve, sleep, step, workflow, workflow_id
from django_durable.core.run import Run
from django_durable.database.shortages import requesting_connection
from django_durable.database.statements import fetch
from django_durable.models import WorkflowStatus
from django_durable.tasks import task
from django_durable.worker.pool import threads as pool_threads
from django_durable.worker.pool.slots import Slots
from django_durable.worker.services.base import ServiceThread
from tests.support.waiting import until
from tests.support.worker_jobs import claim_ready
from tests.support.writers import StandaloneWriter
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
LONGEST = 30
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
somewhere: ContextVar[str] = ContextVar("somewhere", default="nowhere")


class House:
    """A pool with the writer that it needs."""

    def __init__(self, slots: int) -> None:
        self.writer = StandaloneWriter("default")
        self.service_thread = ServiceThread("writer", self.writer, using="default")
        self.writer.wake = lambda: self.service_thread.wake(self.writer)
        self.service_thread.start()
        self.pool = Slots(slots, self.writer, "default")
        self.ended = threading.Condition()
        self.pool.on_end = self._ended

    def _ended(self, run: Run, outcome: Any) -> None:
        with self.ended:
            self.ended.notify_all()

    def run(self, *bodies: Callable[[], Any]) -> list[str]:
        """Run them one after another as workflows; how each ended."""
        return self._execute([declare(body).enqueue() for body in bodies])

    def run_tasks(self, *bodies: Callable[[], Any]) -> list[str]:
        """The same for bodies that use the database."""
        return self._execute([enqueue_task(body) for body in bodies])

    def _execute(self, handles: list[Any]) -> list[str]:
        for run in claim(len(handles)):
            assert self.pool.submit(run)
            self.await_idle()
        return [handle.status for handle in handles]

    def await_idle(self) -> None:
        with self.ended:
            assert self.ended.wait_for(lambda: self.pool.is_idle, LONGEST)

    def close(self) -> None:
        self.pool.close()
        assert self.pool.join(time.monotonic() + LONGEST)
        assert self.service_thread.stop(LONGEST)


class Gate:
    """A body that says when it began, and waits to be let go."""

    def __init__(self) -> None:
        self.entered = threading.Semaphore(0)
        self.opened = threading.Event()

    def __call__(self) -> None:
        self.entered.release()
        assert self.opened.wait(LONGEST)

    def await_entries(self, count: int) -> None:
        for _ in range(count):
            assert self.entered.acquire(timeout=LONGEST)


_names = iter(range(10_000))


def declare(body: Callable[[], Any]) -> Any:
    def function() -> Any:
        return body()

    return workflow(name=f"test.pool.{next(_names)}")(function)


_task_bodies: list[Callable[[], Any]] = []

with override_settings(TASKS=TASKS):

    @task
    def call_body(index: int) -> None:
        _task_bodies[index]()


def enqueue_task(body: Callable[[], Any]) -> Any:
    _task_bodies.append(body)
    return retrieve(call_body.enqueue(len(_task_bodies) - 1).id)


def claim(count: int) -> list[Run]:
    return claim_ready(count)


@pytest.fixture
def house(request: pytest.FixtureRequest, settings: Any) -> Iterator[House]:
    settings.TASKS = TASKS
    house = House(getattr(request, "param", 1))
    yield house
    house.close()


slots = pytest.mark.parametrize("house", [2], indirect=True, ids=["2 slots"])


@slots
def test_a_run_occupies_a_worker_slot_from_its_submission_until_it_ends(house):
    gate = Gate()
    flow = declare(gate)
    flow.enqueue_many([((), {})] * 2)
    assert house.pool.free_slots == 2
    for run in claim(2):
        house.pool.submit(run)
    assert house.pool.free_slots == 0
    assert house.pool.active.in_queue("default") == 2
    gate.await_entries(2)
    gate.opened.set()
    house.await_idle()
    assert house.pool.active.in_queue("default") == 0
    assert house.pool.active.totals == {"claimed": 2, "succeeded": 2}


def cancel_itself() -> None:
    step(name="test.pool.cancel")(lambda: len(control.cancel([workflow_id()])))()


def snooze() -> None:
    raise Snooze(60)


def leave(code: object = 0) -> None:
    raise SystemExit(code)


def interrupt() -> None:
    raise KeyboardInterrupt


class Own(BaseException):
    pass


def own() -> None:
    raise Own


def test_the_slot_totals_count_succeeded_failed_deferred_suspended_and_superseded_runs(house):
    house.run(lambda: None, lambda: 1 / 0, snooze, lambda: sleep(60), cancel_itself)
    labels = ["succeeded", "failed", "deferred", "suspended", "superseded"]
    assert house.pool.active.totals == {"claimed": 5, **dict.fromkeys(labels, 1)}


@pytest.mark.parametrize("body", [snooze, leave, interrupt, own, lambda: 1 / 0, lambda: object()])
def test_a_slot_is_freed_for_the_next_run_however_its_workflow_ends(house, body):
    _, second = house.run(body, lambda: "fine")
    assert second == Status.SUCCESS
    assert house.pool.active.in_queue("default") == 0
    assert house.pool.free_slots == 1
    assert len([thread for thread in threading.enumerate() if thread.name.startswith("durable-slot")]) == 1


def test_the_poller_is_notified_when_a_workflow_ends_and_when_its_outcome_is_written(house):
    told = []
    house.pool.on_slot_free = lambda: told.append(house.pool.free_slots)
    house.run(lambda: None, leave)
    house.close()
    assert told == [1] * 4


def test_consecutive_runs_start_only_one_thread():
    house = House(4)
    try:
        before = set(threading.enumerate())
        for _ in range(6):
            house.run(lambda: None)
            until(lambda: house.pool._threads._sleeping)  # A run that arrives sooner starts another thread.
        assert len(set(threading.enumerate()) - before) == 1
    finally:
        house.close()


# What a body may leave behind: (what it does, what the next one sees, what it has to see)


def ask(question: str) -> Any:
    with connection.cursor() as cursor:
        cursor.execute(question)
        return cursor.fetchone()[0]


def order(*statements: str) -> Callable[[], None]:
    def body() -> None:
        with connection.cursor() as cursor:
            for statement in statements:
                cursor.execute(statement)

    return body


def open_atomic() -> None:
    transaction.atomic().__enter__()
    Ledger.objects.create(run_id="left open", step="x")


def break_atomic() -> None:
    transaction.atomic().__enter__()
    order("SELECT 1 / 0")()


def turn_off_autocommit() -> None:
    transaction.set_autocommit(False)
    Ledger.objects.create(run_id="left open", step="x")


def begin_raw() -> None:
    connection.ensure_connection()
    connection.connection.execute("BEGIN")
    connection.connection.execute(
        "INSERT INTO testapp_ledger (run_id, step, amount) VALUES ('left open', 'x', 1)"
    )


def close_connection() -> None:
    connection.ensure_connection()
    connection.close()


def close_below_django() -> None:
    connection.ensure_connection()
    connection.connection.close()


def change_isolation() -> None:
    connection.ensure_connection()
    connection.connection.isolation_level = IsolationLevel.SERIALIZABLE


def change_place() -> None:
    translation.activate("de")
    timezone.activate("Asia/Kolkata")
    somewhere.set("else")


def place() -> tuple[str, str, str]:
    return translation.get_language(), timezone.get_current_timezone_name(), somewhere.get()


LEAVINGS = {
    "an open atomic block": (open_atomic, lambda: connection.in_atomic_block, False),
    "a broken atomic block": (break_atomic, lambda: ask("SELECT 1"), 1),
    "autocommit off": (turn_off_autocommit, transaction.get_autocommit, True),
    "a transaction of its own": (begin_raw, lambda: Ledger.objects.count(), 0),
    "no connection": (close_connection, lambda: ask("SELECT 1"), 1),
    "a connection closed below Django": (close_below_django, lambda: ask("SELECT 1"), 1),
    "another search path": (order("SET search_path TO pg_catalog"), Ledger.objects.count, 0),
    "a search path set by function": (
        order("SELECT set_config('search_path', 'pg_catalog', false)"),
        Ledger.objects.count,
        0,
    ),
    "another role": (order("SET ROLE pg_monitor"), lambda: ask("SELECT current_user = session_user"), True),
    "a lock of its session": (
        order("SELECT pg_advisory_lock(7)"),
        lambda: ask("SELECT count(*) FROM pg_locks WHERE locktype = 'advisory'"),
        0,
    ),
    "a temporary table": (
        order("CREATE TEMP TABLE left_over (x int)"),
        lambda: ask("SELECT to_regclass('left_over')::text"),
        None,
    ),
    "another isolation": (change_isolation, lambda: ask("SHOW transaction_isolation"), "read committed"),
    "another language, time zone and context": (change_place, place, ("en-us", "UTC", "nowhere")),
}


@pytest.mark.parametrize("what", LEAVINGS)
def test_state_left_by_a_run_does_not_leak_into_the_next_run(house, what):
    leaves, looks, wanted = LEAVINGS[what]
    seen = []
    statuses = house.run_tasks(leaves, lambda: seen.append(looks()), lambda: seen.append(looks()))
    assert statuses[1:] == [Status.SUCCESS] * 2
    assert seen == [wanted] * 2
    assert not Ledger.objects.exists()


def test_an_unmodified_connection_is_reused_by_later_runs(house, settings):
    """Only so far as CONN_MAX_AGE keeps it."""
    seen = []
    settings_dict = connection.settings_dict
    before, settings_dict["CONN_MAX_AGE"] = settings_dict["CONN_MAX_AGE"], None
    try:
        house.run_tasks(*[lambda: seen.append(ask("SELECT pg_backend_pid()"))] * 3)
    finally:
        settings_dict["CONN_MAX_AGE"] = before
    assert len(set(seen)) == 1


def beside() -> None:
    with closing(connections.create_connection("default")) as own, own.cursor() as cursor:
        cursor.execute("SELECT set_config('durable.test', '1', false)")


def send_prepared_and_plain_settings() -> None:
    fetch("select_is_read_only", {}, "default")
    fetch("select_is_read_only", {}, "default")
    fetch("set_statement_timeout", {"statement": "1000", "idle": None}, "default")


@pytest.mark.parametrize(
    "body",
    [beside, lambda: fetch("select_is_read_only", {}, "default"), send_prepared_and_plain_settings],
    ids=["one beside", "own statements", "prepared statements"],
)
def test_a_connection_is_kept_after_queries_that_do_not_change_its_session(house, body):
    seen: list[int] = []
    look = lambda: seen.append(ask("SELECT pg_backend_pid()"))  # noqa: E731
    house.run_tasks(look, body, look)
    assert len(set(seen)) == 1


def test_without_conn_max_age_a_slot_keeps_its_connection_until_it_is_idle(house, monkeypatch):
    seen: list[int] = []

    def body() -> None:
        seen.append(ask("SELECT pg_backend_pid()"))

    monkeypatch.setattr(pool_threads, "IDLE_CHECK_INTERVAL", 0.01)
    house.run_tasks(body)
    time.sleep(0.1)
    house.run_tasks(body)
    assert len(set(seen)) == 1
    monkeypatch.setattr("django_durable.database.reuse.MAX_IDLE", 0)
    alive = f"SELECT count(*) FROM pg_stat_activity WHERE pid = {seen[0]}"
    until = time.monotonic() + LONGEST
    while ask(alive):
        assert time.monotonic() < until


@slots
def test_only_one_idle_slot_keeps_its_connection_and_later_runs_reuse_it(house, monkeypatch):
    monkeypatch.setattr(pool_threads, "IDLE_CHECK_INTERVAL", 0.01)
    monkeypatch.setattr("django_durable.database.reuse.MAX_IDLE", 10 * LONGEST)
    both, seen = threading.Barrier(2, timeout=LONGEST), []
    look = lambda: seen.append(ask("SELECT pg_backend_pid()"))  # noqa: E731
    for _ in range(2):
        enqueue_task(lambda: [look(), both.wait()])
    assert all(house.pool.submit(run) for run in claim(2))
    house.await_idle()
    alive = f"SELECT count(*) FROM pg_stat_activity WHERE pid IN ({seen[0]}, {seen[1]})"
    until(lambda: ask(alive) == 1)
    for _ in range(3):
        house.run_tasks(look)
        until(lambda: len(house.pool._threads._sleeping) == 2)
    assert len(set(seen)) == 2

    with requesting_connection():
        until(lambda: ask(alive) == 0)


def test_a_kept_connection_that_the_server_closed_does_not_fail_the_next_run(house):
    cut = "SELECT count(pg_terminate_backend(pid, 30000)) FROM pg_stat_activity"
    for _ in range(3):
        assert house.run_tasks(lambda: ask("SELECT 1")) == [Status.SUCCESS]
        ask(f"{cut} WHERE pid <> pg_backend_pid() AND datname = current_database()")


@pytest.mark.filterwarnings("ignore:.*fork.*:DeprecationWarning")
def test_a_workflow_that_calls_os_fork_records_only_the_parents_result(house):
    def fork() -> bool:
        return os.fork() != 0

    statuses = house.run(fork, lambda: None)
    assert statuses == [Status.SUCCESS] * 2
    assert WorkflowStatus.objects.order_by("seq")[0].output == "true"
    _, status = os.wait()
    assert os.waitstatus_to_exitcode(status) == 0


def test_closing_the_slot_pool_returns_its_unstarted_runs_and_rejects_new_ones(house):
    gate = Gate()
    flow = declare(gate)
    flow.enqueue_many([((), {})] * 3)
    first, second, third = claim(3)
    house.pool.submit(first)
    gate.await_entries(1)
    house.pool.submit(second)
    assert house.pool.close() == [second]
    assert house.pool.submit(third) is False
    assert house.pool.owned == [first]
    gate.opened.set()
    house.await_idle()
    assert house.pool.active.totals == {"claimed": 2, "released": 1, "succeeded": 1}


def test_a_single_claim_cannot_fill_all_free_async_slots(house):
    @workflow(name="test.pool.async")
    async def flow(): ...

    flow.enqueue()
    house.pool.start(claim(1))
    house.await_idle()
    assert house.pool.sync_slots < house.pool.capacity("default") < house.pool.free_async_slots


def test_outcomes_that_cannot_be_written_hold_back_further_claims():
    """Else a worker would claim without end while the database takes nothing."""
    writer = StandaloneWriter("default")
    pool = Slots(2, writer, "default")
    freed = threading.Semaphore(0)
    pool.on_slot_free = freed.release
    told = []
    echo.enqueue_many([((number,), {}) for number in range(4)])
    for run in claim(4):
        pool.submit(run)
    for _ in range(4):
        assert freed.acquire(timeout=LONGEST)
    assert pool.free_slots == 0
    pool.on_slot_free = lambda: told.append(pool.free_slots)
    writer.finish()
    assert told == [1, 2, 2, 2]
    pool.close()
    assert pool.join(time.monotonic() + LONGEST)


class TestThreadExhaustion:
    @pytest.fixture
    def house(self, monkeypatch):
        """The system starts no thread from the second one on."""
        house = House(2)
        start, started = threading.Thread.start, []

        def refuse(thread: threading.Thread) -> None:
            if thread.name.startswith("durable-slot") and started:
                raise RuntimeError("can't start new thread")
            started.append(thread)
            start(thread)

        monkeypatch.setattr(threading.Thread, "start", refuse)
        yield house, started
        monkeypatch.undo()
        house.close()

    def test_runs_share_the_threads_that_could_be_started(self, house):
        house, _ = house
        echo.enqueue_many([((number,), {}) for number in range(4)])
        assert all(house.pool.submit(run) for run in claim(4))
        house.await_idle()
        assert house.pool.active.totals["succeeded"] == 4

    def test_submit_returns_false_and_frees_the_slot_if_no_thread_can_be_started(self, house):
        house, started = house
        started.append(None)
        echo.enqueue()
        (run,) = claim(1)
        assert house.pool.submit(run) is False
        assert house.pool.is_idle
        assert house.pool.free_slots == 2
