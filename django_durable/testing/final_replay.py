"""Replays each workflow that ends in a test, in order to find the values that vary between its executions."""

import logging
from collections.abc import Iterator
from contextlib import contextmanager
from time import monotonic
from typing import cast
from uuid import uuid4

from django_durable.core import compat, formats
from django_durable.core.headers import Headers
from django_durable.core.run import Completed, Failed, Outcome, Run
from django_durable.core.states import Status
from django_durable.declarations.registry import workflows
from django_durable.exceptions import (
    ArgumentsChanged,
    AsyncBodyNeeded,
    ControlFlow,
    DeadlinePassed,
    InvalidOption,
    NotSerializable,
    PayloadTooLarge,
    PayloadUnreadable,
)
from django_durable.exceptions.causes import walk_causes
from django_durable.inspection.divergences import OTHER_VALUE, call_and_compare
from django_durable.models import WorkflowStatus
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.payloads import serializer
from django_durable.workflows.bodies.base import Body
from django_durable.workflows.dry_run import DryContext, create_dry_body
from django_durable.workflows.faults import is_deploy_error
from django_durable.workflows.replay.history import read_history

PATIENCE = 10.0  # seconds that a replay gets, beyond twice the time of the execution
# With these errors, the package has refused the run's arguments or its outcome.
NOT_FROM_FUNCTION = (InvalidOption, NotSerializable, PayloadTooLarge, PayloadUnreadable)
OTHER_LOOP = "is bound to a different event loop"
DIFFERS = (
    "Workflow {name!r} did something else when it was replayed: {difference}.\n"
    "A workflow function may depend only on its arguments and on the results of its durable calls. Look for "
    "a global, an object that a step has changed, a mock, a traceback, the clock or chance, and get that "
    "value from a step. If the test itself causes the difference, pass replay=False."
)


class ReplayDiffers(AssertionError):
    """A workflow has ended in a test, and its replay has made other calls or had another result."""


class FinalReplays:
    """Replays the runs that end in a test, and collects their differences."""

    def __init__(self) -> None:
        self._problems: list[str] = []

    def check(self, run: Run, outcome: Outcome, seconds: float, using: str) -> None:
        """Replay the run if this execution, which took `seconds`, has ended it."""
        if _should_replay(run, outcome):
            with _without_logs():
                if difference := _find_difference(run, outcome, 2 * seconds + PATIENCE, using):
                    self._problems.append(DIFFERS.format(name=run.name, difference=difference))

    def raise_first_problem(self) -> None:
        if self._problems:
            raise ReplayDiffers(self._problems[0])


def _should_replay(run: Run, outcome: Outcome) -> bool:
    if isinstance(outcome, Failed):
        error = outcome.cause
        if error is None or isinstance(error, NOT_FROM_FUNCTION) or is_deploy_error(error, run):
            return False
        if isinstance(error, AsyncBodyNeeded):  # The error already says that the order of the calls can vary.
            return False
    elif not isinstance(outcome, Completed):
        return False
    return run.rules > formats.FOUR_RULES and run.name != UNDO_WORKFLOW and not workflows.is_task(run.name)


def _find_difference(run: Run, outcome: Outcome, timeout: float, using: str) -> str:
    if (body := _create_body(run, using)) is None:
        return ""
    context = cast(DryContext, body.context)
    context.stop.due = monotonic() + timeout
    found = call_and_compare(body, _build_row(context.run, outcome))
    if context.mismatches:
        return _describe_call(context.mismatches[0])
    return _compare_ends(context, outcome, (found[0].details or found[0].cause).rstrip(".") if found else "")


def _describe_call(error: BaseException) -> str:
    """Describe a mismatch without its advice, which is about deploys."""
    if isinstance(error, ArgumentsChanged):
        return (
            f"it called {error.called!r} ({error.line}) with other arguments: {', '.join(error.parameters)}"
        )
    return str(error).partition(". ")[0]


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
        return "" if context.hasher.create_writer().are_equal(recorded, context.result) else divergence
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
