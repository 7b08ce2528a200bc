"""What a retry does with the calls by which a task has read, messaged or controlled other runs."""

from __future__ import annotations

import asyncio
from contextlib import nullcontext, suppress
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import transaction

from django_durable import (
    Status,
    anow,
    apatch,
    asend,
    control,
    get_event,
    keyed,
    now,
    patch,
    read_stream,
    recv,
    retrieve,
    send,
    send_many,
    set_event,
    sleep,
    step,
    uuid4,
    workflow,
    write_stream,
)
from django_durable.exceptions import (
    Fail,
    InsideWorkflow,
    ResultTimeout,
    Snooze,
    UnexpectedStep,
    WorkflowFailed,
    WorkflowNotFound,
)
from django_durable.health.invariants import violations
from django_durable.models import Message, StepOutput
from django_durable.testing import assert_survives, crash_at, drain, fail_step, shift
from tests.tasks.delivery import deliver, done
from tests.testapp.models import Ledger

pytest.importorskip("django_durable.tasks.contract", reason="Django 5.2 without django-tasks")
pytestmark = pytest.mark.django_db


@workflow(name="other_runs.order")
def order():
    return recv("packed")


@step
def note(what):
    done.append(what)


@pytest.fixture(autouse=True)
def _orders(db):
    done.clear()
    for name in "abc":
        order.using(id=name).enqueue()
    drain()


def retry(times=1):
    for _ in range(times):
        shift(3600)
        drain()


def finish(run):
    drain()
    retry(3)
    assert run.status == Status.SUCCEEDED, run.record.error
    assert violations("default") == []
    return run.result()


def end_order(name):
    send(name, None, "packed")
    drain()


def list_recipients():
    return "".join(sorted(Message.objects.filter(topic="paid").values_list("workflow_id", flat=True)))


def list_warnings(caplog):
    return [each.getMessage() for each in caplog.records if each.name == "django_durable.bodies"]


def fail_before(last, attempt):
    if attempt < last:
        raise ConnectionError


ATTEMPTS = [
    (["a", "bc"], "abc"),
    (["ab", "abc"], "abc"),
    (["abc", "c", "cba"], "abc"),
    (["ab", "", "ba"], "ab"),
    (["aab", "baaa"], "aaab"),
]


