"""Children, messages, events and waits stay correct when a worker writes them in one batch."""

import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from functools import partial
from typing import Any

import pytest
from django.db import OperationalError, connections, transaction

from django_durable import (
    Status,
    continue_as_new,
    control,
    gather,
    get_event,
    recv,
    send,
    set_event,
    step,
    workflow,
    write_stream,
)
from django_durable.core.run import Completed, Outcome, Run
from django_durable.database import statements
from django_durable.models import Event, Message, StepOutput, StreamEntry, WorkflowStatus
from django_durable.signals import transition
from django_durable.worker.services.loop import WorkerLoop
from django_durable.workflows.execution import Execution
from django_durable.workflows.runner import Runner
from django_durable.workflows.state.host import Host
from tests.support.race import GLANCE, LONGEST
from tests.support.row_locks import lock
from tests.support.still_poller import Watch
from tests.support.waiting import until
from tests.support.worker_jobs import execute_claimed
from tests.support.writers import StandaloneWriter
from tests.system.races.executions import claim, running, status
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


class Bench:
    """Executes each run on a thread. The writer sends a batch only when the test says so."""

    def __init__(self) -> None:
        self.writer = StandaloneWriter("default")
        self.written: dict[str, bool] = {}  # whether each execution still owned its run at the end
        self.executions: list[Execution] = []
        self.threads = ThreadPoolExecutor(8)
        self.runner = Runner(Host(self.writer))

    def claim(self, body: Callable[..., Any], run_id: str = "w") -> Run:
        workflow(name=f"test.batches.{run_id}")(body).using(id=run_id).enqueue()
        (run,) = claim()
        return run

    def start(self, body: Callable[..., Any], run_id: str = "w", *, writes: int = 1) -> Future[Outcome]:
        """Start a run, and return once it has submitted this number of writes."""
        return self.execute(self.claim(body, run_id), writes=writes)

    def execute(self, run: Run, *, writes: int = 1) -> Future[Outcome]:
        backlog = self.writer.backlog + writes

        def on_written(_: Execution, was_owned: bool) -> None:
            self.written[run.id] = was_owned

        self.executions.append(Execution(run, on_written))
        future = self.threads.submit(self._execute, self.executions[-1])
        until(lambda: self.writer.backlog >= backlog, interval=GLANCE)
        return future

    def _execute(self, execution: Execution) -> Outcome:
        try:
            return self.runner.execute(execution)
        finally:
            connections.close_all()

    def write_until_ended(self, *run_ids: str) -> None:
        def have_ended() -> bool:
            if self.written.keys() >= set(run_ids):
                return True
            self.writer.tick()
            return False

        until(have_ended, interval=GLANCE)

    def write_and_lose_response(self) -> None:
        def send_batch(batch: Any) -> Any:
            statements.fetch_all(batch, "default")
            raise OperationalError("server closed the connection unexpectedly")

        with pytest.raises(OperationalError):
            self.writer.write(send_batch)


@pytest.fixture
def bench(race, settings) -> Iterator[Bench]:
    settings.DURABLE = {"NOTIFY": False}
    bench = Bench()
    yield bench
    race.close()
    race.sides.clear()
    for execution in bench.executions:
        execution.stop()
    bench.writer.finish()
    bench.threads.shutdown()


@pytest.fixture
def listen() -> Iterator[Callable[[Any], None]]:
    yield lambda receiver: transition.connect(receiver, WorkflowStatus, weak=False, dispatch_uid=__name__)
    transition.disconnect(sender=WorkflowStatus, dispatch_uid=__name__)


def list_children() -> list[str]:
    return list(WorkflowStatus.objects.filter(parent="w").order_by("seq").values_list("id", flat=True))


def list_steps(run_id: str = "w") -> list[int]:
    return list(StepOutput.objects.filter(workflow_id=run_id).order_by("step").values_list("step", flat=True))


