"""The program against 0.2.0: what it adds to bodies, handles and control. Leave it as it is."""

from __future__ import annotations

import json
import os
import sys
import threading
from datetime import UTC, datetime, timedelta

import pytest
from asgiref.sync import async_to_sync, sync_to_async
from django.core.management import call_command
from django.db import transaction
from django.http import Http404

import django_durable as durable
from django_durable import control, exceptions, models, step, workflow
from django_durable.control import Cause, QueueAtWork, Reason, RecordedStep
from django_durable.run_progress import RunProgress, progress_of
from django_durable.testing import drain
from django_durable.views import RunView

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
HOUR = timedelta(hours=1)


@step
def fetch(value=1):
    return value


@step(isolated=True, timeout=60, max_memory=400)
def apart(how):
    if how == "dies":
        os._exit(3)
    if how == "grows":
        held = b"x" * 500_000_000
        threading.Event().wait(60)  # until this process is ended
        return len(held)
    return os.getpid()


class Sealed(Exception):
    """Keeps a value that cannot be stored."""

    def __init__(self, code):
        super().__init__("sealed")
        self.read = lambda: code


@pytest.fixture
def asks():
    @workflow(name="program.asks")
    def asks():
        with durable.keyed("first"):
            fetch(5)
        durable.set_event("stage", "asked")
        return durable.recv("answer", timeout=HOUR)

    return asks


def test_a_body_that_continues_as_new_keeps_its_id_and_drops_its_history():
    @workflow(name="program.counts", partition_key="team:{team}")
    def counts(team, left):
        fetch(left)
        if left:
            durable.continue_as_new(team, left=left - 1)
        return durable.workflow_id()

    run = counts.enqueue("blue", 3)
    drain()
    assert (run.result(), run.record.partition_key) == (run.id, "team:blue")
    assert [each.value() for each in run.steps()] == [0]


def test_keyed_calls_are_found_in_any_order_and_missed_when_they_are_gone():
    keys = ["a", "b"]

    @workflow(name="program.keyed")
    def body():
        found = {}
        for key in keys:
            with durable.keyed(key):
                found[key] = durable.recv(key)
        return found

    turned, dropped = body.enqueue(), body.enqueue()
    durable.send_many([turned, dropped], 1, "a"), drain()
    keys.reverse()
    durable.send(turned, 2, "b"), drain()
    assert turned.result() == {"a": 1, "b": 2}
    keys.remove("a")
    durable.send(dropped, 2, "b"), drain()
    with pytest.raises(exceptions.CallLeftBehind):
        dropped.result()


def test_a_step_learns_that_its_run_was_cancelled():
    seen = []

    @step
    def long(stops):
        if stops:
            control.cancel(durable.workflow_id())
        seen.append(durable.cancelled())

    body = workflow(name="program.long")(lambda stops: long(stops))
    runs = [body.enqueue(False), body.enqueue(True)]
    drain()
    assert (seen, [run.status for run in runs]) == ([False, True], ["SUCCESS", "CANCELLED"])


@pytest.mark.slow
def test_an_isolated_step_has_a_process_of_its_own_which_may_die():
    body = workflow(name="program.apart")(lambda how: apart(how))
    ends, dies = body.enqueue("ends"), body.enqueue("dies")
    drain()
    assert ends.result() not in (None, os.getpid())
    with pytest.raises(exceptions.StepProcessDied) as raised:
        dies.result()
    assert raised.value.exit_code == 3


@pytest.mark.slow
@pytest.mark.skipif(sys.platform != "linux", reason="memory is watched on Linux")
def test_an_isolated_step_is_ended_at_its_limit_of_memory():
    run = workflow(name="program.grows")(lambda: apart("grows")).enqueue()
    drain()
    with pytest.raises(exceptions.StepOutOfMemory):
        run.result()


def test_a_registered_exception_is_rebuilt_with_its_value():
    durable.register_exception(Sealed, dump=lambda error: error.read(), load=Sealed)

    @workflow(name="program.sealed")
    def body():
        raise Sealed(404)

    run = body.enqueue()
    drain()
    with pytest.raises(Sealed) as raised:
        run.result()
    assert raised.value.read() == 404


