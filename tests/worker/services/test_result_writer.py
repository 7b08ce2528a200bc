"""The writer commits many runs' results together, and checks each run's claim separately."""

import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import connection

from django_durable import Status
from django_durable.core.retry import Backoff
from django_durable.core.run import Completed, Deferred, NoLongerOwned, Run
from django_durable.database.statements import CHARACTERS_PER_STATEMENT
from django_durable.exceptions import Superseded
from django_durable.models import StepOutput, WorkflowStatus
from django_durable.payloads.serializer import decode_error
from django_durable.runs.writes import Ending
from django_durable.worker.services.base import ServiceThread
from django_durable.worker.services.writer import ResultWriter
from tests.factories import ExecutorFactory
from tests.support.faults import ENDS, fault
from tests.support.worker_jobs import submit
from tests.support.writers import StandaloneWriter
from tests.worker.results import checkpoint, claimed, desk, statuses, write

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]
__all__ = ["desk"]
LONGEST = 30


@pytest.fixture
def service_thread() -> Iterator[ResultWriter]:
    writer = StandaloneWriter("default")
    service_thread = ServiceThread("writer", writer, using="default")
    writer.wake = lambda: service_thread.wake(writer)
    service_thread.start()
    yield writer
    assert service_thread.stop(LONGEST)


def steps() -> list[tuple[str, int, str]]:
    return list(
        StepOutput.objects.order_by("workflow_id", "step").values_list("workflow_id", "step", "output")
    )


def cut() -> None:
    """End every other connection to the database from the server's side."""
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
            " WHERE datname = current_database() AND pid <> pg_backend_pid()"
        )


def test_all_waiting_checkpoints_are_written_in_one_statement(desk, django_assert_num_queries):
    runs = claimed(20)
    waiting = [desk.checkpoint(run) for run in runs]
    with django_assert_num_queries(1):
        desk.writer.tick()
    for future in waiting:
        future.result(LONGEST)
    assert len(steps()) == 20


