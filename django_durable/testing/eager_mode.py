"""Eager mode, in which a job is executed before the call that enqueues it returns."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from typing import Any

from django.core.signals import setting_changed
from django.db import connections
from django.test.utils import TestContextDecorator

from django_durable.core import compat
from django_durable.core.conf import is_eager_configured, settings
from django_durable.core.options import Options
from django_durable.core.states import Status
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted
from django_durable.models import WorkflowStatus
from django_durable.runs.commands import postpone
from django_durable.runs.stats import STOPPED
from django_durable.signals import workflow_enqueued
from django_durable.testing.draining import Drain, EndlessDrain
from django_durable.workflows.runtime.hooks import Observer, observers
from django_durable.workflows.state.host import is_draining

ENQUEUES = {"enqueue()", "enqueue_by_name()", "enqueue_many()", "run_now()", "start()"}
# These calls can make an existing run ready.
WAKES = {"send()", "send_many()", "shift()", "set_delay()", "unpause()", "unpause_workflows()"}
WAKES |= {"cancel()", "fork()", "resume()", "retry()", "rewind()", "accept_arguments()"}
MAX_SKIPS = 200  # how many delays in a row are skipped
ENDLESS = (
    f"Eager mode skipped {MAX_SKIPS} delays in a row, and jobs are still delayed. If a job always enqueues "
    "itself again, test it with advance() instead."
)

_blocks: list[eager] = []  # the active blocks, innermost last
_enqueued: set[str] = set()  # the ids of new runs, whose delays are yet to be skipped


class eager(TestContextDecorator):
    """A context manager and decorator for tests that executes each job as soon as it is enqueued.

    It can decorate a single test or a TestCase. A job's initial delay and the delays between its retries are
    skipped. A run that sleeps or waits is suspended as usual, until `advance()` or `send()` wakes it.

    With `raise_errors=True`, a failing job's exception is raised by the call that enqueued it. The default is
    `DURABLE["EAGER_RAISE_ERRORS"]`. `eager(False)` turns eager mode off, whatever the settings say.

    Example::

        with eager():
            run = fulfil.enqueue(42)
        assert run.status == Status.SUCCEEDED
    """

    def __init__(self, enabled: bool = True, *, raise_errors: bool | None = None) -> None:
        if not isinstance(enabled, bool):
            raise InvalidOption(
                f"eager() expected True or False, got {quoted(enabled)}. As a decorator, write @eager()."
            )
        super().__init__()
        self.enabled = enabled
        self.raise_errors = raise_errors

    def enable(self) -> None:
        _blocks.append(self)
        update_hooks()

    def disable(self) -> None:
        _blocks.remove(self)
        update_hooks()


def update_hooks(**_: Any) -> None:
    """Connect the callbacks that execute runs on enqueue if eager mode is on, or else disconnect them."""
    is_on = _blocks[-1].enabled if _blocks else is_eager_configured()
    if is_on and _eager_calls not in observers:
        observers.append(_eager_calls)
        workflow_enqueued.connect(_remember)
    elif not is_on and _eager_calls in observers:
        observers.remove(_eager_calls)
        workflow_enqueued.disconnect(_remember)
        _enqueued.clear()


setting_changed.connect(update_hooks)


def _remember(ids: list[str], **_: Any) -> None:
    _enqueued.update(ids)


class EagerCalls(Observer):
    def after_call(self, call: str, value: Any) -> None:
        if call in ENQUEUES | WAKES and not is_draining.get():
            _execute_ready(value)


_eager_calls = EagerCalls()


def _execute_ready(value: Any) -> None:
    with _as_test_transaction(), EagerDrain() as draining:
        draining.execute_ready()
    for each in value if isinstance(value, list) else [value]:
        if hasattr(each, "refresh"):  # Unlike a handle, the result of a task is a snapshot.
            each.refresh()
    raise_errors = _blocks[-1].raise_errors if _blocks else None
    if settings().eager_raise_errors if raise_errors is None else raise_errors:
        draining.raise_first_error()


class EagerDrain(Drain):
    """Executes runs for eager mode, skipping their initial delays and the delays between their retries."""

    def execute_ready(self) -> None:
        for _ in range(MAX_SKIPS):
            super().execute_ready()
            new = set(_enqueued)
            _enqueued.difference_update(new)
            # If a run was executed without an error and is delayed, it snoozes, and may do so forever.
            ids = (new - self.executed.keys()) | self.errors.keys()
            skipped = sum(_skip_delays(ids, using) for using in self.databases)
            if not skipped:
                return
        raise EndlessDrain(ENDLESS)


@contextmanager
def _as_test_transaction() -> Iterator[None]:
    """Make Django treat the caller's open transactions like those of a TestCase, within the block.

    Claiming a run uses `atomic(durable=True)`, which Django otherwise rejects inside a transaction.
    """
    with ExitStack() as stack:
        for connection in connections.all(initialized_only=True):
            if connection.in_atomic_block:
                stack.enter_context(compat.atomic_as_test_case(connection.alias))
        yield


def _skip_delays(ids: set[str], using: str) -> int:
    """Remove the remaining delay of each delayed run in `ids`, and return how many runs were changed."""
    runs = WorkflowStatus.objects.using(using).filter(pk__in=ids, status=Status.DELAYED)
    delayed = list(runs.exclude(STOPPED).values_list("id", flat=True))  # A stopped run would stop again.
    return len(postpone(delayed, options=Options(delay=0), using=using).changed) if delayed else 0