def take_ids(*ids: str) -> None:
    for run_id in ids:
        echo.using(id=run_id, delay=3600).enqueue()


def continue_run(run_id: str = "w") -> Outcome:
    """Execute a run that must be ready to be claimed."""
    (run,) = (run for run in claim() if run.id == run_id)
    return execute_claimed(run)


def test_children_enqueued_in_a_loop_are_written_in_one_query(bench, django_assert_num_queries):
    bench.start(lambda: [echo.enqueue(number).id for number in range(20)], writes=20)
    with django_assert_num_queries(1):
        bench.writer.tick()
    assert list_children() == [f"w-{number}" for number in range(1, 21)]
    bench.write_until_ended("w")
    assert control.handle("w").result() == list_children()


@pytest.mark.parametrize("taken", [["w-1"], ["w-2"], ["w-3"], ["w-1", "w-3"]], ids=" ".join)
def test_a_child_id_collision_replays_the_workflow_and_starts_no_child_twice(bench, taken):
    def body() -> list[str]:
        ids = ["first"]
        for _ in range(3):
            ids.append(echo.enqueue(ids[-1]).id)
        return ids[1:]

    take_ids(*taken)
    bench.start(body, writes=3)
    bench.write_until_ended("w")
    expected = [f"{run_id}.2" if run_id in taken else run_id for run_id in ("w-1", "w-2", "w-3")]
    assert control.handle("w").result() == list_children() == expected
    for run in claim():
        execute_claimed(run)
    assert [control.handle(child).result() for child in expected] == ["first", *expected[:2]]


def test_the_previous_step_is_not_repeated_if_the_id_of_a_new_child_run_is_already_taken(bench):
    calls = []

    @step
    def charge() -> int:
        calls.append(None)
        return len(calls)

    take_ids("w-2")
    bench.start(lambda: [charge(), echo.enqueue().id], writes=2)
    bench.write_until_ended("w")
    assert (control.handle("w").result(), len(calls)) == ([1, "w-2.2"], 1)


def test_a_child_id_collision_does_not_prevent_continue_as_new(bench):
    calls = []

    def body() -> None:
        calls.append(None)
        if len(calls) < 5:
            echo.enqueue()
            continue_as_new()

    take_ids("w-1")
    bench.start(body)
    bench.write_until_ended("w")
    assert (len(calls), list_children(), status()) == (2, ["w-1.2"], Status.WAITING)


def test_a_query_in_a_lenient_workflow_sees_the_child_that_it_has_just_started(bench):
    is_querying = threading.Event()

    def body() -> str:
        child = echo.enqueue()
        is_querying.set()
        return child.record.parent_id

    bench.execute(bench.claim(body)._replace(rules=11))
    assert is_querying.wait(LONGEST)
    time.sleep(0.05)  # If the query didn't wait for the child, it would now have failed.
    bench.write_until_ended("w")
    assert control.handle("w").result() == "w"


def test_recv_checks_for_a_message_and_suspends_the_run_in_one_query(bench, django_assert_num_queries):
    future = bench.start(lambda: recv(), writes=2)
    with django_assert_num_queries(1):
        bench.writer.tick()
    future.result(LONGEST)
    assert (status(), bench.written, bench.writer.backlog) == (Status.WAITING, {"w": True}, 0)
    send("w", "hello")
    assert continue_run() == Completed('"hello"')


def test_starting_a_child_and_suspending_for_its_result_is_one_round_trip(bench, django_assert_num_queries):
    future = bench.start(lambda: echo("hello"), writes=3)
    with django_assert_num_queries(1):
        bench.writer.tick()
    future.result(LONGEST)
    assert (status(), bench.written, bench.writer.backlog) == (Status.WAITING, {"w": True}, 0)
    continue_run("w-1")
    assert continue_run() == Completed('"hello"')


