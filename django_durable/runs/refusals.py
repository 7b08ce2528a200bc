"""Decides whether a command may be applied to a run, and if not, why.

All the rules are in `find_refusal()`. Commands call it after locking their runs. The admin's buttons, its
confirmation pages and `--dry-run` call it in advance, so that they agree with the commands.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping, Sequence
from enum import StrEnum
from typing import Any, NamedTuple

from django.utils.translation import gettext_noop

from django_durable.core.states import FINAL, LABELS, SOURCES, Status
from django_durable.database import statements
from django_durable.payloads.model_references import SELECTION

STAND_IN = "django_durable.deleted"  # names the placeholder row of a deleted run that is still executing
CONTINUING = frozenset({"retry", "resume", "resume_stopped", "rewind"})
STARTING_OVER = frozenset({"fork", "again", "rewind"})


class RunFacts(NamedTuple):
    """The facts about a run that decide which commands, such as cancel or retry, may be applied to it."""

    id: str
    name: str
    status: str
    follows: str | None  # the run whose undo or failure handler this is
    has_undo: bool
    undo_status: str | None  # None if no undo has been enqueued yet, or if it has been deleted
    awaits_turn: bool
    is_backing_off: bool
    has_changed_arguments: bool
    # The remaining fields are loaded only for forking a run, rewinding it or starting it again.
    first_step_with_undo: int | None
    last_child_to_undo: int | None  # the last step that started a run whose undo has yet to succeed
    has_selection: bool

    @property
    def is_undone(self) -> bool:
        """Whether a run has been enqueued to undo this run's steps, even if it hasn't succeeded."""
        return self.has_undo and self.status in (Status.ERROR, Status.CANCELLED)

    @property
    def is_being_undone(self) -> bool:
        return self.undo_status is not None and self.undo_status not in FINAL

    @property
    def has_failed_undo(self) -> bool:
        """Whether the run that undoes this run's steps has failed, was cancelled or is quarantined."""
        return self.undo_status in FINAL - {Status.SUCCESS}


class RefusalCause(StrEnum):
    """A reason for refusing a command, other than the run's status."""

    DELETED = "deleted"
    UNDONE = "undone"
    BEING_UNDONE = "being_undone"
    UNDO_FAILED = "undo_failed"
    CHILD_NOT_UNDONE = "child_not_undone"
    KEEPS_UNDO = "keeps_undo"
    FOLLOW_UP = "follow_up"
    SELECTION = "selection"
    AWAITS_TURN = "held"
    NOT_BACKING_OFF = "not_backing_off"
    SAME_ARGUMENTS = "same_arguments"


Refusal = Status | RefusalCause


class Wording(NamedTuple):
    """The translatable texts that say why a command, such as cancel or retry, was refused for a run.

    `label` is the short form that follows a count, as in "3 deleted".
    """

    label: str
    reason: str


WORDINGS = {
    RefusalCause.DELETED: Wording(gettext_noop("deleted"), gettext_noop("it has been deleted")),
    RefusalCause.UNDONE: Wording(
        gettext_noop("with an undo"),
        gettext_noop(
            "its steps are or will be undone. To start over, fork it from step 1 after the undo succeeds"
        ),
    ),
    RefusalCause.BEING_UNDONE: Wording(
        gettext_noop("being undone"), gettext_noop("its steps are being undone. Wait for the undo to succeed")
    ),
    RefusalCause.UNDO_FAILED: Wording(
        gettext_noop("with an undo that has not succeeded"),
        gettext_noop(
            "its undo has not succeeded. Retry or resume the undo, or delete the undo run if you have "
            "reversed the steps yourself"
        ),
    ),
    RefusalCause.CHILD_NOT_UNDONE: Wording(
        gettext_noop("with a descendant whose undo has not succeeded"),
        gettext_noop(
            "the undo of a run that step %(child)s started, or of one of its descendants, has yet to succeed"
        ),
    ),
    RefusalCause.KEEPS_UNDO: Wording(
        gettext_noop("with an earlier step that has an undo"),
        gettext_noop(
            "the copy would keep step %(step)s, which has an undo. Fork the run from that step or an "
            "earlier one"
        ),
    ),
    RefusalCause.FOLLOW_UP: Wording(
        gettext_noop("following another run"),
        gettext_noop("it is an undo or a failure handler, and has no arguments of its own"),
    ),
    RefusalCause.SELECTION: Wording(
        gettext_noop("with a selection"),
        gettext_noop("a new run would not have its selection of rows. Select the rows again"),
    ),
    RefusalCause.AWAITS_TURN: Wording(
        gettext_noop("waiting for a turn"), gettext_noop("it is waiting for its turn")
    ),
    RefusalCause.NOT_BACKING_OFF: Wording(
        gettext_noop("not waiting for a retry"), gettext_noop("it is not waiting for its next attempt")
    ),
    RefusalCause.SAME_ARGUMENTS: Wording(
        gettext_noop("without changed arguments"), gettext_noop("it has not stopped at changed arguments")
    ),
}


