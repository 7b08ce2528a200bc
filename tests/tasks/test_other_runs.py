"""What a retry does with the calls by which a task has read, messaged or controlled other runs."""

import asyncio
from contextlib import nullcontext, suppress
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import transaction

from django_durable import (
    Status,
    anow,
    asend,
    close_stream,
    control,
    now,
    read_stream,
    recv,
    retrieve,
    send,
    send_many,
    set_event,
    workflow,
    workflow_id,
    write_stream,
)
from django_durable.exceptions import (
    Fail,
    ResultTimeout,
    Snooze,
    StreamClosed,
    WorkflowCancelled,
    WorkflowFailed,
    WorkflowNotFound,
)
from django_durable.health.invariants import violations
from django_durable.models import Message
from django_durable.testing import assert_survives, drain, shift
from tests.tasks.delivery import deliver, done
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]


@workflow(name="other_runs.order")
def order():
    return recv("packed")


@pytest.fixture(autouse=True)
def _orders(db):
    done.clear()
    for name in "abc":
        order.using(id=name).enqueue()
    drain()


def retry(times=1):
    for _ in range(times):
        shift(3600)
        drain(replay=False)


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
    @pytest.mark.parametrize("how", ["send", "atomic", "asend", "gather", "branches"])
    def test_each_message_is_delivered_once(self, enqueue_task, how, attempts, expected):
        def body(attempt):
            for name in attempts[attempt - 1]:
                with transaction.atomic() if how == "atomic" else nullcontext():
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

        finish(enqueue_task(body if how in ("send", "atomic") else async_body))
        assert list_recipients() == expected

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

    @pytest.mark.parametrize(("key", "recipients"), [(None, "aa"), ("payment", "a")])
    def test_another_payload_is_sent_unless_it_has_the_same_key(self, enqueue_task, key, recipients):
        def body(attempt):
            send("a", {"at": attempt}, "paid", idempotency_key=key)
            fail_before(2, attempt)

        finish(enqueue_task(body))
        assert list_recipients() == recipients

    def test_a_fork_sends_the_messages_again(self, enqueue_task):
        run = enqueue_task(lambda attempt: send("a", 1, "paid"))
        finish(run)
        finish(run.fork())
        assert list_recipients() == "aa"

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
    def test_a_retry_reads_the_current_status(self, enqueue_task, is_async):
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

    @pytest.mark.parametrize("cascade", [False, True])
    def test_a_task_that_cancels_itself_ends_at_once(self, enqueue_task, cascade):
        def body(attempt):
            deliver.using(delay=600).enqueue("child")
            retrieve(workflow_id()).cancel("obsolete", cascade=cascade)
            done.append("continued")

        run = enqueue_task(body)
        drain()
        retry()
        with pytest.raises(WorkflowCancelled, match="obsolete"):
            run.result()
        assert done == ([] if cascade else ["child"])

    def test_a_value_can_be_set_back_to_that_of_an_earlier_attempt(self, enqueue_task):
        def body(attempt):
            control.set_priority("a", [5, 9, 5][attempt - 1])
            fail_before(3, attempt)

        finish(enqueue_task(body))
        assert retrieve("a").record.priority == 5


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


class TestStreams:
    @pytest.mark.parametrize("closes", [False, True])
    @pytest.mark.parametrize("error", [ConnectionError, Fail], ids=["automatic", "manual"])
    def test_a_retry_repeats_the_values_unless_the_stream_is_closed(self, enqueue_task, error, closes):
        errors = [error]

        def body(attempt):
            write_stream("log", "line")
            if closes:
                close_stream("log")
            if errors:
                raise errors.pop()

        run = enqueue_task(body)
        drain()
        if error is Fail:
            run.retry()
        finish(run)
        assert list(read_stream(run, "log")) == ["line"] * (1 if closes else 2)

    def test_an_attempt_cannot_write_to_a_stream_that_it_has_closed(self, enqueue_task):
        def body(attempt):
            close_stream("log")
            with pytest.raises(StreamClosed):
                write_stream("log", "late")

        finish(enqueue_task(body))

    @pytest.mark.parametrize("forks", [False, True], ids=["rewind", "fork"])
    def test_a_rewind_and_a_fork_start_without_the_streams_and_events(self, enqueue_task, forks):
        names = iter(["first", "second"])

        def body(attempt):
            write_stream("log", name := next(names))
            close_stream("log")
            set_event(name, True)

        run = enqueue_task(body)
        finish(run)
        if forks:
            run = run.fork()
        else:
            run.rewind(1)
        finish(run)
        assert (list(read_stream(run, "log")), control.events(run)) == (["second"], {"second": True})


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