def test_large_values_are_split_over_several_statements(desk, django_assert_num_queries):
    """A server hangs up on a statement that is too long, which looks like an outage, time and again."""
    half = '"' + "x" * (CHARACTERS_PER_STATEMENT // 2) + '"'
    first, second, third = claimed(3)
    submit(desk.writer, checkpoint(first, output=half))
    desk.writer.end(Ending(second.fence, Completed(half)), lambda held: None)
    submit(desk.writer, checkpoint(third))
    with django_assert_num_queries(2):
        desk.writer.tick()
    assert (len(steps()), statuses()[second.id]) == (2, Status.SUCCESS)


def test_all_waiting_outcomes_are_written_in_one_statement(desk, django_assert_num_queries):
    for run in claimed(20):
        desk.end(run)
    with django_assert_num_queries(1):
        desk.writer.tick()
    assert set(statuses().values()) == {Status.SUCCESS}
    assert {held for _, held in desk.told} == {True}


def test_a_busy_result_writer_saves_step_results_before_run_outcomes(desk, monkeypatch):
    monkeypatch.setattr("django_durable.worker.services.writer.OUTCOME_INTERVAL", LONGEST)
    stepping, ended = claimed(2)
    desk.writer.write()
    desk.end(ended)
    receipt = submit(desk.writer, checkpoint(stepping))
    desk.writer.write(is_busy=True)
    assert (receipt.is_done, desk.told, desk.writer.backlog) == (True, [], 1)
    assert 0 < desk.writer.due_in <= LONGEST
    desk.writer.write(is_busy=True)  # No body is waiting now.
    assert desk.told == [(ended.id, True)]


def test_a_checkpoint_call_returns_only_after_its_row_is_committed(desk):
    (run,) = claimed(1)
    waiting = desk.checkpoint(run)
    assert not waiting.done()
    desk.writer.tick()
    waiting.result(LONGEST)
    assert steps() == [(run.id, 1, '"x"')]


def test_an_outcome_is_never_written_before_the_checkpoints_of_its_run(desk):
    """A thread of a body that still waits when the body has returned."""
    (run,) = claimed(1)
    waiting = desk.checkpoint(run)
    desk.end(run)
    desk.writer.tick()
    waiting.result(LONGEST)
    assert statuses() == {run.id: Status.SUCCESS}


def test_each_checkpoint_in_a_batch_is_checked_against_its_own_claim_token(desk):
    mine, lost = claimed(2)
    WorkflowStatus.objects.filter(pk=lost.id).update(claim_token=ExecutorFactory.create().id)
    waiting = {run.id: desk.checkpoint(run) for run in (mine, lost)}
    desk.writer.tick()
    waiting[mine.id].result(LONGEST)
    with pytest.raises(Superseded) as refused:
        waiting[lost.id].result(LONGEST)
    assert refused.value.fence == lost.fence
    assert [row[0] for row in steps()] == [mine.id]


def test_a_write_from_a_stale_execution_is_rejected_even_if_batched_with_a_valid_write(desk):
    (former,) = claimed(1)
    present = former._replace(token=ExecutorFactory.create().id)
    WorkflowStatus.objects.update(claim_token=present.token)
    lost, held = desk.checkpoint(former, output='"old"'), desk.checkpoint(present, output='"new"')
    while desk.writer.backlog:
        desk.writer.tick()
    held.result(LONGEST)
    assert isinstance(lost.exception(LONGEST), Superseded)
    assert steps() == [(former.id, 1, '"new"')]
    desk.end(former, Completed('"old"'))
    desk.end(present, Completed('"new"'))
    while desk.writer.backlog:
        desk.writer.tick()
    assert [held for _, held in desk.told] == [False, True]
    assert WorkflowStatus.objects.get().output == '"new"'


def test_the_outcome_of_a_superseded_execution_is_rejected_immediately(desk):
    (run,) = claimed(1)
    desk.end(run, NoLongerOwned())
    assert desk.told == [(run.id, False)]
    desk.writer.tick()
    assert statuses() == {run.id: Status.PENDING}


def test_a_checkpoint_that_cannot_be_stored_fails_only_its_own_caller(desk):
    good, bad = claimed(2)
    waiting = desk.checkpoint(good), desk.checkpoint(bad, output="a\x00b")
    desk.writer.tick()
    waiting[0].result(LONGEST)
    assert waiting[1].exception(LONGEST) is not None
    assert [row[0] for row in steps()] == [good.id]


def test_a_run_whose_result_cannot_be_stored_fails_with_an_error_that_gives_the_reason(desk):
    good, bad = claimed(2)
    desk.end(good)
    desk.end(bad, Completed("a\x00b"))
    desk.writer.tick()
    assert statuses() == {good.id: Status.SUCCESS, bad.id: Status.ERROR}
    error = WorkflowStatus.objects.get(pk=bad.id).error
    assert error is not None
    assert "NUL" in str(decode_error(error))


@pytest.mark.parametrize("sqlstate", ["P0001", "22001", "23502", "42501"])
def test_a_refused_outcome_is_kept_until_the_database_accepts_it(desk, sqlstate):
    odd, other = claimed(2)
    desk.end(odd)
    desk.end(other)
    with fault(sqlstate, times=1_000, condition=f"{ENDS} AND NEW.id = '{odd.id}'"):
        desk.writer.tick()
    assert statuses() == {odd.id: Status.PENDING, other.id: Status.SUCCESS}
    assert list(desk.writer.refused) == [odd.fence]
    while desk.writer.backlog:
        desk.writer.tick()
    assert (statuses()[odd.id], desk.writer.refused) == (Status.SUCCESS, {})


def test_a_refused_outcome_gets_a_last_attempt_at_shutdown(desk, monkeypatch):
    monkeypatch.setattr("django_durable.worker.services.writer.LOCK_BACKOFF", Backoff(60, 60))
    (run,) = claimed(1)
    desk.end(run)
    with fault("42501", times=1_000, condition=ENDS):
        desk.writer.tick()
    desk.writer.give_up_at(0)
    desk.writer.finish()
    assert statuses() == {run.id: Status.SUCCESS}


@pytest.mark.parametrize("sqlstate", ["40001", "40P01"])
def test_a_write_conflict_is_retried_immediately(desk, sqlstate):
    (run,) = claimed(1)
    desk.end(run)
    with fault(sqlstate, times=2, condition=ENDS):
        desk.writer.tick()
    assert statuses() == {run.id: Status.SUCCESS}


@pytest.mark.parametrize("sqlstate", ["57P01", "53300", "53100", "25006", "58030", "55P03"])
def test_the_writer_waits_out_a_database_that_temporarily_rejects_writes(service_thread, sqlstate):
    runs = claimed(3)
    ended = threading.Event()
    with fault(sqlstate, times=4, condition=ENDS):
        for run in runs[:2]:
            service_thread.end(Ending(run.fence, Completed("1")), lambda held: None)
        service_thread.end(Ending(runs[2].fence, Completed("1")), lambda held: ended.set())
        assert ended.wait(LONGEST)
    assert set(statuses().values()) == {Status.SUCCESS}


def test_pending_checkpoints_are_written_after_reconnecting(service_thread):
    runs = claimed(40)
    with ThreadPoolExecutor(40) as slots:

        def work(run: Run) -> None:
            for step in range(1, 6):
                write(service_thread, checkpoint(run, step))

        futures = [slots.submit(work, run) for run in runs]
        for _ in range(5):
            cut()
        for future in futures:
            future.result(LONGEST)
    assert StepOutput.objects.count() == 200


def test_a_stopping_writer_first_writes_its_waiting_outcomes():
    writer = StandaloneWriter("default")
    service_thread = ServiceThread("writer", writer, using="default")
    told = []
    for run in claimed(5):
        writer.end(Ending(run.fence, Completed("1")), told.append)
    service_thread.start()
    assert service_thread.stop(LONGEST)
    assert told == [True] * 5


def test_the_result_writer_rejects_writes_after_it_has_shut_down(desk):
    (run,) = claimed(1)
    desk.writer.finish()
    with pytest.raises(Superseded):
        submit(desk.writer, checkpoint(run)).wait()
    desk.end(run)
    assert desk.told == [(run.id, False)]


def test_one_batch_of_writes_can_defer_one_run_and_complete_another(desk):
    later, done = claimed(2)
    desk.end(later, Deferred(60.0, failures=1))
    desk.end(done)
    desk.writer.tick()
    assert statuses() == {later.id: Status.DELAYED, done.id: Status.SUCCESS}


def test_a_callback_that_raises_does_not_affect_other_outcomes(desk):
    first, second = claimed(2)

    def complain(held: bool) -> None:
        raise RuntimeError("not today")

    desk.writer.end(Ending(first.fence, Completed("1")), complain)
    desk.end(second)
    desk.writer.tick()
    assert desk.told == [(second.id, True)]
    assert desk.writer.backlog == 0
