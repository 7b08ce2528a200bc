"""Replays each workflow that ends in a test, in order to find the values that vary between its executions.

A worker compares only a summary of each call's arguments. Here, both executions are in one process, so their
arguments can be compared whole.
"""

import io
import logging
import pickle
from collections import deque
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import fields
from datetime import date, time, timedelta
from decimal import Decimal
from hashlib import sha256
from pathlib import PurePath
from time import monotonic
from typing import Any, cast
from uuid import UUID, uuid4

from django_durable.core import compat, formats
from django_durable.core.headers import Headers
from django_durable.core.run import Completed, Failed, Outcome, Run
from django_durable.core.states import Status
from django_durable.declarations.registry import Call, workflows
from django_durable.exceptions import (
    ControlFlow,
    DeadlinePassed,
    InvalidOption,
    NotSerializable,
    PayloadTooLarge,
    PayloadUnreadable,
)
from django_durable.exceptions.causes import walk_causes
from django_durable.inspection.dry_run import OTHER_VALUE, call_and_compare
from django_durable.models import WorkflowStatus
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.payloads import serializer
from django_durable.payloads.classes import is_dataclass, is_namedtuple
from django_durable.payloads.outlines import build_outline
from django_durable.payloads.pydantic_models import is_model
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.dry_run import DryContext, create_dry_body
from django_durable.workflows.faults import is_deploy_error
from django_durable.workflows.replay.history import read_history
from django_durable.workflows.runtime.lines import find_current_line
from django_durable.workflows.runtime.own_code import is_own_class

PATIENCE = 10.0  # seconds that a replay gets, beyond twice the time of the execution
# With these errors, the package has refused the run's arguments or its outcome.
NOT_FROM_FUNCTION = (InvalidOption, NotSerializable, PayloadTooLarge, PayloadUnreadable)
OTHER_LOOP = "is bound to a different event loop"
DIFFERS = (
    "Workflow {name!r} did something else when it was replayed: {difference}.\n"
    "A workflow function may depend only on its arguments and on the results of its durable calls. Look for "
    "a global, a mock, a traceback, the clock or chance, and get that value from a step. If the test itself "
    "causes the difference, pass replay=False."
)


class ReplayDiffers(AssertionError):
    """A workflow has ended in a test, and its replay has made other calls or had another result."""


class FinalReplays:
    """Notes the calls of the runs that a test executes, and replays those that end."""

    def __init__(self) -> None:
        self._hashes: dict[str, dict[int, bytes]] = {}  # by run id and step number
        self._problems: list[str] = []

    def note_call(self, run: Run, number: int, called: str, call: Call) -> None:
        self._hashes.setdefault(run.id, {})[number] = _hash(call, run.name)

    def check(self, run: Run, outcome: Outcome, seconds: float, using: str) -> None:
        """Replay the run if this execution, which took `seconds`, has ended it."""
        hashes = self._hashes.pop(run.id, {})
        if _should_replay(run, outcome):
            with _without_logs():
                if difference := _find_difference(run, outcome, hashes, 2 * seconds + PATIENCE, using):
                    self._problems.append(DIFFERS.format(name=run.name, difference=difference))

    def raise_first_problem(self) -> None:
        if self._problems:
            raise ReplayDiffers(self._problems[0])


def _should_replay(run: Run, outcome: Outcome) -> bool:
    if isinstance(outcome, Failed):
        error = outcome.cause
        if error is None or isinstance(error, NOT_FROM_FUNCTION) or is_deploy_error(error, run):
            return False
    elif not isinstance(outcome, Completed):
        return False
    return run.rules > formats.FOUR_RULES and run.name != UNDO_WORKFLOW and not workflows.is_task(run.name)


def _find_difference(run: Run, outcome: Outcome, hashes: dict[int, bytes], timeout: float, using: str) -> str:
    if (body := _create_body(run, using)) is None:
        return ""
    changed: list[str] = []

    def compare(run: Run, number: int, called: str, call: Call) -> None:
        if number in hashes and hashes[number] != _hash(call, run.name):
            changed.append(f"it called {called!r} ({find_current_line()}) with other arguments")

    context = cast(DryContext, body.context)
    context.host.on_call = compare
    context.stop.due = monotonic() + timeout
    cause, details = call_and_compare(body, _build_row(context.run, outcome)) or ("", "")
    return changed[0] if changed else _compare_ends(context, outcome, (details or cause).rstrip("."))


