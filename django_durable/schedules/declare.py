"""The `@schedule` decorator, and `occurrence()`, which tells a run the time for which it was scheduled."""

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass
from datetime import datetime, timedelta, tzinfo
from typing import Any, Protocol

from django.utils.timezone import get_default_timezone_name

from django_durable.core.cron import LONGEST_NAME, build_times
from django_durable.core.cron_lines import read_cron
from django_durable.core.instants import time_zone
from django_durable.core.options import Options
from django_durable.core.validators import check_identifier, check_optional_duration, invalid
from django_durable.declarations.placement import check_not_wrapped
from django_durable.declarations.registry import Call, WorkflowDeclaration, workflows
from django_durable.declarations.sources import Source
from django_durable.exceptions import DuplicateDeclaration, InvalidOption
from django_durable.exceptions.messages import quoted
from django_durable.workflows.runtime.context import enclosing_workflow

CATCH_UP = ("none", "latest", "all")


class Schedulable(Protocol):
    """Anything that can be scheduled: a workflow, the result of its `using()`, or a task."""

    @property
    def declaration(self) -> WorkflowDeclaration: ...
    @property
    def options(self) -> Options: ...


@dataclass(frozen=True, kw_only=True)
class DeclaredSchedule:
    """The validated arguments of one `@schedule`."""

    name: str
    target: Schedulable
    origin: str  # the dotted path of the function
    source: Source
    cron: str | None
    every: timedelta | None
    timezone: str
    call: Call
    catch_up: str
    jitter: timedelta | None

    def __post_init__(self) -> None:
        check_identifier("schedule name", self.name, max_bytes=LONGEST_NAME)
        build_times(self.cron, self.every, self.timezone)
        check_catch_up(self.catch_up)


def check_catch_up(given: str) -> str:
    if given not in CATCH_UP:
        raise invalid("catch_up", f"one of {', '.join(CATCH_UP)}", given)
    return given


def check_zone_is_used(every: object, timezone: str | tzinfo | None) -> None:
    """Raise InvalidOption for a time zone with an interval, which counts in UTC and would ignore it."""
    if every is not None and timezone is not None and str(timezone).upper() != "UTC":
        raise InvalidOption(
            f"an interval doesn't follow a time zone; remove timezone={quoted(timezone)}, or use cron"
        )


declared: dict[str, DeclaredSchedule] = {}


def schedule[S](
    *,
    cron: str | None = None,
    every: timedelta | float | str | None = None,
    timezone: str | tzinfo | None = None,
    name: str | None = None,
    args: Iterable[Any] = (),
    kwargs: Mapping[str, Any] | None = None,
    catch_up: str = "latest",
    jitter: timedelta | float | str | None = None,
) -> Callable[[S], S]:
    """Start a task or a workflow at set times. Put this decorator above `@task` or `@workflow`.

    Pass either `cron` or `every`. Each occurrence gets one run, however many workers you have.

    Args:
        cron: A cron expression with five fields, or six with the seconds first.
        every: An interval of at least one second. It counts from the start of 1970 in UTC, so `every=3600`
            runs on the hour.
        timezone: The time zone for `cron`, or its name. Defaults to the `TIME_ZONE` setting.
        name: The schedule's name. Defaults to that of the task or workflow, so you need it if one function
            has several schedules.
        args: The positional arguments of each run. Defaults to `()`.
        kwargs: The keyword arguments of each run. By default, there are none.
        catch_up: What happens to occurrences that were missed while no worker was running. Defaults to
            `"latest"`, which runs the last one. `"all"` runs each of them, and `"none"` skips them.
        jitter: The maximum random delay of a run. By default, runs aren't delayed.

    Example::

        @schedule(cron="0 7 * * mon-fri", timezone="Europe/Berlin")
        @task
        def reconcile_payments():
            payments.reconcile(until=schedules.occurrence())
    """

    def declare(target: S) -> S:
        check_zone_is_used(every, timezone)
        call = (tuple(args), dict(kwargs or {}))
        starts, source = _check_target(target, call)
        _add(
            DeclaredSchedule(
                name=source.name if name is None else name,
                target=starts,
                origin=source.origin,
                source=Source(source.function),
                cron=None if cron is None else read_cron(cron),
                every=check_optional_duration("every", every),
                timezone=get_default_timezone_name() if timezone is None else time_zone(timezone).key,
                call=call,
                catch_up=catch_up,
                jitter=check_optional_duration("jitter", jitter),
            )
        )
        return target

    return declare


def _check_target(target: Any, call: Call) -> tuple[Schedulable, Any]:
    """Raise TypeError unless `target` is a workflow or task that can be scheduled with these arguments.

    Return the object to enqueue, and one with its `name`, `origin` and `function`. Unlike a task's
    declaration, these are available while its module is still being imported.
    """
    if hasattr(type(target), "as_scheduled"):
        task = target.as_scheduled(*call)
        return task, task
    check_not_wrapped(target, "workflow")
    declaration = getattr(target, "declaration", None)
    if not isinstance(declaration, WorkflowDeclaration):
        raise TypeError(
            f"@schedule must be placed directly above @workflow or a @task of DurableBackend, got "
            f"{quoted(target)}. Any other decorator belongs below those, directly above the function."
        )
    declaration.check_call(*call)
    return target, declaration


def _add(new: DeclaredSchedule) -> None:
    """Register a schedule. A duplicate name is an error unless its module is being reloaded."""
    old = declared.get(new.name)
    if old is not None and (old.origin != new.origin or _is_repeated(old.source, new.source)):
        raise DuplicateDeclaration(
            f"two schedules have the name {new.name!r}: {old.origin} and {new.origin}. "
            'Rename one with @schedule(name="…").'
        )
    declared[new.name] = new


def _is_repeated(old: Source, new: Source) -> bool:
    return old.conflicts_with(new) or (old.function is new.function and not old.is_reloaded)


@dataclass
class ScheduleTarget:
    """The workflow that a schedule starts, and the options of each run."""

    declaration: WorkflowDeclaration
    options: Options


def resolve_target(given: Any, call: Call) -> ScheduleTarget:
    """Return the `ScheduleTarget` for `given`, which is a workflow, a task or the name of either.

    Raise UnknownWorkflow for an unknown name. Raise TypeError for any other kind of object, or if the
    function doesn't accept the (args, kwargs) in `call`.
    """
    check_not_wrapped(given, "workflow")
    found = workflows.get(given) if isinstance(given, str) else given
    if hasattr(found, "as_scheduled"):  # The keys of a task depend on its arguments.
        found = found.as_scheduled(*call)
    declaration = getattr(found, "declaration", found)
    if not isinstance(declaration, WorkflowDeclaration):
        raise TypeError(f"expected a workflow or a task of DurableBackend, got {quoted(given)}")
    declaration.check_call(*call)
    return ScheduleTarget(declaration, found.options)


def occurrence() -> datetime | None:
    """Return the time, in UTC, for which the current run was scheduled, even if it started late.

    Return None if the run was not started by a schedule.
    """
    context = enclosing_workflow()
    return None if context is None else context.run.headers.occurrence
