"""Tasks that make the calls which need a workflow. A process can import them too."""

from contextlib import suppress

from django.test import override_settings

import django_durable as durable
from django_durable import control, step, workflow_id
from django_durable.exceptions import NeedsWorkflow
from django_durable.tasks import task
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

UNFINISHED = "unfinished"  # the id of a run that the tests keep waiting


@step
def note(text):
    Ledger.objects.create(run_id=workflow_id(), step=text)
    return text


@step(undo=note)
def reserve(text):
    pass


@step
def charge(idempotency_key):
    return idempotency_key


@step
def wrap(inner):
    return inner()


CALLS = {
    "step": lambda: note("step"),
    "sleep": lambda: durable.sleep(0),
    "recv": lambda: durable.recv(timeout=0),
    "patch": lambda: durable.patch("new"),
    "uuid4": lambda: durable.uuid4(),
    "in_batches": lambda: durable.in_batches(Ledger.objects.all(), note),
    "continue_as_new": lambda: durable.continue_as_new(),
    "sleep in a step": lambda: wrap.call(lambda: durable.sleep(0)),
    "child": lambda: echo(1),
    "result": lambda: control.handle(UNFINISHED).result(),
    "gather": lambda: durable.gather(UNFINISHED),
    "wait_first": lambda: durable.wait_first(UNFINISHED, timeout=60),
    "get_event": lambda: durable.get_event(UNFINISHED, "stage", timeout=60),
    "read_stream": lambda: list(durable.read_stream(UNFINISHED, "log")),
    "undo": lambda: reserve.call("seat"),
    "key": lambda: charge.call(),
    "nested undo": lambda: wrap.call(lambda: reserve("seat")),
    "nested key": lambda: wrap.call(lambda: charge()),
}
ASYNC_CALLS = {
    "step": lambda: note.acall("step"),
    "sleep": lambda: durable.asleep(0),
    "recv": lambda: durable.arecv(timeout=0),
    "patch": lambda: durable.apatch("new"),
    "uuid4": lambda: durable.auuid4(),
    "in_batches": lambda: durable.ain_batches(Ledger.objects.all(), note),
    "continue_as_new": lambda: durable.continue_as_new(),
    "child": lambda: echo.acall(1),
    "result": lambda: control.handle(UNFINISHED).aresult(),
    "gather": lambda: durable.agather(UNFINISHED),
    "wait_first": lambda: durable.await_first(UNFINISHED, timeout=60),
    "get_event": lambda: durable.aget_event(UNFINISHED, "stage", timeout=60),
    "read_stream": lambda: anext(durable.aread_stream(UNFINISHED, "log")),
}


with override_settings(TASKS={"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}):

    @task(max_attempts=3, interval=0)
    def hide(call):
        Ledger.objects.create(run_id=workflow_id(), step="begun")
        with suppress(NeedsWorkflow):
            CALLS[call]()

    @task(max_attempts=3, interval=0)
    async def ahide(call):
        await Ledger.objects.acreate(run_id=workflow_id(), step="begun")
        with suppress(NeedsWorkflow):
            await ASYNC_CALLS[call]()

    @task(max_attempts=2, interval=0, takes_context=True)
    def fan_out(context):
        """Enqueue a workflow and send a message in each of two attempts."""
        echo.enqueue("a")
        durable.send(UNFINISHED, "a")
        if context.attempt == 1:
            raise ConnectionError