class TestSends:
    @pytest.mark.parametrize(("attempts", "expected"), ATTEMPTS)
    @pytest.mark.parametrize("how", ["send", "keyed", "asend", "gather", "branches"])
    def test_each_message_is_delivered_once(self, enqueue_task, caplog, how, attempts, expected):
        def body(attempt):
            for index, name in enumerate(attempts[attempt - 1]):
                with keyed(str(index)) if how == "keyed" else nullcontext():
                    assert send(name, name, "paid")
            fail_before(len(attempts), attempt)

        async def relay(name):
            await anow()
            assert await asend(name, name, "paid")

        async def async_body(attempt):
            names = attempts[attempt - 1]
            if how == "asend":
                for name in names:
                    await relay(name)
            else:
                await asyncio.gather(*[relay(x) if how == "branches" else asend(x, x, "paid") for x in names])
            fail_before(len(attempts), attempt)

        finish(enqueue_task(body if how in ("send", "keyed") else async_body))
        assert list_recipients() == expected
        assert list_warnings(caplog) == []

    def test_send_many_is_matched_for_each_recipient(self, enqueue_task):
        def body(attempt):
            send_many(list(["ab", "bc", "b"][attempt - 1]), 1, "paid")
            if attempt == 3:
                send("a", 1, "paid")
            fail_before(3, attempt)

        finish(enqueue_task(body))
        assert list_recipients() == "abc"

    @pytest.mark.parametrize("differs", ["topic", "idempotency_key"])
    def test_a_message_with_another_topic_or_key_is_a_new_one(self, enqueue_task, differs):
        def body(attempt):
            send("a", 1, **{differs: f"payment {attempt}"})
            fail_before(2, attempt)

        finish(enqueue_task(body))
        assert Message.objects.count() == 2

    @pytest.mark.parametrize("first", ["a", "ba"])
    @pytest.mark.parametrize("key", [None, "payment"])
    def test_another_payload_is_not_sent_and_warns_unless_there_is_a_key(
        self, enqueue_task, caplog, key, first
    ):
        def body(attempt):
            for name in first if attempt == 1 else "a":
                send(name, {"at": attempt}, "paid", idempotency_key=key)
            fail_before(2, attempt)

        run = enqueue_task(body)
        finish(run)
        assert Message.objects.filter(workflow_id="a").count() == 1
        warnings = list_warnings(caplog)
        assert len(warnings) == len(run.record.activity or ()) == (key is None)
        assert all("idempotency_key" in each and __file__ in each for each in warnings)

    def test_a_send_that_failed_is_tried_again_and_its_failure_forgets_no_other(self, enqueue_task):
        def body(attempt):
            for name in ["ab", "d", "dab"][attempt - 1]:
                send(name, name, "paid")
            fail_before(2, attempt)

        run = enqueue_task(body)
        drain()
        retry()
        order.using(id="d").enqueue()
        finish(run)
        assert list_recipients() == "abd"

    def test_a_send_in_the_handler_of_an_error_is_not_repeated(self, enqueue_task):
        def body(attempt):
            try:
                retrieve("d" if attempt < 3 else "b")
            except WorkflowNotFound:
                send("a", "missing", "paid")
                raise

        finish(enqueue_task(body))
        assert list_recipients() == "a"

    def test_a_record_of_an_earlier_release_is_replayed_by_its_position(self, enqueue_task):
        def body(attempt):
            send("a", 1, "paid")
            fail_before(2, attempt)

        run = enqueue_task(body)
        drain()
        assert StepOutput.objects.update(fingerprints=None)
        finish(run)
        assert list_recipients() == "a"

    def test_the_failure_of_a_step_forgets_no_message_of_an_earlier_attempt(self, enqueue_task):
        def body(attempt):
            if attempt > 1:
                note("refund")
            send("a", 1, "paid")
            deliver.enqueue("child")
            fail_before(2, attempt)

        with fail_step(note, ConnectionError):
            finish(enqueue_task(body))
        assert (list_recipients(), sorted(done)) == ("a", ["child", "refund"])

    def test_a_fork_with_the_whole_history_does_not_send_again(self, enqueue_task):
        outages = [False, True, False]

        async def body(attempt):
            if outages.pop():
                raise Fail
            await asend("a", 1, "paid")
            if outages:
                raise ConnectionError

        run = enqueue_task(body)
        drain()
        retry()
        finish(run.fork(from_step=None))
        assert list_recipients() == "a"

    def test_a_rewind_sends_the_messages_of_all_attempts_again(self, enqueue_task):
        names = iter(["a", "b", "ab"])

        def body(attempt):
            for name in next(names):
                send(name, 1, "paid")
            if list_recipients() == "a":
                raise ConnectionError

        run = enqueue_task(body)
        finish(run)
        run.rewind(1)
        finish(run)
        assert list_recipients() == "aabb"