@pytest.mark.parametrize("order", [("w", "sender"), ("sender", "w")], ids=" ".join)
def test_a_message_is_received_even_if_its_recipient_is_suspended_in_the_same_batch(bench, order):
    runs = {"w": bench.claim(lambda: recv()), "sender": bench.claim(lambda: send("w", "hello"), "sender")}
    for run_id in order:
        bench.execute(runs[run_id], writes=2 if run_id == "w" else 1)
    bench.write_until_ended("w", "sender")
    assert control.handle("w").result(timeout=0) == "hello"


@pytest.fixture
def long_patience(monkeypatch):
    for name in ("SUSPENSION_COST", "MAX_REPLY_TIME"):
        monkeypatch.setattr(f"django_durable.workflows.calls.suspension.{name}", LONGEST)


def test_a_parent_suspends_until_its_child_has_ended(bench):
    bench.start(lambda: echo(7))
    bench.write_until_ended("w")
    assert status() == Status.WAITING
    continue_run("w-1")
    assert continue_run() == Completed("7")


def test_a_run_that_waits_for_a_quick_reply_receives_it_without_suspending(bench, long_patience):
    server = bench.claim(lambda: send("w", recv() + 1), "server")
    bench.start(lambda: send("server", 1) and recv())
    bench.writer.tick()
    until(lambda: bench.writer.backlog, interval=GLANCE)
    bench.writer.tick()
    bench.execute(server)
    bench.write_until_ended("w", "server")
    assert control.handle("w").result_now == 2


def test_recv_after_send_suspends_the_run_if_no_reply_has_come_and_resumes_when_one_does(bench):
    running("server")
    bench.start(lambda: send("server", 1) and recv())
    bench.write_until_ended("w")
    assert status() == Status.WAITING
    send("w", 2)
    assert continue_run() == Completed("2")


def test_a_message_to_a_locked_run_is_delivered_later_without_blocking_other_runs(race, bench):
    execute_claimed(bench.claim(lambda: recv()))
    with race.holding(lock, "w"):
        bench.start(lambda: send("w", "hello"), "sender")
        bench.start(lambda: set_event("stage", 1), "other")
        bench.write_until_ended("other")
        assert (list_steps("sender"), Message.objects.count()) == ([], 0)
    bench.write_until_ended("sender")
    assert continue_run() == Completed('"hello"')


@pytest.mark.parametrize(
    "wait", [lambda run: run.result(), lambda run: get_event(run, "stage")], ids=["result", "event"]
)
def test_a_run_can_wait_for_a_locked_run_without_blocking_other_runs(race, bench, wait):
    awaited = bench.claim(lambda: set_event("stage", 1) or 1, "awaited")
    handle = control.handle("awaited")
    with race.holding(lock, "awaited"):
        bench.start(lambda: wait(handle), writes=2)
        bench.start(lambda: set_event("stage", 1), "other")
        bench.write_until_ended("other")
        assert status() == Status.PENDING
    bench.write_until_ended("w")
    assert status() == Status.WAITING
    bench.execute(awaited)
    bench.write_until_ended("awaited")
    assert continue_run() == Completed("1")


def test_a_run_is_not_suspended_while_a_message_to_it_is_uncommitted(race, bench):
    run = bench.claim(lambda: recv())
    with race.holding(send, "w", "hello"):
        bench.execute(run, writes=2)
        bench.start(lambda: set_event("stage", 1), "other")
        bench.write_until_ended("other")
        assert status() == Status.PENDING
    bench.write_until_ended("w")
    assert control.handle("w").result(timeout=0) == "hello"


@pytest.mark.parametrize("commits", [True, False])
def test_sending_a_duplicate_of_an_uncommitted_message_does_not_block_other_runs(race, bench, commits):
    running("receiver")
    with race.holding(send, "receiver", "view", idempotency_key="once", commits=commits):
        bench.start(lambda: send("receiver", "body", idempotency_key="once"))
        bench.start(lambda: set_event("stage", 1), "other")
        race.side().do(bench.write_until_ended, "other")
        assert list_steps() == []
    bench.write_until_ended("w")
    assert Message.objects.get().payload == ('"view"' if commits else '"body"')