def _create_body(run: Run, using: str) -> Body | None:
    """Return the body for a dry run, or None if the run has been deleted.

    Loading its whole row in a read-only transaction would cost more than executing a short workflow.
    """
    rows = WorkflowStatus.objects.using(using).filter(pk=run.id)
    # The execution may have added headers, or converted the run to the project's serializer.
    for headers, given, tag in rows.values_list("headers", "input", "serialization"):
        run = run._replace(headers=Headers(headers), input=given, serialization=tag)
        run = run._replace(token=uuid4(), has_history=True, deadline_us=None)
        return create_dry_body(workflows.get(run.name), run, read_history(run.id, using), using)
    return None


def _build_row(run: Run, outcome: Outcome) -> WorkflowStatus:
    row = WorkflowStatus(id=run.id, name=run.name, serialization=run.serialization)
    if isinstance(outcome, Completed):
        row.status, row.output = Status.SUCCESS, outcome.output
    elif isinstance(outcome, Failed):
        row.status, row.error = Status.ERROR, outcome.error
    return row


def _compare_ends(context: DryContext, outcome: Outcome, divergence: str) -> str:
    error, run = context.error, context.run
    if isinstance(error, DeadlinePassed):
        return "it didn't end, so it seems to wait for something that a step does in this process"
    causes = [] if error is None else walk_causes(error)
    if any(type(each) is RuntimeError and OTHER_LOOP in str(each) for each in causes):
        return ""  # It shares a lock with other runs. That works in a worker, which has only one loop.
    # A run that has failed may have got further than its history, because a step's Fail isn't recorded.
    if not isinstance(outcome, Completed):
        return divergence
    if isinstance(error, ControlFlow) and not divergence:
        return f"the recorded run returned, but the replay went on to {context.stopped_at}"
    if divergence == OTHER_VALUE:
        recorded = serializer.decode(outcome.output, run.serialization)
        return "" if _hash(recorded, run.name) == _hash(context.result, run.name) else divergence
    return divergence


@contextmanager
def _without_logs() -> Iterator[None]:
    """Keep a test from seeing the function's log lines twice."""
    before = compat.get_disabled_level()
    logging.disable(logging.CRITICAL)
    try:
        yield
    finally:
        logging.disable(before)


def _hash(value: object, workflow: str) -> bytes:
    data = io.BytesIO()
    try:
        ValuePickler(data, workflow).dump(value)
    except RecursionError, ValueError:  # A value contains itself, so only a worker's comparison applies.
        return b""
    return sha256(data.getbuffer()).digest()


class ValuePickler(pickle.Pickler):
    """Writes the same bytes for equal data. It leaves out the objects that aren't data, such as a client."""

    def __init__(self, file: io.BytesIO, workflow: str) -> None:
        super().__init__(file)
        self.fast = True  # Otherwise the bytes depend on which of the equal values are the same object.
        self._workflow = workflow

    def reducer_override(self, value: Any) -> Any:
        """Pickle calls this for all but the built-in types."""
        return NotImplemented if value is tuple else (tuple, (self._list_parts(value),))

    def _list_parts(self, value: Any) -> list[Any]:
        kind = type(value)  # isinstance() would evaluate a lazy object.
        if issubclass(kind, date | time | timedelta | Decimal | UUID | PurePath):
            return [str(value)]
        if issubclass(kind, str):
            return [str.encode(value, errors="surrogatepass")]
        if issubclass(kind, dict | frozendict):
            return [*value.items()]
        if kind is deque or is_namedtuple(kind):
            return [*value]
        # A library's classes may note the time, as the messages of an agent do.
        if is_own_class(kind, self._workflow):
            if is_dataclass(kind):
                return [getattr(value, each.name, None) for each in fields(kind) if each.compare]
            if is_model(kind):
                return [*value]
        return build_outline(value)
