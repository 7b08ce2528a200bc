"""Assertions about runs: that they are enqueued, and that they survive crashes."""

import inspect
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager, suppress
from heapq import merge
from typing import Any, NamedTuple

from asgiref.sync import sync_to_async
from django.db import connections, transaction
from django.db.transaction import TransactionManagementError

from django_durable.core import compat
from django_durable.core.states import ACTIVE, Status
from django_durable.database import routing
from django_durable.declarations.registry import get_signature, workflows
from django_durable.exceptions import InvalidOption, UnknownWorkflow
from django_durable.exceptions.messages import quoted
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.errors import root_cause
from django_durable.runs.reasons.causes import Cause
from django_durable.runs.reasons.waiting import why_waiting
from django_durable.testing.clock import freeze, refuse_in_production, shift
from django_durable.testing.draining import CommitCallbacks, Drain
from django_durable.testing.eager_mode import eager
from django_durable.testing.faults import CrashPoint, CrashPoints
from django_durable.workflows.calls.base import find_database
from django_durable.workflows.runtime.driver import await_from_sync

NOT_STARTED = (Status.DELAYED, Status.ENQUEUED)
MAX_SHIFTS = 200  # how often assert_survives() skips to the next timer before it gives up
NOT_REACHED = (
    "that point was not reached this time, so the runs depend on something besides the database. Reset it in "
    "start()."
)
UNFINISHED = "not all runs finished. Send the messages that they wait for in start(), or cancel them there."


class Enqueued(NamedTuple):
    """A run that has not started yet, and its arguments."""

    id: str
    name: str
    args: tuple[Any, ...]
    kwargs: dict[str, Any]


def enqueued(workflow: Any = None, *, queue: str | None = None) -> list[Enqueued]:
    """Return the delayed and queued runs, in the order in which they were enqueued.

    Pass a task or a workflow (or its name), or a queue, to filter them. Each result has an `id`, a `name`,
    `args` and `kwargs`.

    Example::

        fulfil.enqueue(42)
        assert enqueued(fulfil)[-1].args == (42,)
    """
    rows = WorkflowStatus.objects.filter(status__in=NOT_STARTED)
    if workflow is not None:
        rows = rows.filter(name__in=workflows.list_names(_get_name(workflow)))
    if queue is not None:
        rows = rows.filter(queue=queue)
    rows = rows.order_by("created_at", "seq", "id")
    found = merge(*(rows.using(alias) for alias in routing.visible()), key=lambda row: row.created_at)
    return [
        Enqueued(row.id, row.name, *serializer.decode_call(row.input, row.serialization)) for row in found
    ]


def assert_enqueued(workflow: Any, *args: Any, **kwargs: Any) -> Enqueued:
    """Assert that a run with exactly these arguments is waiting to start, and return the first match.

    If the workflow is registered in this process, it does not matter whether an argument was passed by
    position, passed by keyword or left at its default. A task's arguments must match as they were written.

    Example::

        fulfil.enqueue(42)
        assert_enqueued(fulfil, order_id=42)
    """
    found = enqueued(workflow)
    wanted = _normalize_call(workflow, args, kwargs)
    for run in found:
        if _normalize_call(workflow, run.args, run.kwargs) == wanted:
            return run
    calls = "\n".join(f"  {run.args!r} {run.kwargs!r}" for run in found) or "  none"
    raise AssertionError(
        f"No run of {_get_name(workflow)!r} is enqueued with {args!r} {kwargs!r}. Enqueued runs:\n{calls}"
    )


def assert_not_enqueued(workflow: Any) -> None:
    """Assert that no run of the workflow is waiting to start."""
    found = enqueued(workflow)
    if found:
        raise AssertionError(f"{len(found)} runs of {_get_name(workflow)!r} are enqueued: {found!r}")


def assert_survives(start: Callable[[], object], *, check: Callable[..., object]) -> list[str]:
    """Assert that `check` passes no matter where a worker crashes. Return the crash points that were tried.

    `start` is a function that enqueues the runs. They are executed to the end, skipping sleeps and delays:
    first without a crash, and then once for each crash point. Each time, `check` is called and the databases
    are rolled back.

    `check` may take the return value of `start` as an argument. It fails by raising an exception or returning
    a false value other than None. The assertion also fails if a replay doesn't match the recorded steps, or
    if a crash changes which runs succeed.

    Example::

        assert_survives(
            lambda: fulfil.enqueue(42),
            check=lambda run: run.status == Status.SUCCEEDED,
        )
    """
    for name, function in {"start": start, "check": check}.items():
        if not callable(function):
            raise InvalidOption(f"{name} must be a function, such as a lambda, got {quoted(function)}")
    refuse_in_production("assert_survives()")
    with eager(False), freeze():
        plain = _run_trial(start, check)
        for point in plain.points:
            _run_trial(start, check, point, plain)
    return list(map(str, plain.points))


aassert_survives = sync_to_async(assert_survives)


