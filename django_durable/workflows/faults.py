"""Decides whose fault an error is. Workflows, tasks, steps and batches all ask `blame()`."""

from __future__ import annotations

import signal
import threading
from collections.abc import Iterator
from concurrent.futures.process import BrokenProcessPool
from enum import Enum, auto
from subprocess import CalledProcessError

from django.core.exceptions import ObjectDoesNotExist

from django_durable import exceptions
from django_durable.core.header_keys import UNDO_HEADER
from django_durable.core.run import Run
from django_durable.database.retry import is_outage, is_stale, retry_on_outage
from django_durable.payloads import serializer

TERMINATED = (-signal.SIGTERM, 128 + signal.SIGTERM)  # the exit codes of a program and of a shell
SIGNAL_DELAY = 1.0  # seconds by which the worker may notice a signal later than its child processes
RETRY_AWAITED = "This is the error of the awaited run {!r}. Restore its code, and then retry it."


class Fault(Enum):
    """The cause of an error, which determines what the error costs the run."""

    CODE = auto()  # It uses an attempt.
    INFRASTRUCTURE = auto()  # The work is repeated without using an attempt.
    DEPLOY = auto()  # It is never recorded and never starts an undo. Other code can continue the run.


def blame(error: BaseException, run: Run, using: str, stopping: threading.Event | None = None) -> Fault:
    """Return whose fault an error of this run is. Asking changes nothing, so any caller may ask again.

    `stopping` is set once the worker shuts down. This function may block, so don't call it on an event loop.
    """
    if is_deploy_error(error, run):
        return Fault.DEPLOY
    if isinstance(error, exceptions.WorkerStopping) or is_outage(error, using):
        return Fault.INFRASTRUCTURE
    if any(map(is_stale, walk_causes(error))):
        return Fault.INFRASTRUCTURE  # The code would not have seen this error on a new connection.
    if stopping is not None and _was_stopped_with_worker(error, stopping):
        return Fault.INFRASTRUCTURE  # Platforms such as Heroku send TERM to every process.
    return Fault.CODE


def is_deploy_error(error: BaseException, run: Run) -> bool:
    """The part of `blame()` that needs no connection, and is safe on an event loop."""
    if isinstance(error, exceptions.UnknownWorkflow):  # Any other name comes from the run's own code.
        return error.name == run.name
    is_mismatch = isinstance(error, exceptions.UnexpectedStep | exceptions.ArgumentMismatch)
    lacks_code = isinstance(
        error, exceptions.UnknownPatch | exceptions.UnknownUndo | exceptions.StepNotLoaded
    )
    return is_mismatch or lacks_code or serializer.is_unreadable(error)


def is_row_missing(error: BaseException) -> bool:
    """Return whether the error comes from a deleted row, which can fail a replay without any deploy."""
    return any(isinstance(each, exceptions.ReferenceLost | ObjectDoesNotExist) for each in walk_causes(error))


def must_wait_for_deploy(error: BaseException, run: Run, using: str, *, may_fail: bool = False) -> bool:
    """Return whether a deploy's error defers the run instead of failing it.

    A mismatch may also come from a body that isn't deterministic, which no deploy would cure. It therefore
    fails the run, unless that could start an undo. With `may_fail`, so does any other error.
    """
    if may_fail or isinstance(error, exceptions.UnexpectedStep | exceptions.ArgumentMismatch):
        return _has_undos(run.id, using)
    return True


def check_awaited_error(error: BaseException | None, awaited: str, run: Run, using: str) -> None:
    """Raise the error of an awaited run if a deploy caused it, and recording it could start an undo.

    The waiting run is then deferred, and gets the result once the other one has been retried.
    """
    if error is not None and is_deploy_error(error, run) and _has_undos(run.id, using):
        error.add_note(RETRY_AWAITED.format(awaited))
        raise error


def _was_stopped_with_worker(error: BaseException, stopping: threading.Event) -> bool:
    """Return whether the error comes from a child process that failed while the worker is stopping.

    A program that handles TERM may exit with any code. One that dies of it may be quicker than the worker.
    """
    for each in walk_causes(error):
        if isinstance(each, BrokenProcessPool | CalledProcessError):
            has_died = isinstance(each, BrokenProcessPool) or each.returncode in TERMINATED
            return stopping.wait(SIGNAL_DELAY if has_died else 0)
    return False


def walk_causes(error: BaseException) -> Iterator[BaseException]:
    """Yield the error and all those that it wraps."""
    pending, seen = [error], set()
    while pending:
        if id(each := pending.pop()) not in seen:
            seen.add(id(each))
            yield each
            if (cause := each.__cause__ or each.__context__) is not None:
                pending.append(cause)
            if isinstance(each, BaseExceptionGroup):
                pending += each.exceptions


def _has_undos(workflow_id: str, using: str) -> bool:
    """Return whether the run has steps to undo, or an unfinished ancestor that may fail with it does."""
    # Steps can be declared before Django has loaded the models.
    from django_durable.models import WorkflowStatus

    unfinished = WorkflowStatus.objects.using(using).filter(completed_at=None)
    seen: set[str] = set()  # Ids can be reused, so the parents may form a cycle.
    while workflow_id and workflow_id not in seen:
        seen.add(workflow_id)
        found = unfinished.filter(pk=workflow_id).values_list(f"headers__{UNDO_HEADER}", "parent_id")
        undo, workflow_id = retry_on_outage(found.first, using) or (None, "")
        if undo is not None:
            return True
    return False