class TestReadsAndCommands:
    @pytest.mark.parametrize("is_async", [False, True])
    def test_a_retry_reads_the_current_status(self, enqueue_task, caplog, is_async):
        def check(status):
            if status != Status.SUCCEEDED:
                raise Snooze(600)

        async def async_body(attempt):
            check(await control.handle("a").astatus())

        run = enqueue_task(async_body if is_async else lambda attempt: check(retrieve("a").status))
        drain()
        retry()
        assert run.status == Status.DELAYED
        end_order("a")
        finish(run)
        assert list_warnings(caplog) == []

    def test_a_retry_finds_a_run_that_was_missing_and_misses_one_that_is_gone(self, enqueue_task):
        def body(attempt):
            found = []
            for name in "ad":
                with suppress(WorkflowNotFound):
                    found.append(retrieve(name).id)
            now()
            fail_before(2, attempt)
            return found

        run = enqueue_task(body)
        drain()
        end_order("a")
        control.delete("a")
        order.using(id="d").enqueue()
        assert finish(run) == ["d"]

    def test_a_repeated_cancel_is_not_refused_even_if_its_reason_differs(self, enqueue_task):
        def body(attempt):
            for name in ["a", "ba"][attempt - 1]:
                retrieve(name).cancel(f"attempt {attempt}")
            fail_before(2, attempt)

        finish(enqueue_task(body))
        assert [retrieve(name).status for name in "abc"] == ["CANCELLED", "CANCELLED", "WAITING"]

    def test_a_run_that_a_command_has_skipped_is_not_done(self, enqueue_task):
        def body(attempt):
            changed = control.cancel([["a", "d"], ["a", "d", "b"], ["b"]][attempt - 1])
            done.append(changed)
            fail_before(3, attempt)

        run = enqueue_task(body)
        drain()
        order.using(id="d").enqueue()
        finish(run)
        assert done == [["a"], ["a", "d", "b"], ["b"]]

    def test_a_run_is_forked_once_although_it_is_among_other_runs(self, enqueue_task):
        def body(attempt):
            done.append(control.fork([["a", "b"], ["b", "c"]][attempt - 1]))
            fail_before(2, attempt)

        finish(enqueue_task(body))
        assert done[1][0] == done[0][1]
        assert sorted(run.forked_from for run in control.list_workflows(is_fork=True)) == ["a", "b", "c"]

    def test_a_value_can_be_set_back_to_that_of_an_earlier_attempt(self, enqueue_task):
        def body(attempt):
            control.set_priority("a", [5, 9, 5][attempt - 1])
            fail_before(3, attempt)

        finish(enqueue_task(body))
        assert retrieve("a").record.priority == 5

    def test_a_task_that_reads_a_run_and_then_writes_is_not_told_to_use_a_step(self, enqueue_task, caplog):
        def body(attempt):
            Ledger.objects.create(step=retrieve("a").status, amount=Ledger.objects.count())
            fail_before(2, attempt)
            with suppress(ResultTimeout):  # The task of a failure handler reads the error in this way.
                retrieve("a").result(timeout=0)
            Ledger.objects.create()

        finish(enqueue_task(body))
        assert list_warnings(caplog) == []


class TestResults:
    @pytest.mark.parametrize(("error", "raised"), [(KeyError, KeyError), (Fail, WorkflowFailed)])
    def test_a_task_can_catch_the_error_of_a_failed_task(self, enqueue_task, error, raised):
        def fail(attempt):
            raise error("unknown email")

        def report(attempt):
            with pytest.raises(raised) as caught:
                failed.result(timeout=0)
            return str(caught.value)

        failed = enqueue_task(fail)
        retry(3)
        assert "unknown email" in finish(enqueue_task(report))

    def test_a_task_can_catch_the_timeout_for_an_unfinished_run(self, enqueue_task):
        def report(attempt):
            try:
                return retrieve("a").result(timeout=0)
            except ResultTimeout:
                return "unfinished"

        run = enqueue_task(report)
        drain()
        assert run.result(timeout=0) == "unfinished"