def test_progress_reaches_those_who_may_see_the_run(rf):
    @workflow(name="program.share")
    def share():
        durable.progress(0.25)
        durable.recv()

    @workflow(name="program.words")
    async def words():
        await durable.aprogress("half way")
        await durable.arecv()

    run, other = share.enqueue(), words.enqueue()
    assert (progress_of(run).label, progress_of("none")) == ("Queued", None)
    drain()
    now: RunProgress = progress_of(run)
    assert (now.id, now.status, now.tone, now.ended) == (run.id, "WAITING", "running", False)
    assert (now.share, now.percent, progress_of(other).note) == (0.25, 25, "half way")
    view = RunView.as_view(may_see=lambda request, run_id: run_id == run.id)
    assert json.loads(view(rf.get("/"), run_id=run.id).content)["percent"] == 25
    with pytest.raises(Http404):
        view(rf.get("/"), run_id=other.id)


def test_what_a_run_has_recorded_can_be_read_without_waiting(asks):
    run = asks.enqueue()
    with pytest.raises(exceptions.WaitInTransaction):
        run.result()
    drain()
    first: RecordedStep = run.steps()[0]
    assert (first.workflow_id, first.name, first.attempts, first.failed) == (run.id, "fetch", 1, False)
    assert (first.value(), "first" in first.key, first.started_at <= first.completed_at) == (5, True, True)
    assert control.steps(run)[0].number == first.number
    assert (run.result_now, control.events(run)) == (None, {"stage": "asked"})
    durable.send(run, "yes", "answer"), drain()

    async def there():
        assert await run.asteps() == await control.asteps(run.id)
        return await run.aresult_now(), await control.aevents(run), await first.avalue()

    assert (run.result_now, *async_to_sync(there)()) == ("yes", "yes", {"stage": "asked"}, 5)


def test_a_waiting_run_says_what_it_waits_for(asks):
    parent = workflow(name="program.waits")(lambda: asks.using(id="child").enqueue().result()).enqueue()
    drain()
    reason: Reason = control.why_waiting("child")[-1]
    assert (reason.cause, reason.topic, reason.todo) == (Cause.MESSAGE, "answer", "")
    assert "answer" in reason.text
    assert datetime.now(UTC) < reason.until <= datetime.now(UTC) + HOUR
    above = async_to_sync(control.awhy_waiting)(parent.id)[-1]
    assert (above.cause, above.runs, above.because[-1].cause) == (Cause.RUN, ("child",), Cause.MESSAGE)


def test_a_queue_says_what_it_holds_and_why_nothing_starts(asks):
    models.Queue.objects.set("mail", concurrency=4), models.Limit.objects.set("post", max_running=1)
    holder, held = asks.using(queue="mail", limit_key="post").enqueue_many([((), {})] * 2)
    drain(), control.pause("mail")
    mail: QueueAtWork = {queue.name: queue for queue in control.queues()}["mail"]
    assert (mail.concurrency, mail.is_paused, mail.waiting, mail.in_flight) == (4, True, 1, 1)
    assert (mail.first, mail.oldest, mail.waited < HOUR) == (held.id, held.id, True)
    reasons = {reason.cause: reason for reason in control.why_queue_waits("mail")}
    paused, full = reasons[Cause.PAUSED], reasons[Cause.LIMIT_FULL]
    assert (paused.queue, paused.since <= datetime.now(UTC), bool(paused.todo)) == ("mail", True, True)
    assert (full.limit_key, full.used, full.limit, full.holders) == ("post", 1, 1, (holder.id,))

    async def there():
        return await control.aqueues(), await control.awhy_queue_waits("mail")

    queues, again = async_to_sync(there)()
    assert ([queue.name for queue in queues], {each.cause for each in again}) == (
        ["default", "mail"],
        {*reasons},
    )


@pytest.mark.django_db(transaction=True)
def test_a_transaction_that_an_async_body_leaves_open_is_an_error():

    @workflow(name="program.open")
    async def body():
        await sync_to_async(transaction.atomic().__enter__)()

    run = body.enqueue()
    call_command("run_queues", "--burst", "-v0")
    with pytest.raises(exceptions.TransactionLeftOpen):
        run.result(timeout=30)


def test_what_unwinds_a_body_passes_its_handlers_of_errors():
    unwinds = (exceptions.ContinuedAsNew, exceptions.UnknownPatch)
    assert [issubclass(kind, exceptions.ControlFlow) for kind in unwinds] == [True, True]
    assert [issubclass(kind, Exception) for kind in unwinds] == [False, False]
