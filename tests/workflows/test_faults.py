"""An error costs a run an attempt only if it is the code's fault, and a bad deploy never starts an undo."""

import asyncio
import subprocess
import threading
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from dataclasses import dataclass
from enum import Enum
from types import SimpleNamespace

import pytest
from django.contrib.auth.models import Group
from django.db import connection, connections, transaction

from django_durable import Status, arecv, in_batches, recv, send, step, workflow
from django_durable.core.retry import Backoff
from django_durable.database import retry
from django_durable.exceptions import UnexpectedStep
from django_durable.models import Limit, Message, StepOutput, WorkflowStatus
from django_durable.payloads.serializer import json_serializer
from django_durable.testing import drain, shift
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.support.faults import fault
from tests.support.lenient_runs import make_lenient
from tests.support.stopped_runs import raise_mismatch
from tests.support.waiting import until

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

HANG_UP = "SELECT pg_terminate_backend(pg_backend_pid())"
OUT_OF_MEMORY = "DO $$ BEGIN RAISE EXCEPTION 'out of shared memory' USING ERRCODE = '53200'; END $$"


@pytest.fixture(autouse=True)
def _without_pauses(monkeypatch):
    monkeypatch.setattr(retry, "LOSS_BACKOFF", Backoff(0.001, 0.001))
    monkeypatch.setattr(retry, "OUTAGE_BACKOFF", Backoff(0.001, 0.001))


def execute(statement):
    with connection.cursor() as cursor:
        cursor.execute(statement)


def settle():
    for _ in range(3):
        shift(3600)
        drain(replay=False)


def enqueue_as(kind, work, attempts=1):
    """Enqueue a run that calls `work` in this kind of place."""
    options = {"max_attempts": attempts, "backoff": lambda attempt, error: 0}
    if kind == "workflow":
        return make_lenient(workflow(name="faults.run", **options)(lambda: work()).enqueue())

    @step(atomic="atomic" in kind, **options)
    def call(batch=None):
        work()

    async def async_body():
        await call.acall()

    def body():
        rows = Group.objects.filter(name="row")
        if kind == "between batches":
            in_batches(rows, step(lambda batch: None, name="nothing"), pause_while=work)
        elif "batch" in kind:
            in_batches(rows, call)
        else:
            call()

    Group.objects.create(name="row")
    return workflow(name="faults.run")(async_body if "async" in kind else body).enqueue()


KINDS = ["workflow", "step", "async step", "atomic step", "async atomic step", "batch", "atomic batch"]


