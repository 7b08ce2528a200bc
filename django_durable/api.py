"""The public functions, for use in workflows, views and shells.

Each durable call has a twin for async code with the prefix `a`; an async body may use only the twins.
"""

from __future__ import annotations

from collections.abc import AsyncIterator, Iterable, Iterator
from contextlib import contextmanager, nullcontext
from datetime import timedelta
from typing import TYPE_CHECKING, Any, NoReturn

from django_durable.core.options import Options
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted
from django_durable.workflows.replay.numbering import calls_under
from django_durable.workflows.runtime.context import current, step_context, workflow_id
from django_durable.workflows.runtime.driver import perform, twin

if TYPE_CHECKING:
    from django_durable.workflows.calls.handle import Handle

# The operations need the models, which may not be loaded when this module is: each call imports its own.


def sleep(delay: timedelta | float) -> None:
    """Wait for a time. During a long wait the run leaves its worker and holds no slot.

    The end of the wait is recorded first, by the database's clock, so a restart does not begin it again.
    """
    from django_durable.workflows.calls import sleep as waiting

    return perform("sleep()", lambda: waiting.sleep(delay))


def send(
    workflow_id: str | Handle, message: Any, topic: str | None = None, *, idempotency_key: str | None = None
) -> None:
    """Send a message to a run, in the caller's transaction; raises WorkflowNotFound.

    Inside a body this is a recorded step. A second message with the same idempotency key is dropped.
    """
    from django_durable.workflows.calls import messages
    from django_durable.workflows.calls.handle import address_of

    return perform(
        "send()", lambda: messages.send([address_of(workflow_id)], message, topic, idempotency_key)
    )


def send_many(
    workflow_ids: Iterable[str | Handle],
    message: Any,
    topic: str | None = None,
    *,
    idempotency_key: str | None = None,
) -> None:
    """Send one message to many runs; within each database, all get it or none."""
    from django_durable.workflows.calls import messages
    from django_durable.workflows.calls.handle import addresses_of

    runs = addresses_of(workflow_ids)
    return perform("send_many()", lambda: messages.send(runs, message, topic, idempotency_key))


def recv(topic: str | None = None, timeout: timedelta | float | None = None) -> Any:
    """Wait for the next message of a topic and return it, the oldest first; None after the timeout."""
    from django_durable.workflows.calls import messages

    return perform("recv()", lambda: messages.recv(topic, timeout))


def set_event(key: str, value: Any) -> None:
    """Publish a value about this run under a key; it replaces the one before."""
    from django_durable.workflows.calls import events

    return perform("set_event()", lambda: events.set_event(key, value))


def get_event(workflow_id: str | Handle, key: str, timeout: timedelta | float | None = None) -> Any:
    """Return the value that a run published under a key, or None.

    Inside a body this waits for a value until `timeout`; elsewhere it waits only if `timeout` is given.
    Without `timeout`, a body gets None when the run has ended; raises WorkflowNotFound if there is no run.
    """
    from django_durable.workflows.calls import events
    from django_durable.workflows.calls.handle import address_of

    return perform("get_event()", lambda: events.get_event(address_of(workflow_id), key, timeout))


def write_stream(key: str, value: Any) -> None:
    """Append a value to a stream of this run."""
    from django_durable.workflows.calls import streams

    return perform("write_stream()", lambda: streams.write_stream(key, value))


def close_stream(key: str) -> None:
    """End a stream of this run; its readers stop."""
    from django_durable.workflows.calls import streams

    return perform("close_stream()", lambda: streams.close_stream(key))


def read_stream(workflow_id: str | Handle, key: str, position: int = 0) -> Iterator[Any]:
    """Yield the values of a stream until it is closed or its run ends; raises WorkflowNotFound."""
    from django_durable.workflows.calls import streams
    from django_durable.workflows.calls.handle import address_of

    return streams.read_stream(address_of(workflow_id), key, position)


def aread_stream(workflow_id: str | Handle, key: str, position: int = 0) -> AsyncIterator[Any]:
    """Yield the values of a stream, as `read_stream` does, for `async for`."""
    from django_durable.workflows.calls import streams
    from django_durable.workflows.calls.handle import address_of

    return streams.aread_stream(address_of(workflow_id), key, position)


def gather(*runs: str | Handle, return_exceptions: bool = False) -> list[Any]:
    """Wait for all runs and return their results in order; raises the first error of that order."""
    from django_durable.workflows.calls import gather as gathering

    return perform("gather()", lambda: gathering.gather(runs, return_exceptions=return_exceptions))


