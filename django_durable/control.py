"""Functions that manage runs and queues, for the admin, the management commands and operators.

A verb takes many ids or handles, or one, changes the runs whose status allows it and returns their ids; for
one alone it raises WorkflowNotFound or TransitionRefused. Called in a workflow body, each is a recorded step.
Each has an async twin with the prefix `a`.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from contextlib import AbstractContextManager
from dataclasses import fields
from datetime import datetime, timedelta
from functools import partial
from typing import Any, TypeVar

from django_durable.core.options import Options
from django_durable.core.validators import check_identifier, check_priority
from django_durable.database import routing
from django_durable.diagnostics import waiting as reasons
from django_durable.diagnostics.reasons import Cause, Reason
from django_durable.diagnostics.stats import QueueAtWork, queues_at_work
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted, suggestion
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.executor import set_latest
from django_durable.models.queue import QueueQuerySet
from django_durable.runs import commands, restart
from django_durable.runs.enqueue import attributes_text
from django_durable.workflows import dry_run as replaying
from django_durable.workflows.calls import base as calls
from django_durable.workflows.calls.events import events_of
from django_durable.workflows.calls.handle import Handle, RecordedStep, addresses_of, each_of, read_steps
from django_durable.workflows.dry_run import Replay
from django_durable.workflows.filters import Counts, Filters, count, find
from django_durable.workflows.replay.records import at_once
from django_durable.workflows.runtime.context import refuse_inside
from django_durable.workflows.runtime.driver import perform, twin

__all__ = ["Cause", "Counts", "Filters", "QueueAtWork", "Reason", "RecordedStep"]

FILTERS = tuple(each.name for each in fields(Filters))
T = TypeVar("T")
Runs = str | Handle | Iterable[str | Handle]


def cancel(ids: Runs, *, reason: str = "", cascade: bool = False) -> list[str]:
    """Cancel runs that have not ended; `cascade` also cancels the runs that they started.

    If a body cancels its own run too, it ends here, after the others are cancelled.
    """
    changed: list[str] = calls.cancel(addresses_of(ids), reason=reason, cascade=cascade)
    return changed


def resume(ids: Runs, *, queue: str | None = None) -> list[str]:
    """Let cancelled, parked or queued runs go on, in another queue if `queue` is given."""
    return _do("resume", ids, partial(restart.resume, queue=queue))


def retry(ids: Runs) -> list[str]:
    """Let failed runs go on from the step that failed."""
    return _do("retry", ids, restart.retry)


def rewind(ids: Runs, *, to_step: int | None = None) -> list[str]:
    """Let ended runs go on from step `to_step`; None keeps their whole history."""
    return _do("rewind", ids, partial(restart.rewind, to_step=to_step))


def fork(
    ids: Runs, *, from_step: int | None = 1, new_id: str | None = None, app_version: str | None = None
) -> list[str]:
    """Start copies that go on from step `from_step`, and return their ids; None copies the whole history."""
    if new_id is not None and len(ids := each_of("workflow id", ids)) != 1:
        raise InvalidOption("new_id names one copy, so it needs one original")
    return _do(
        "fork",
        ids,
        partial(commands.fork, from_step=from_step, new_id=new_id, app_version=app_version),
    )


def delete(ids: Runs) -> list[str]:
    """Delete runs that have ended, with all their records."""
    return _do("delete", ids, commands.delete)


def set_delay(
    ids: Runs, *, delay: timedelta | float | None = None, run_at: datetime | None = None
) -> list[str]:
    """Let runs that have not started start after `delay`, or at `run_at`."""
    options = Options(delay=delay, run_at=run_at)
    return _do("set_delay", ids, partial(commands.postpone, options=options))


def set_priority(ids: Runs, priority: int) -> list[str]:
    """Change the priority of runs that have not ended; their position within it stays."""
    wanted = check_priority(priority)
    return _do("set_priority", ids, partial(commands.edit, priority=wanted, attributes=None))


def set_attributes(ids: Runs, attributes: Mapping[str, Any]) -> list[str]:
    """Replace the attributes of runs."""
    text = attributes_text(Options(attributes=attributes))
    return _do("set_attributes", ids, partial(commands.edit, priority=None, attributes=text))


def list_workflows(filters: Filters | None = None, **given: Any) -> list[WorkflowStatus]:
    """Return the runs that fit all filters, the newest first; payloads are loaded on access."""
    wanted = _filters(filters, given)
    return _read("list_workflows()", partial(find, wanted))


def counts(filters: Filters | None = None, *, by: str | Iterable[str] = ("status",), **given: Any) -> Counts:
    """Count the runs that fit all filters, grouped by one or more columns."""
    wanted, columns = _filters(filters, given), tuple(each_of("what to count by", by))
    return _read("counts()", partial(count, wanted, columns))


def queues() -> list[QueueAtWork]:
    """Return for each queue how many runs wait and run, up to 100,000, and how long the oldest has waited."""
    return _read("queues()", queues_at_work)


def steps(run: str | Handle) -> list[RecordedStep]:
    """Return the recorded steps of a run in order; empty if there is no such run."""
    return _read_run("steps()", read_steps, run)


def events(run: str | Handle) -> dict[str, Any]:
    """Return the events that a run has set, as a dict of values by key."""
    return _read_run("events()", events_of, run)


def why_waiting(workflow_id: str | Handle) -> tuple[Reason, ...]:
    """Return the reasons why a run does not run now; empty if it runs or has ended.

    Reasons that need you to act come first. `str()` gives each as text. Raises WorkflowNotFound.
    """
    return _read_run("why_waiting()", reasons.why_waiting, workflow_id)


def why_queue_waits(queue: str) -> tuple[Reason, ...]:
    """Return the reasons why the first run of a queue does not start; empty if none is queued."""
    name = check_identifier("queue name", queue)
    using = Queue.objects.for_queue(name).db
    return _read("why_queue_waits()", partial(reasons.why_queue_waits, name), using)


def pause(queues: str | Iterable[str]) -> int:
    """Start no more runs of these queues; runs that execute go on. Returns how many were not paused before.

    If one of the queues does not exist, this raises Queue.DoesNotExist and pauses none.
    """
    names = _queue_names(queues)
    changed: int = calls.as_step("pause", lambda: sum(rows.pause() for rows in _existing(names)))
    return changed


def unpause(queues: str | Iterable[str]) -> int:
    """Start runs of these queues again. Returns how many were paused.

    If one of the queues does not exist, this raises Queue.DoesNotExist and changes none.
    """
    names = _queue_names(queues)
    changed: int = calls.as_step("unpause", lambda: sum(rows.unpause() for rows in _existing(names)))
    return changed


def set_latest_version(name: str) -> None:
    """Choose the registered version that runs without a version go to; raises AppVersion.DoesNotExist."""
    version = check_identifier("app version", name)
    promoted: Any = calls.as_step("set_latest_version", lambda: set_latest(version))
    return promoted  # None, or an awaitable for the async twin


def replay(workflow_id: str | Handle) -> Replay:
    """Run the current code against the history of a run, without writing anything."""
    run = Handle(workflow_id)
    with routing.DatabaseScope(run.using):
        return replaying.replay(run.id, run.using)


def handle(workflow_id: str | Handle) -> Handle:
    """Return the handle of a run, without checking that it exists."""
    return Handle(workflow_id)


def use_database(alias: str) -> AbstractContextManager[None]:
    """Let a `with` block list, look up and change things in this database only; enqueues are still routed."""
    refuse_inside("control.use_database()")
    if alias not in (known := routing.aliases()):
        raise InvalidOption(f"The database {quoted(alias)} holds no queues. Choose from {', '.join(known)}.")
    return routing.DatabaseScope(alias, pinned=True)


def _read_run(call: str, read: Callable[[str, str], T], given: str | Handle) -> T:
    run = Handle(given)
    return _read(call, lambda _: read(run.id, run.using))


def _read(call: str, read: Callable[[str], T], alias: str | None = None) -> T:
    """Call `read` with the database alias. Refused in a body, because a replay could read other data."""
    refuse_inside(f"control.{call}")
    using = alias or routing.current()
    found: T = perform(call, lambda: at_once(lambda: read(using)))
    return found


def _do(verb: str, ids: Runs, act: Callable[..., list[str]]) -> list[str]:
    runs = addresses_of(ids)
    changed: list[str] = calls.as_step(verb, lambda: calls.change_each(runs, act))
    return changed


def _filters(filters: object, given: Mapping[str, Any]) -> Filters:
    for name in given:
        if name not in FILTERS:
            raise InvalidOption(f"there is no filter {name!r}{suggestion(name, FILTERS, 'filters')}")
    if filters is None:
        return Filters(**given)
    if not isinstance(filters, Filters):
        raise InvalidOption(f"filters are given by name, or as one Filters; it is {quoted(filters)}")
    if given:
        raise InvalidOption(f"give one Filters, or filters by name ({', '.join(given)}), not both")
    return filters


def _queue_names(queues: str | Iterable[str]) -> list[str]:
    return [check_identifier("queue name", name) for name in each_of("queue name", queues)]


def _existing(names: list[str]) -> list[QueueQuerySet]:
    groups: dict[str, list[str]] = {}
    for name in names:
        groups.setdefault(Queue.objects.for_queue(name).db, []).append(name)
    rows = [Queue.objects.using(using).filter(pk__in=group) for using, group in groups.items()]
    missing = sorted(set(names).difference(*(each.values_list("pk", flat=True) for each in rows)))
    if missing:
        raise Queue.DoesNotExist(f"there is no queue {', '.join(map(repr, missing))}; no queue was changed")
    return rows


acancel = twin(cancel)
aresume = twin(resume)
aretry = twin(retry)
arewind = twin(rewind)
afork = twin(fork)
adelete = twin(delete)
aset_delay = twin(set_delay)
aset_priority = twin(set_priority)
aset_attributes = twin(set_attributes)
alist_workflows = twin(list_workflows)
acounts = twin(counts)
aqueues = twin(queues)
asteps = twin(steps)
aevents = twin(events)
awhy_waiting = twin(why_waiting)
awhy_queue_waits = twin(why_queue_waits)
apause = twin(pause)
aunpause = twin(unpause)
aset_latest_version = twin(set_latest_version)