@pytest.mark.django_db(transaction=True)
class TestInfrastructure:
    @pytest.mark.parametrize("kind", KINDS)
    def test_a_connection_that_is_lost_in_a_transaction_uses_no_attempt(self, kind):
        calls = []

        @transaction.atomic
        def work():
            calls.append(1)
            if len(calls) == 1:
                execute(HANG_UP)

        run = enqueue_as(kind, work)
        drain()
        assert (run.status, len(calls)) == (Status.SUCCESS, 2)

    @pytest.mark.parametrize("kind", KINDS)
    def test_code_that_exhausts_database_resources_fails_after_limited_extra_retries(self, kind):
        calls = []

        def work():
            calls.append(1)
            execute(OUT_OF_MEMORY)

        run = enqueue_as(kind, work, attempts=2)
        settle()
        assert run.status == Status.ERROR
        assert retry.MAX_LOSSES < len(calls) <= 2 * retry.MAX_LOSSES

    def test_retries_for_database_resource_errors_are_counted_across_suspensions(self):
        calls = []

        @step(limit_key="reports")
        def report():
            calls.append(1)
            Limit.objects.hold("reports", 600)
            execute(OUT_OF_MEMORY)

        run = workflow(name="faults.limited")(lambda: report()).enqueue()
        settle()
        settle()
        assert (run.status, len(calls)) == (Status.ERROR, retry.MAX_LOSSES)

    @pytest.mark.parametrize("kind", ["workflow", "step", "between batches"])
    def test_code_is_not_repeated_if_its_run_was_cancelled_during_the_outage(self, kind):
        calls = []

        def work():
            calls.append(1)
            with ThreadPoolExecutor(1) as operator:
                operator.submit(run.cancel).result()
                operator.submit(connections.close_all)
            execute(HANG_UP)

        run = enqueue_as(kind, work)
        drain()
        assert (run.status, len(calls)) == (Status.CANCELLED, 1)

    @pytest.mark.parametrize("kind", ["workflow", "step", "between batches"])
    def test_a_job_is_not_repeated_until_the_database_accepts_writes_again(self, kind):
        calls = []

        def work():
            calls.append(1)
            if len(calls) == 1:
                stack.enter_context(fault("53100", times=12, condition="OLD.status = 'PENDING'"))
            execute("UPDATE durable_workflow_status SET headers = headers")

        run = enqueue_as(kind, work)
        with ExitStack() as stack:
            drain()
        assert (run.status, len(calls)) == (Status.SUCCESS, 2)

    def test_an_atomic_step_waits_until_the_database_can_store_its_checkpoint(self):
        run = enqueue_as("atomic step", list)
        with fault("53100", times=retry.MAX_LOSSES + 2, verb="INSERT", table="durable_step_output"):
            drain()
        assert run.status == Status.SUCCESS

    @pytest.mark.parametrize("kind", [kind for kind in KINDS if "atomic" in kind])
    @pytest.mark.parametrize("statement", ["SELECT 1 / 0", HANG_UP])
    def test_a_failing_on_commit_callback_is_logged_and_does_not_fail_the_run(self, kind, statement, caplog):
        def work():
            Group.objects.create(name="once")
            transaction.on_commit(lambda: execute(statement))

        run = enqueue_as(kind, work)
        drain()
        assert run.status == Status.SUCCESS
        assert Group.objects.filter(name="once").exists()
        assert "on_commit()" in caplog.text

    @pytest.mark.parametrize("kind", ["workflow", "step"])
    @pytest.mark.parametrize("ending", ["dies", "exits", "is wrapped"])
    def test_a_subprocess_terminated_along_with_the_worker_uses_no_attempt(self, kind, ending):
        worker, started = BackgroundWorker(slots=1, poll_interval=0.05), threading.Event()

        def work():
            if started.is_set():
                return
            started.set()
            if ending == "exits":  # It handles the signal, as ffmpeg does.
                enclosing_workflow().host.stopping.wait(10)
            try:
                subprocess.run("exit 255" if ending == "exits" else "kill -TERM $$", shell=True, check=True)
            except subprocess.CalledProcessError as error:
                if ending == "is wrapped":
                    raise RuntimeError("cannot convert") from ExceptionGroup("pages", [KeyError(), error])
                raise

        run = enqueue_as(kind, work)
        worker.start()
        try:
            until(started.is_set)
        finally:
            worker.stop()
        # It counts as a crash, so a run that keeps stopping its own worker is quarantined in the end.
        assert (run.record.attempt, run.record.claims) == (0, 1)
        settle()
        assert run.status == Status.SUCCESS


def test_a_subprocess_killed_by_sigterm_fails_the_run_if_the_worker_is_not_shutting_down():
    run = enqueue_as("step", lambda: subprocess.run("kill -TERM $$", shell=True, check=True))
    drain()
    assert run.status == Status.ERROR


def test_retries_do_not_count_toward_max_recovery_attempts(settings):
    settings.DURABLE = {"MAX_RECOVERY_ATTEMPTS": 1}
    calls = []

    def work():
        calls.append(1)
        if len(calls) < 4:
            raise ConnectionError

    run = enqueue_as("workflow", work, attempts=4)
    drain()
    assert run.status == Status.SUCCESS


class Payment(Enum):
    CARD = 1


class Declined(Exception):
    pass


class Vault:
    """A serializer whose storage can be down."""

    tag, is_down = "vault", False
    dumps = json_serializer.dumps

    def loads(self, text):
        if self.is_down:
            raise ConnectionError("the vault is down")
        return json_serializer.loads(text)


vault = Vault()


@pytest.fixture
def shop():
    log, release = [], SimpleNamespace(is_bad=False)

    @step
    def refund():
        log.append("refund")

    @step(undo=refund)
    def charge():
        log.append("charge")

    @step
    def do(what):
        log.append(what)

    @workflow(name="faults.ship")
    def ship():
        if release.is_bad:
            now_inspect()
        do("pack")
        recv()

    @step
    def now_inspect():
        log.append("inspect")

    return SimpleNamespace(**locals())