@pytest.mark.parametrize(
    ("call", "effects"),
    [
        (lambda: echo.enqueue().id, lambda: WorkflowStatus.objects.filter(parent="w")),
        (lambda: send("w", "hello"), Message.objects.all),
        (lambda: set_event("stage", 1), Event.objects.all),
        (lambda: write_stream("lines", 1), StreamEntry.objects.all),
    ],
    ids=["enqueue", "send", "set_event", "write_stream"],
)
def test_writes_that_are_resent_after_a_lost_database_response_take_effect_once(bench, call, effects):
    bench.start(lambda: call())
    bench.write_and_lose_response()
    bench.write_until_ended("w")
    assert (status(), list_steps(), effects().count()) == (Status.SUCCESS, [1], 1)


@pytest.mark.parametrize("messages", [["first"], ["first", "second"]], ids=len)
def test_recv_consumes_only_one_message_if_its_query_is_resent_after_a_lost_database_response(
    bench, messages
):
    run = bench.claim(lambda: recv())
    for message in messages:
        send("w", message)
    bench.execute(run, writes=2)
    bench.write_and_lose_response()
    bench.write_until_ended("w")
    assert (status(), control.handle("w").result_now) == (Status.SUCCESS, "first")
    assert Message.objects.exclude(consumed_step=None).count() == 1


def test_a_run_can_be_woken_even_if_the_query_that_suspended_it_was_sent_twice(bench):
    bench.start(lambda: recv(), writes=2)
    bench.write_and_lose_response()
    bench.write_until_ended("w")
    send("w", "hello")
    assert continue_run() == Completed('"hello"')


def test_a_signal_receiver_writes_in_the_same_transaction_as_a_batch_of_run_outcomes(bench, listen):
    for run_id in "abc":
        bench.start(lambda: None, run_id)
    listen(lambda run, **_: Ledger.objects.create(run_id=run.id, step="settled"))
    bench.writer.tick()
    assert bench.written == dict.fromkeys("abc", True)
    writers = [
        xid
        for model in (WorkflowStatus, Ledger)
        for xid in model.objects.extra(select={"xid": "xmin::text"}).values_list("xid", flat=True)
    ]
    assert (len(writers), len(set(writers))) == (6, 1)


def test_an_error_in_a_signal_receivers_on_commit_callback_affects_no_other_run(bench, listen, caplog):
    mailed = []

    def mail(run_id: str) -> None:
        if run_id == "a":
            raise ConnectionError("the mail server is down")
        mailed.append(run_id)

    for run_id in "abc":
        bench.start(lambda: None, run_id)
    listen(lambda run, **_: transaction.on_commit(partial(mail, run.id)))
    bench.write_until_ended(*"abc")
    assert (mailed, bench.written) == (["b", "c"], dict.fromkeys("abc", True))
    assert "the mail server is down" in caplog.text


@pytest.mark.parametrize("waker", ["message", "result", "child"])
def test_a_worker_that_wakes_or_enqueues_a_run_claims_it_without_waiting_for_a_notification(bench, waker):
    wake, wait = {
        "message": (lambda: send("waiter", "hello"), lambda: recv()),
        "result": (lambda: None, lambda: gather("w")),
        "child": (lambda: echo.enqueue().id, lambda: recv()),
    }[waker]
    run = bench.claim(wake)
    execute_claimed(bench.claim(wait, "waiter"))
    worker = Watch(slots=2, interval=1000.0)
    bench.writer = bench.runner.host.writer = worker.pool.writer
    bench.writer.expect_work = worker.poller.expect_work
    job = WorkerLoop(bench.writer, worker.poller, worker.pool)
    assert job.tick() > 900
    bench.execute(run)
    job.tick()
    assert [run.id for run in worker.pool.owned] == ["w-1" if waker == "child" else "waiter"]