class TestOtherCalls:
    """A retry that reads another status may make other calls than the attempt before it."""

    def watch(self, enqueue_task, then, *, waiting=lambda: send("b", 1, "paid")):
        def body(attempt):
            if retrieve("a").status != Status.SUCCEEDED:
                waiting()
            value = then()
            fail_before(2, attempt)
            return value

        run = enqueue_task(body)
        drain()
        end_order("a")
        finish(run)
        return run

    def test_recorded_values_stay_the_same(self, enqueue_task):
        self.watch(enqueue_task, lambda: done.append((now(), uuid4(), uuid4())))
        assert done[0] == done[1]
        assert len(set(done[0])) == 3

    def test_a_patch_stays_on(self, enqueue_task):
        self.watch(enqueue_task, lambda: done.append(patch("new")))
        assert done == [True, True]

    def test_a_patch_stays_on_if_the_retry_has_less_to_send(self, enqueue_task):
        def body(attempt):
            if attempt == 1:
                send("a", 1, "paid")
            done.append(patch("new"))
            fail_before(2, attempt)

        finish(enqueue_task(body))
        assert done == [True, True]

    def test_a_patch_stays_off_for_a_task_that_has_sent_the_old_message(self, enqueue_task):
        async def body(attempt):
            is_new = attempt > 1 and await apatch("new")
            await asend("b" if is_new else "a", 1, "paid")
            fail_before(3, attempt)

        finish(enqueue_task(body))
        assert list_recipients() == "a"

    def test_a_stream_keeps_its_value_if_the_call_that_takes_its_number_fails(self, enqueue_task):
        def body(attempt):
            for name in ["a", "bd", "b"][attempt - 1]:
                send(name, 1, "paid")
            write_stream("log", "relayed")
            fail_before(2, attempt)

        run = enqueue_task(body)
        finish(run)
        assert list(read_stream(run, "log")) == ["relayed"]

    def test_a_value_is_written_to_a_stream_once(self, enqueue_task):
        run = self.watch(enqueue_task, lambda: write_stream("log", "checked"))
        assert list(read_stream(run, "log")) == ["checked"]

    def test_an_event_is_not_mistaken_for_that_of_the_other_path(self, enqueue_task):
        def body(attempt):
            set_event("order", retrieve("a").status)
            fail_before(2, attempt)

        run = enqueue_task(body)
        drain()
        end_order("a")
        finish(run)
        assert get_event(run, "order") == Status.SUCCEEDED

    def test_a_workflow_is_enqueued_once(self, enqueue_task):
        self.watch(enqueue_task, lambda: deliver.enqueue("both").id, waiting=lambda: deliver.enqueue("first"))
        assert sorted(done) == ["both", "first"]

    @pytest.mark.parametrize(
        "first", [lambda: None, lambda: recv(timeout=60), deliver], ids=["step", "recv", "child"]
    )
    def test_steps_and_waits_can_take_the_place_of_earlier_calls(self, enqueue_task, first):
        def body(attempt):
            if retrieve("a").status != Status.SUCCEEDED:
                send_many(["b", "c"], 1, "paid")
                now()
                raise ConnectionError
            first()
            note("first")
            sleep(60)
            note("second")

        run = enqueue_task(body)
        drain()
        end_order("a")
        finish(run)
        assert done[-2:] == ["first", "second"]
        assert [each.name for each in run.steps()][-3:] == ["note", "durable.sleep", "note"]


class TestStepsAndWaits:
    @pytest.mark.parametrize("wait", [lambda: recv("go"), lambda: sleep(60)], ids=["recv", "sleep"])
    def test_a_task_that_has_waited_replays_its_calls(self, enqueue_task, wait):
        def body(attempt):
            status = retrieve("a").status
            send("b", 1, "paid")
            control.cancel("c")
            wait()
            return status

        run = enqueue_task(body)
        drain()
        end_order("a")
        send(run, None, "go")
        assert finish(run) == Status.WAITING
        assert list_recipients() == "b"

    @pytest.mark.parametrize("is_async", [False, True])
    @pytest.mark.parametrize("trouble", ["error", "crash"])
    def test_a_task_whose_step_has_left_no_record_replays_its_calls(self, enqueue_task, trouble, is_async):
        @step
        async def act(status):
            done.append(status)
            await control.acancel(["a", "b"])
            if trouble == "error" and len(done) == 1:
                raise ConnectionError

        async def async_body(attempt):
            await act(await control.handle("a").astatus())

        run = enqueue_task(async_body if is_async else lambda attempt: act(retrieve("a").status))
        with crash_at(act, when="after") if trouble == "crash" else nullcontext():
            finish(run)
        assert done == [Status.WAITING] * 2

    def test_a_replay_that_sends_to_another_run_warns(self, enqueue_task, caplog):
        names = iter("ab")
        finish(enqueue_task(lambda attempt: [send(next(names), 1, "paid"), sleep(60)]))
        assert list_recipients() == "a"
        assert ["other arguments" in each for each in list_warnings(caplog)] == [True]

    def test_control_can_read_before_the_first_step_in_every_execution_but_not_after_it(self, enqueue_task):
        def body(attempt):
            control.counts()
            sleep(60)
            with pytest.raises(InsideWorkflow):
                control.counts()

        finish(enqueue_task(body))

    @pytest.mark.parametrize(
        "then", [lambda: note(1), lambda: sleep(60), recv], ids=["step", "sleep", "recv"]
    )
    @pytest.mark.parametrize(
        "write", [lambda: send("a", 1, "paid"), lambda: control.cancel("a")], ids=["send", "cancel"]
    )
    def test_a_step_or_wait_after_an_unrecorded_write_fails_without_a_retry(self, enqueue_task, write, then):
        def body(attempt):
            with transaction.atomic():
                write()
            then()

        run = enqueue_task(body)
        drain()
        assert (run.status, done, run.steps()) == (Status.FAILED, [], [])
        assert "atomic=True" in run.record.error

    def test_a_step_can_follow_an_unrecorded_read_and_precede_an_unrecorded_send(self, enqueue_task):
        def body(attempt):
            with transaction.atomic():
                status = retrieve("a").status
            note(status)
            with transaction.atomic():
                send("a", 1, "paid")

        finish(enqueue_task(body))
        assert (done, list_recipients()) == ([Status.WAITING], "a")