class Trial(NamedTuple):
    """The result of one pass of `assert_survives()`, which executes the runs with at most one crash."""

    points: list[CrashPoint]
    endings: Counter[tuple[str, str]]  # the runs that did not succeed, by workflow name and status


def _run_trial(
    start: Callable[[], object],
    check: Callable[..., object],
    crash: CrashPoint | None = None,
    plain: Trial | None = None,
) -> Trial:
    """Execute the test's runs once, with an optional simulated crash, then call `check` and roll back."""
    with _rolled_back():
        earlier = {(row.id, row.status) for row in _find_unsuccessful()}
        details = ""
        try:
            with CrashPoints(crash) as points:
                callbacks, value = CommitCallbacks(), _call(start)
                callbacks.run()
                _execute_to_the_end()
            rows = [row for row in _find_unsuccessful() if (row.id, row.status) not in earlier]
            trial = Trial(points.reached, Counter((row.name, row.status) for row in rows))
            # `plain` is the earlier trial without a crash, for comparison.
            details = "".join(
                f"\n  {line}" for line in [*_describe_repeats(trial, plain), *map(_describe_run, rows[:5])]
            )
            problem = _find_problem(points, trial, plain) or _call_check(check, value)
        except Exception as error:
            # If a failed query has broken the transaction, show that query's error.
            shown = error.__cause__ or error if isinstance(error, TransactionManagementError) else error
            message = f"{_describe_trial(crash)}: {type(shown).__name__}: {shown}{details}"
            raise AssertionError(message) from error
        except BaseException as error:  # such as that of pytest.fail()
            error.add_note(_describe_trial(crash))
            raise
    if problem:
        raise AssertionError(f"{_describe_trial(crash)}: {problem}{details}")
    return trial


@contextmanager
def _rolled_back() -> Iterator[None]:
    with ExitStack() as stack:
        for alias in connections:
            with suppress(AssertionError):  # Django raises this for databases that the test may not use.
                stack.enter_context(compat.atomic_as_test_case(alias))
                stack.callback(transaction.set_rollback, True, alias)
        yield


def _execute_to_the_end() -> None:
    """Execute runs, and skip to the next timer whenever none is ready."""
    with Drain() as draining:
        for _ in range(MAX_SHIFTS):
            wait = draining.execute_until_timer()
            if wait is None:
                return
            shift(wait)


def _find_unsuccessful() -> list[WorkflowStatus]:
    rows = WorkflowStatus.objects.exclude(status=Status.SUCCESS).order_by("created_at")
    return [row for using in routing.visible() for row in rows.using(using)]


def _find_problem(points: CrashPoints, trial: Trial, plain: Trial | None) -> str:
    if points.divergences:
        return points.divergences[0]
    if points.chosen is not None and points.chosen not in points.reached:
        return NOT_REACHED
    if plain is not None and trial.endings != plain.endings:
        return "the runs did not end as they do without a crash."
    if any(status in ACTIVE for _, status in trial.endings):
        return UNFINISHED
    return "" if points.reached else "no run was executed. start() has to enqueue one."


def _call_check(check: Callable[..., object], value: object) -> str:
    takes_value = any(each.default is each.empty for each in get_signature(check).parameters.values())
    result = _call(check, value) if takes_value else _call(check)
    return "" if result is None or result else f"check() returned {result!r}."


def _call(function: Callable[..., object], *args: object) -> object:
    value = function(*args)
    return await_from_sync(value) if inspect.isawaitable(value) else value


def _describe_trial(crash: CrashPoint | None) -> str:
    return "Without a crash" if crash is None else f"With a crash {crash}"


def _describe_repeats(trial: Trial, plain: Trial | None) -> list[str]:
    """Return a message for each step that the crash in `trial` caused to start again."""
    extra = set(trial.points) - set((plain or trial).points)
    return sorted({f"Step {point.step!r} was started again." for point in extra if point.moment == "before"})


def _describe_run(row: WorkflowStatus) -> str:
    if row.status in ACTIVE:
        reasons = why_waiting(row.id, find_database(row.id))
        why = " ".join(reason.text for reason in reasons if reason.cause != Cause.NO_WORKER)
    else:
        failure = root_cause(row.error or "")
        why = f"{failure.type}: {failure.message}"
    return f"{row.name} is {row.status}. {why}"


def _normalize_call(workflow: Any, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    try:
        declaration = getattr(workflow, "declaration", None) or workflows.get(_get_name(workflow))
        return declaration.arguments(args, kwargs)
    except UnknownWorkflow, TypeError:  # The workflow is not registered, or the arguments don't match.
        return args, kwargs


def _get_name(workflow: Any) -> str:
    """Return the name that a workflow's or task's runs have. A task's own `name` omits its module."""
    if isinstance(workflow, str):
        return workflow
    return str(getattr(workflow, "run_name", None) or getattr(workflow, "module_path", None) or workflow.name)