def find_refusal(verb: str, run: RunFacts, from_step: int = 1) -> Refusal | None:
    """Return why the command `verb`, such as "cancel", may not be applied to the run, or None if it may.

    `from_step` is the first step that a fork or a rewind would repeat.
    """
    # A waiting run can be postponed only if it has a next attempt to move.
    if run.status not in SOURCES[verb] and not (verb == "postpone" and run.is_backing_off):
        return Status(run.status)
    copies = verb in ("fork", "again")
    obstacles = {
        RefusalCause.DELETED: run.name == STAND_IN,
        # The run would rely on effects that no longer exist.
        RefusalCause.UNDONE: verb in CONTINUING and run.is_undone,
        # A copy would repeat effects that have yet to be reversed. The undo also needs the run's records.
        RefusalCause.BEING_UNDONE: (copies or verb == "delete") and run.is_being_undone,
        RefusalCause.UNDO_FAILED: copies and run.has_failed_undo,
        RefusalCause.CHILD_NOT_UNDONE: verb in STARTING_OVER and from_step <= (run.last_child_to_undo or 0),
        # The original could still reverse a step that the copy relies on.
        RefusalCause.KEEPS_UNDO: copies and from_step > (run.first_step_with_undo or from_step),
        RefusalCause.FOLLOW_UP: verb == "again" and run.follows is not None,
        RefusalCause.SELECTION: verb == "again" and run.has_selection,
        RefusalCause.AWAITS_TURN: verb in ("start_now", "retry_now") and run.awaits_turn,
        RefusalCause.NOT_BACKING_OFF: verb == "retry_now" and not run.is_backing_off,
        RefusalCause.SAME_ARGUMENTS: verb == "accept" and not run.has_changed_arguments,
    }
    return next((obstacle for obstacle, applies in obstacles.items() if applies), None)


def read_facts(ids: Sequence[str], using: str, *, starts_over: bool = False) -> Iterator[RunFacts]:
    """For each of these runs that exists, yield the facts that decide which commands it allows.

    With `starts_over=True`, also load the fields that are needed to fork, rewind or restart a run.
    """
    if storable := list(filter(statements.is_storable, ids)):
        params = {"ids": statements.text_array(storable), "starts_over": starts_over, "selection": SELECTION}
        yield from map(RunFacts._make, statements.fetch("select_run_facts", params, using))


def find_refusals(verb: str, ids: Sequence[str], using: str, from_step: int = 1) -> dict[str, Refusal | None]:
    """Return {run id: why it refuses a command such as "cancel", or None if it allows the command}."""
    runs = read_facts(ids, using, starts_over=verb in STARTING_OVER)
    return {run.id: find_refusal(verb, run, from_step) for run in runs}


def summarize(counts: Mapping[Any, int], translate: Callable[[str], str] = str) -> str:
    """Format {reason for refusal: number of runs} as a string such as "3 succeeded, 1 being undone"."""
    labels: dict[str, str] = {status: translate(label).lower() for status, label in LABELS.items()}
    labels |= {obstacle: translate(wording.label) for obstacle, wording in WORDINGS.items()}
    return ", ".join(f"{count:,} {labels[refusal]}" for refusal, count in sorted(counts.items()))


def explain(refusal: Refusal, run: RunFacts, translate: Callable[[str], str] = str) -> str:
    """Return a clause for an error message that says why a command was refused and what to do."""
    if isinstance(refusal, Status):
        text = translate(gettext_noop("its status is %(label)s (%(status)s)"))
        return text % {"label": translate(LABELS[refusal]).lower(), "status": refusal}
    steps = {"step": run.first_step_with_undo, "child": run.last_child_to_undo}
    return translate(WORDINGS[refusal].reason) % steps