class TestChangedCode:
    def test_a_retry_may_skip_a_step_that_has_a_key_but_a_patch_does_not_move_it(self, enqueue_task):
        @step
        def charge(name, idempotency_key):
            done.append((name, idempotency_key))
            if len(done) <= 2:
                raise TimeoutError

        def skips(attempt):
            if attempt == 1:
                charge("skipped")
            return now().year

        def patched(attempt):
            if attempt > 1 and patch("new"):
                note("check")
            charge("patched")

        runs = [enqueue_task(skips), enqueue_task(patched)]
        for run in runs:
            finish(run)
        assert done[1:] == [done[1]] * 2

    def test_a_woken_task_stops_if_its_enqueues_were_swapped(self, enqueue_task):
        functions = [deliver, order]
        run = enqueue_task(lambda attempt: [[each.enqueue().id for each in functions], sleep(60)])
        drain()
        functions.reverse()
        retry()
        with pytest.raises(UnexpectedStep):
            run.result(timeout=0)


def relay(attempt):
    for payment in Ledger.objects.filter(amount=0).order_by("pk"):
        if (payment.step, attempt) == ("b", 1):
            raise ConnectionError
        send(payment.step, payment.step, "paid")
        payment.amount = 1
        payment.save()


@pytest.fixture
def _payments():
    Ledger.objects.bulk_create(Ledger(step=name, amount=0) for name in "abc")


@pytest.mark.usefixtures("_payments")
class TestRelay:
    @pytest.mark.slow
    @pytest.mark.django_db(transaction=True)
    def test_a_worker_delivers_every_message(self, enqueue_task):
        run = enqueue_task(relay)
        for _ in range(2):
            call_command("run_queues", "--burst", "-v0")
            shift(3600)
        assert (run.status, list_recipients()) == (Status.SUCCEEDED, "abc")

    def test_durable_replay_neither_executes_nor_reports_it(self, enqueue_task):
        run = enqueue_task(lambda attempt: [done.append(attempt), relay(attempt)])
        drain()
        call_command("durable_replay", "--unfinished", stdout=StringIO())
        assert control.replay(run).fits
        assert done == [1]

    def test_it_survives_a_crash_at_its_end(self, enqueue_task):
        assert_survives(
            lambda: enqueue_task(lambda attempt: relay(2)), check=lambda: list_recipients() == "abc"
        )

    def test_it_is_shown_with_the_calls_of_its_last_attempt(self, enqueue_task, admin_client):
        run = enqueue_task(relay)
        finish(run)
        output = StringIO()
        call_command("durable_runs", "show", run.id, stdout=output)
        assert output.getvalue().count("Send message") == len(run.steps()) == 2
        assert admin_client.get(f"/admin/durable/workflowstatus/{run.id}/change/").status_code == 200
