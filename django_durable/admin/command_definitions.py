"""The admin's commands on runs, each with its permission, labels and allowed statuses."""

from __future__ import annotations

import logging
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from typing import Any, NamedTuple

from django.contrib import messages
from django.utils.translation import gettext as _
from django.utils.translation import gettext_lazy, ngettext

from django_durable import control
from django_durable.admin.display import WORDS
from django_durable.database.error_codes import succeeds_later
from django_durable.database.transactions import in_transaction, is_conflict, is_locked
from django_durable.exceptions import TransitionRefused, WorkflowNotFound
from django_durable.models import WorkflowStatus
from django_durable.payloads.redaction import redacts
from django_durable.statuses import TRANSITIONS, Status

BATCH = 1000  # runs per statement, so that no lock is held for long
MOST_TRACEBACKS = 3  # for each batch: one cause may fail all its runs

logger = logging.getLogger("django_durable.admin")


@dataclass(frozen=True, slots=True, kw_only=True)
class CommandInput:
    """The user who issues a command, and its parameters."""

    by: str
    from_step: int = 1


@dataclass(frozen=True, slots=True, kw_only=True)
class RunCommand:
    """A command on runs. `name` appears in URLs; `does` explains the effect on the confirmation page."""

    name: str
    permission: str
    label: Any
    done: Any
    does: Any
    sources: frozenset[Status]
    act: Callable[[list[str], CommandInput], list[str]]

    def allows(self, status: str) -> bool:
        return status in self.sources

    def fits_list(self, status: str | None) -> bool:
        """Whether a list with this status filter can contain runs that the command applies to."""
        return status is None or status not in WORDS or self.allows(status)

    def why_not(self, status: str) -> str:
        """Return why the command does not apply to this status; empty if it does."""
        if self.allows(status):
            return ""
        fit = ", ".join(str(WORDS[each]).lower() for each in Status if each in self.sources)
        now = str(WORDS[Status(status)]).lower() if status in WORDS else status
        return _("This is for runs that are: %(fit)s. This one is: %(now)s.") % {"fit": fit, "now": now}


def _cancel(ids: list[str], order: CommandInput) -> list[str]:
    return control.cancel(ids, reason=f"cancelled in the admin by {order.by}", cascade=True)


COMMANDS = {
    command.name: command
    for command in (
        RunCommand(
            name="retry",
            permission="retry_workflow",
            label=gettext_lazy("Retry"),
            done=gettext_lazy("queued again"),
            does=gettext_lazy(
                "Each goes on from the step that failed; steps that succeeded are not repeated."
            ),
            sources=TRANSITIONS["retry"][0],
            act=lambda ids, order: control.retry(ids),
        ),
        RunCommand(
            name="resume",
            permission="resume_workflow",
            label=gettext_lazy("Resume"),
            done=gettext_lazy("resumed"),
            does=gettext_lazy("Each goes to the end of its queue, and continues where it was."),
            sources=TRANSITIONS["resume"][0] - {Status.ENQUEUED},  # a queued run would lose its position
            act=lambda ids, order: control.resume(ids),
        ),
        RunCommand(
            name="start_now",
            permission="resume_workflow",
            label=gettext_lazy("Start now"),
            done=gettext_lazy("started now"),
            does=gettext_lazy("Each is queued at once, without waiting for its start time."),
            sources=frozenset({Status.DELAYED}),
            act=lambda ids, order: control.set_delay(ids, delay=0),
        ),
        RunCommand(
            name="fork",
            permission="fork_workflow",
            label=gettext_lazy("Fork"),
            done=gettext_lazy("forked"),
            does=gettext_lazy(
                "A copy of each starts at the step that you name, with the results of the steps before it. "
                "The originals stay as they are."
            ),
            sources=frozenset(Status),
            act=lambda ids, order: control.fork(ids, from_step=order.from_step),
        ),
        RunCommand(
            name="cancel",
            permission="cancel_workflow",
            label=gettext_lazy("Cancel"),
            done=gettext_lazy("cancelled"),
            does=gettext_lazy("Each ends, and so do the runs that it started. Running steps are not undone."),
            sources=TRANSITIONS["cancel"][0],
            act=_cancel,
        ),
    )
}


class CommandResult(NamedTuple):
    """The ids of the runs that a command changed or failed for, and the others counted by status."""

    ids: list[str]
    left: Counter[str]
    failed: list[str]


def carry_out(command: RunCommand, ids: Sequence[str], order: CommandInput, using: str) -> CommandResult:
    """Apply the command, in order, to the runs whose status allows it."""
    runs = WorkflowStatus.objects.using(using)
    result = CommandResult([], Counter(), [])
    for start in range(0, len(ids), BATCH):
        batch = ids[start : start + BATCH]
        fit = set(runs.filter(pk__in=batch, status__in=command.sources).values_list("pk", flat=True))
        _apply(command, [each for each in batch if each in fit], order, using, result)
    others = list(set(ids).difference(result.ids, result.failed))
    result.left.update(runs.filter(pk__in=others).values_list("status", flat=True))
    return result


def _apply(
    command: RunCommand, batch: list[str], order: CommandInput, using: str, result: CommandResult
) -> None:
    """Change a batch and add to `result`. After an error, try each half, to find the runs that cause it."""
    parts = [batch] if batch else []
    while parts:
        part = parts.pop()
        try:
            result.ids.extend(in_transaction(partial(_changed, command, part, order), using))
        except Exception as error:
            if succeeds_later(error) or is_conflict(error) or is_locked(error):
                raise  # no run is at fault, and a worker tries the whole step again
            if half := len(part) // 2:
                parts += [part[half:], part[:half]]
                continue
            result.failed.extend(part)
            logger.error(
                "%s failed for run %s: %s",
                command.name,
                part[0],
                type(error).__name__,
                exc_info=len(result.failed) <= MOST_TRACEBACKS and not redacts(),
                extra={"event": "command_failed"},
            )


def _changed(command: RunCommand, batch: list[str], order: CommandInput) -> list[str]:
    try:
        changed = set(command.act(batch, order))
    except (TransitionRefused, WorkflowNotFound):  # raised for a single run; larger batches skip such runs
        return []
    return batch if command.name == "fork" else [each for each in batch if each in changed]


def result_messages(command: RunCommand, result: CommandResult) -> Iterator[tuple[int, str]]:
    """Yield the level and text of each result message."""
    changed, left = len(result.ids), result.left
    if changed:
        text = ngettext(
            "%(count)s run %(done)s.",
            "%(count)s runs %(done)s.",
            changed,
        )
        yield messages.SUCCESS, text % {"count": f"{changed:,}", "done": command.done}
    others = left.total()
    if others:
        text = ngettext(
            "%(count)s run was left as it is (%(statuses)s).",
            "%(count)s runs were left as they are (%(statuses)s).",
            others,
        )
        yield messages.WARNING, text % {"count": f"{others:,}", "statuses": by_status(left)}
    if result.failed:
        yield messages.ERROR, failures_in_words(len(result.failed))


def failures_in_words(count: int) -> str:
    return ngettext(
        "The command failed for %(count)s run. The log has the error.",
        "The command failed for %(count)s runs. The log has the errors.",
        count,
    ) % {"count": f"{count:,}"}


def by_status(counts: Counter[str]) -> str:
    return ", ".join(
        f"{count:,} {str(WORDS[Status(status)]).lower()}" for status, count in sorted(counts.items())
    )