class TestDeploy:
    def assert_waits_for_the_fix(self, run, shop, fix):
        settle()
        assert run.status in (Status.DELAYED, Status.WAITING)
        fix()
        settle()
        assert run.status == Status.SUCCESS
        assert shop.log.count("charge") == 1
        assert not {"refund", "swallowed", "inspect"} & set(shop.log)

    @pytest.mark.parametrize("mistake", ["added step", "caught", "exception"])
    def test_a_run_with_undos_waits_for_a_fix_after_a_history_mismatch(self, shop, mistake):
        @workflow
        def sell():
            if shop.release.is_bad and mistake == "exception":
                raise KeyError("typo")
            if shop.release.is_bad:
                with suppress(Exception if mistake == "caught" else ()):
                    shop.now_inspect()
            shop.charge()
            recv()

        run = sell.enqueue()
        drain()
        send(run.id, None)
        shop.release.is_bad = True
        self.assert_waits_for_the_fix(run, shop, lambda: setattr(shop.release, "is_bad", False))

    @pytest.mark.parametrize("where", ["before the tasks", "in a task", "after the tasks"])
    def test_an_async_run_with_undos_waits_for_a_fix_if_new_code_raises_during_replay(self, shop, where):
        def check(place):
            if shop.release.is_bad and place == where:
                raise KeyError("typo")

        async def pay():
            check("in a task")
            await shop.charge.acall()

        @workflow
        async def sell():
            check("before the tasks")
            await asyncio.gather(pay(), shop.do.acall("reserve"))
            check("after the tasks")
            await shop.do.acall("pack")
            await arecv()

        run = sell.enqueue()
        drain()
        send(run.id, None)
        shop.release.is_bad = True
        self.assert_waits_for_the_fix(run, shop, lambda: setattr(shop.release, "is_bad", False))

    @pytest.mark.parametrize("slow", ["body", "task"])
    def test_a_failed_run_is_undone_even_if_an_asyncio_task_had_not_finished_replaying(self, shop, slow):
        async def fail():
            while "reserve" not in shop.log:  # Only the first attempt has to wait.
                await asyncio.sleep(0.01)
            raise Declined

        async def reserve():
            with suppress(asyncio.CancelledError):
                await asyncio.sleep(0.05)
                await shop.do.acall("look")
                await shop.do.acall("reserve")

        @workflow(max_attempts=2)
        async def sell():
            await shop.charge.acall()
            async with asyncio.TaskGroup() as group:
                group.create_task(fail())
                await (reserve() if slow == "body" else group.create_task(reserve()))

        run = sell.enqueue()
        settle()
        assert (run.status, shop.log[-1]) == (Status.ERROR, "refund")

    def test_a_run_without_undos_waits_if_new_code_does_not_match_its_history(self, shop):
        run = shop.ship.enqueue()
        drain()
        send(run.id, None)
        shop.release.is_bad = True
        drain()
        with pytest.raises(UnexpectedStep):
            raise_mismatch(run)

    def test_a_run_without_undos_waits_if_an_awaited_run_has_unreadable_arguments(self):
        other = workflow(name="faults.other")(lambda value: value).enqueue(1)
        WorkflowStatus.objects.update(input='{"args": [{"$": "unknown", "v": 1}]}')
        run = workflow(name="faults.waits")(lambda: other.result()).enqueue()
        drain()
        assert (other.status, run.status) == (Status.DELAYED, Status.WAITING)

    def test_cancelling_a_run_that_waits_for_a_code_fix_undoes_its_steps(self, shop):
        @workflow
        def sell():
            shop.now_inspect() if shop.release.is_bad else shop.charge()
            recv()

        run = sell.enqueue()
        drain()
        send(run.id, None)
        shop.release.is_bad = True
        drain()
        run.cancel()
        drain()
        assert shop.log == ["charge", "refund"]

    def test_a_run_with_undos_waits_for_a_fix_if_a_recorded_error_class_has_moved(self, shop, monkeypatch):
        expected = Declined

        @step
        def insure():
            raise Declined

        @workflow
        def sell():
            shop.charge()
            with suppress(expected):
                insure()
            recv()

        run = sell.enqueue()
        drain()
        send(run.id, None)
        monkeypatch.delitem(globals(), "Declined")
        monkeypatch.setattr(expected, "__module__", "shop.errors")
        self.assert_waits_for_the_fix(run, shop, monkeypatch.undo)

    def test_a_run_with_undos_waits_for_a_fix_if_its_arguments_no_longer_match(self, shop):
        @workflow
        def sell(order):
            shop.charge()
            recv()

        run = sell.enqueue(1)
        drain()
        send(run.id, None)
        stored = WorkflowStatus.objects.filter(pk=run.id)
        fitting = stored.get().input
        stored.update(input='{"args": [1, 2]}')
        self.assert_waits_for_the_fix(run, shop, lambda: stored.update(input=fitting))

    def test_a_run_with_undos_waits_for_a_code_fix_if_its_child_cannot_be_replayed(self, shop):
        @workflow
        def sell():
            shop.charge()
            shop.ship.using(id="child").enqueue().result()

        run = sell.enqueue()
        drain()
        send("child", None)
        shop.release.is_bad = True
        self.assert_waits_for_the_fix(run, shop, lambda: setattr(shop.release, "is_bad", False))

    def test_a_run_with_undos_waits_for_a_code_fix_if_a_run_that_it_awaits_cannot_be_replayed(self, shop):
        other = shop.ship.enqueue()

        @workflow
        def sell():
            shop.charge()
            try:
                other.result()
            except Exception:
                shop.do("swallowed")

        def fix():
            assert other.status == Status.DELAYED
            shop.release.is_bad = False

        run = sell.enqueue()
        drain()
        send(other.id, None)
        shop.release.is_bad = True
        self.assert_waits_for_the_fix(run, shop, fix)

    @pytest.mark.parametrize("is_async", [False, True])
    @pytest.mark.parametrize("lacking", ["serializer", "storage", "type"])
    def test_a_run_with_undos_waits_for_a_fix_if_a_message_cannot_be_decoded(
        self, shop, settings, monkeypatch, lacking, is_async
    ):
        def sell():
            shop.charge()
            try:
                recv()
            except Exception:
                shop.do("swallowed")

        async def asell():
            await shop.charge.acall()
            await asyncio.gather(arecv(), return_exceptions=True)

        def fix():
            monkeypatch.undo()
            settings.DURABLE = {"SERIALIZER": f"{__name__}.vault"}

        run = workflow(asell if is_async else sell).enqueue()
        drain()
        send(run.id, Payment.CARD)
        if lacking == "type":
            monkeypatch.delitem(globals(), "Payment")
        else:
            Message.objects.update(serialization="vault")
        if lacking == "storage":
            fix()
            monkeypatch.setattr(vault, "is_down", True)
        self.assert_waits_for_the_fix(run, shop, fix)

    def test_a_run_waits_instead_of_undoing_its_steps_if_another_runs_result_cannot_be_decoded(self, shop):
        other = workflow(name="faults.other")(lambda: 1).enqueue()
        drain()
        stored = WorkflowStatus.objects.filter(pk=other.id)
        stored.update(serialization="vault")

        @step
        def look():
            return other.result()

        @workflow
        def sell():
            shop.charge()
            with suppress(Exception):
                look()

        self.assert_waits_for_the_fix(sell.enqueue(), shop, lambda: stored.update(serialization="json"))
        assert not StepOutput.objects.exclude(error=None).exists()

    @pytest.mark.parametrize("reader", ["body", "serializer"])
    def test_a_deleted_row_fails_the_run_instead_of_waiting_for_a_fix(
        self, shop, settings, monkeypatch, reader
    ):
        def loads(text):
            if "customer" in text:
                Group.objects.get()
            return json_serializer.loads(text)

        if reader == "serializer":
            settings.DURABLE = {"SERIALIZER": f"{__name__}.vault"}
            monkeypatch.setattr(vault, "loads", loads)

        @workflow
        def sell(name):
            try:
                Group.objects.get(name=name)
            except Group.DoesNotExist as error:
                raise Declined from error
            shop.charge()
            recv()

        group, run = Group.objects.create(name="customer"), make_lenient(sell.enqueue("customer"))
        drain()
        group.delete()
        send(run.id, None)
        drain()
        assert (run.status, shop.log) == (Status.ERROR, ["charge", "refund"])

    def test_a_malformed_message_raises_an_error_that_the_workflow_can_catch(self):
        @workflow
        def listen():
            try:
                return recv()
            except ValueError:
                return "ignored"

        run = listen.enqueue()
        send(run.id, None)
        Message.objects.update(payload='{"$": 1}')
        drain()
        assert run.result() == "ignored"


@dataclass
class Unhashable(Exception):
    """A dataclass compares by value, so it can't be hashed."""

    code: int


def test_an_unhashable_error_uses_an_attempt_like_any_other():
    errors = [Unhashable(51)]

    @step(max_attempts=2, interval=0)
    def charge():
        if errors:
            raise errors.pop()
        return "charged"

    run = workflow(name="faults.unhashable")(lambda: charge()).enqueue()
    drain()
    assert run.result() == "charged"