def wait_first(*runs: str | Handle) -> Handle:
    """Wait until one of the runs has ended, and return it; the others go on."""
    from django_durable.workflows.calls import gather as gathering

    return perform("wait_first()", lambda: gathering.wait_first(runs))


def continue_as_new(*args: Any, **kwargs: Any) -> NoReturn:
    """End the body and start it again with these arguments and an empty record, under the same id.

    Use it in runs that live long, because each replay reads the whole record. Messages that were not
    received stay, and so do events, streams and the deadline.
    """
    from django_durable.workflows.calls import versioning

    versioning.continue_as_new(args, kwargs)


def patch(name: str) -> bool:
    """Return whether this run takes the new code: False if it had passed this place before the change."""
    from django_durable.workflows.calls import versioning

    return perform("patch()", lambda: versioning.patch(name))


def deprecate_patch(name: str) -> None:
    """Replace `patch()` by this call when no run of the old code is left."""
    from django_durable.workflows.calls import versioning

    return perform("deprecate_patch()", lambda: versioning.deprecate_patch(name))


@contextmanager
def keyed(key: str) -> Iterator[None]:
    """Let a replay find the durable calls inside the block by `key`, whichever task makes them.

    Calls under one key are found by their order. In a step, and outside of workflows, this does nothing.
    """
    from django_durable.core.validators import check_identifier

    context, checked = current(), check_identifier("key", key)
    with nullcontext() if context is None else calls_under(context.numbering, checked):
        yield


def progress(done: float | str) -> None:
    """Report how far this run is, as a share of 1 or as text, in its event `progress`.

    For long steps. Shares are written at most once a second.
    """
    from django_durable.workflows.calls import events as reporting

    return perform("progress()", lambda: reporting.progress(done))


def cancelled() -> bool:
    """Return whether this run was cancelled, timed out or went to another worker.

    A long step can check this and return early; its result is not recorded any more.
    """
    from django_durable.workflows.calls.events import is_cancelled

    return is_cancelled()


aprogress = twin(progress)
apatch = twin(patch)
adeprecate_patch = twin(deprecate_patch)
asleep = twin(sleep)
asend = twin(send)
asend_many = twin(send_many)
arecv = twin(recv)
aset_event = twin(set_event)
aget_event = twin(get_event)
awrite_stream = twin(write_stream)
aclose_stream = twin(close_stream)
agather = twin(gather)
await_first = twin(wait_first, "await_first")


def enqueue_by_name(name: str, /, *args: Any, options: Options | None = None, **kwargs: Any) -> Handle:
    """Enqueue a workflow by name, for code that another service has; the name is not checked here.

    If the workflow has a parameter called `options`, pass it by position.
    """
    from django_durable.core.validators import check_identifier
    from django_durable.workflows.calls import children

    checked = check_identifier("workflow name", name)
    if not isinstance(options, Options | None):
        raise InvalidOption(
            f"the options of enqueue_by_name() must be an Options; it is {quoted(options)}. "
            "If the workflow has a parameter named `options`, pass it by position"
        )
    return children.enqueue(checked, options or Options(), (args, kwargs), title="enqueue_by_name()")


def retrieve(workflow_id: str | Handle) -> Handle:
    """Return the handle of a run; raises WorkflowNotFound."""
    from django_durable.workflows.calls.handle import Handle

    handle: Handle = perform("retrieve()", Handle(workflow_id).seen)
    return handle


aenqueue_by_name = twin(enqueue_by_name)
aretrieve = twin(retrieve)


__all__ = [
    "aclose_stream",
    "adeprecate_patch",
    "aenqueue_by_name",
    "agather",
    "aget_event",
    "apatch",
    "aprogress",
    "aread_stream",
    "arecv",
    "aretrieve",
    "asend",
    "asend_many",
    "aset_event",
    "asleep",
    "await_first",
    "awrite_stream",
    "cancelled",
    "close_stream",
    "continue_as_new",
    "deprecate_patch",
    "enqueue_by_name",
    "gather",
    "get_event",
    "keyed",
    "patch",
    "progress",
    "read_stream",
    "recv",
    "retrieve",
    "send",
    "send_many",
    "set_event",
    "sleep",
    "step_context",
    "wait_first",
    "workflow_id",
    "write_stream",
]
