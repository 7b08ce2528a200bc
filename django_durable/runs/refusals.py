"""Decides whether a command may be applied to a run, and if not, why.

All the rules are in `find_refusal()`. Commands call it after locking their runs. The admin's buttons, its
confirmation pages and `--dry-run` call it in advance, so that they agree with the commands.
"""

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from datetime import datetime
from enum import StrEnum
from typing import Any, NamedTuple

from django.utils.translation import gettext_noop

from django_durable.core.states import FINAL, LABELS, SOURCES, Status
from django_durable.database import statements
from django_durable.declarations.registry import workflows
from django_durable.models.queue import DEFAULT_QUEUE
from django_durable.payloads.model_references import SELECTION
from django_durable.runs.cleanups import read_cleanups

STAND_IN = "django_durable.deleted"  # names the placeholder row of a deleted run that is still executing
CONTINUING = frozenset({"retry", "resume", "resume_stopped", "rewind"})
STARTING_OVER = frozenset({"fork", "again", "rewind"})
# The errors with which a task that must not be repeated fails if it is cut off.
INTERRUPTIONS = ("TaskInterrupted", "WorkerLostError", "StepProcessDied", "StepTimeout", "StepOutOfMemory")


class Intent(NamedTuple):
    """How the runs for a command were chosen, and where they should go."""

    by_id: bool = False
    as_interrupted: bool = False  # whether the filter for interrupted runs has found them
    chosen_at: datetime | None = None
    queue: str | None = None  # the queue to which a resume moves them
    with_changes: Collection[str] = ()  # the runs in which a dry run has found changed arguments
    with_parent: bool = False  # whether they are descendants of the chosen runs
    skips_cleanups: bool = False  # whether nobody has named them, or been asked about their cleanup steps

    @property
    def by_filter(self) -> bool:
        return not (self.by_id or self.with_parent)


BY_ID = Intent(by_id=True)
WITH_PARENT = Intent(with_parent=True)


class RunFacts(NamedTuple):
    """The facts about a run that decide which commands, such as cancel or retry, may be applied to it."""

    id: str
    name: str
    status: str
    queue: str
    completed_at: datetime | None
    follows: str | None  # the run whose undo or failure handler this is
    has_undo: bool
    undo_status: str | None  # None if no undo has been enqueued yet, or if it has been deleted
    is_stopping: bool  # whether it was cancelled, but its code is still executing
    awaits_turn: bool
    is_backing_off: bool
    has_changed_arguments: bool
    is_interrupted: bool  # whether a task with at_most_once=True has begun, and hasn't ended by itself
    has_begun: bool  # whether such a task has begun, and hasn't succeeded
    is_django_task: bool
    handler: str | None  # the name of its failure handler
    # What a restart or a copy keeps; see kept_options.sql.
    start: datetime | None
    deadline: datetime | None
    expires_at: datetime | None
    was_late: bool  # whether its deadline or its expiry has cancelled it
    is_overdue: bool  # whether one of them has passed without cancelling it
    deduplication_id: str | None
    call_hash: str | None
    duplicate: str | None  # the unfinished run that has this id or hash, which may be the run itself
    # These two are loaded only for runs that a filter has chosen.
    is_passed: bool  # whether a later run of its ordered key has succeeded or is unfinished
    is_cancelled_with_parent: bool  # and the parent still is
    # The remaining fields are loaded only for forking a run, rewinding it or starting it again.
    undo_id: str | None
    first_step_with_undo: int | None
    last_child_to_undo: int | None  # the last step that started a run whose undo has yet to succeed
    has_selection: bool
    has_cleanups: bool = False  # loaded only if the intent skips such runs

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
    CHANGED = "changed"  # It was refused, but would be allowed by now.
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
    ENDED_AGAIN = "ended_again"
    INTERRUPTED = "interrupted"
    LATE = "late"
    OVERDUE = "overdue"
    PASSED = "passed"
    WITH_PARENT = "with_parent"
    CLEANED_UP = "cleaned_up"
    DUPLICATE = "duplicate"
    LEAVES_DUPLICATES = "leaves_duplicates"


Refusal = Status | RefusalCause


class Wording(NamedTuple):
    """The translatable texts that say why a command, such as cancel or retry, was refused for a run.

    `label` is the short form that follows a count, as in "3 deleted".
    """

    label: str
    reason: str


WORDINGS = {
    RefusalCause.DELETED: Wording(gettext_noop("deleted"), gettext_noop("it has been deleted")),
    RefusalCause.CHANGED: Wording(
        gettext_noop("changed in the meantime"), gettext_noop("it has just changed. Try again")
    ),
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
            "its undo has not succeeded. Retry or resume the undo. If you have reversed the steps yourself, "
            "have someone delete it on the server with 'manage.py durable_runs delete %(undo)s'"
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
    RefusalCause.ENDED_AGAIN: Wording(
        gettext_noop("ended again in the meantime"), gettext_noop("it has ended again since it was chosen")
    ),
    RefusalCause.INTERRUPTED: Wording(
        gettext_noop("interrupted, to be named by id or with the filter for interrupted runs"),
        gettext_noop(
            "it was interrupted, and must not restart by accident. Check what it has done, and then name it "
            "by its id"
        ),
    ),
    RefusalCause.LATE: Wording(
        gettext_noop("cancelled as too late, to be named by id"),
        gettext_noop("it was cancelled as too late. If the work is still wanted, name it by its id"),
    ),
    RefusalCause.OVERDUE: Wording(
        gettext_noop("past a deadline or an expiry"),
        gettext_noop("its deadline or expiry has passed. If the work is still wanted, enqueue a new run"),
    ),
    RefusalCause.PASSED: Wording(
        gettext_noop("passed by a later run of their ordered key, to be named by id"),
        gettext_noop(
            "a later run of its ordered key has passed it. To execute it after that one, name it by its id"
        ),
    ),
    RefusalCause.WITH_PARENT: Wording(
        gettext_noop("cancelled with their parent, to be resumed with it or named by id"),
        gettext_noop("it was cancelled with its parent. Resume that run, or name this one by its id"),
    ),
    RefusalCause.CLEANED_UP: Wording(
        gettext_noop("with steps after their failure, to be named by id"),
        gettext_noop(
            "steps after its failure may have reversed an earlier one. Rewind it to that step, or name it by "
            "its id"
        ),
    ),
    RefusalCause.DUPLICATE: Wording(
        gettext_noop("with an unfinished duplicate"),
        gettext_noop("the unfinished run %(duplicate)s has its deduplication id. Wait for it, or cancel it"),
    ),
    RefusalCause.LEAVES_DUPLICATES: Wording(
        gettext_noop("with a deduplication id"),
        gettext_noop(
            "its duplicates would go to another queue, and not find it. Change the queue in its decorator "
            "first, or cancel it and enqueue a new run"
        ),
    ),
}


def find_refusal(verb: str, run: RunFacts, from_step: int = 1, intent: Intent = BY_ID) -> Refusal | None:
    """Return why the command `verb`, such as "cancel", may not be applied to the run, or None if it may.

    `from_step` is the first step that a fork or a rewind would repeat.
    """
    # A waiting run can be postponed only if it has a next attempt to move.
    if run.status not in SOURCES[verb] and not (verb == "postpone" and run.is_backing_off):
        return Status(run.status)
    copies = verb in ("fork", "again")
    restarts = verb in CONTINUING and run.status in FINAL
    repeats = restarts or copies
    moves = intent.queue not in (None, run.queue)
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
        RefusalCause.SAME_ARGUMENTS: verb == "accept"
        and not (run.has_changed_arguments or run.id in intent.with_changes),
        # One command must not restart a run twice, as a child in one batch and by itself in another.
        RefusalCause.ENDED_AGAIN: restarts and _has_ended_since(run, intent.chosen_at),
        RefusalCause.OVERDUE: repeats and run.is_overdue,
        RefusalCause.LATE: repeats and run.was_late and not intent.by_id,
        RefusalCause.PASSED: restarts and run.is_passed,
        RefusalCause.WITH_PARENT: restarts and run.is_cancelled_with_parent,
        RefusalCause.CLEANED_UP: verb == "retry" and run.has_cleanups,
        RefusalCause.INTERRUPTED: repeats
        and run.is_interrupted
        and not (intent.by_id or intent.as_interrupted),
        RefusalCause.DUPLICATE: run.duplicate is not None and _takes_id(verb, run, intent),
        RefusalCause.LEAVES_DUPLICATES: moves
        and run.deduplication_id
        and not run.deduplication_id.startswith(SELECTION)  # It only guards against a second click.
        and intent.queue != _get_own_queue(run),
    }
    return next((obstacle for obstacle, applies in obstacles.items() if applies), None)


def _has_ended_since(run: RunFacts, moment: datetime | None) -> bool:
    return moment is not None and run.completed_at is not None and run.completed_at > moment


def _takes_id(verb: str, run: RunFacts, intent: Intent) -> bool:
    """Return whether a command needs the run's deduplication id to be free. "Run again" may change the id."""
    is_arriving = run.status in FINAL or intent.queue not in (None, run.queue)
    return run.deduplication_id is not None and (verb == "fork" or (verb in CONTINUING and is_arriving))


def _get_own_queue(run: RunFacts) -> str | None:
    """Return the queue that the decorator of a run names, or None if this process lacks its code."""
    return (workflows.get(run.name).queue or DEFAULT_QUEUE) if workflows.knows(run.name) else None


def read_facts(
    ids: Sequence[str], using: str, *, starts_over: bool = False, intent: Intent = BY_ID
) -> Iterator[RunFacts]:
    """For each of these runs that exists, yield the facts that decide which commands it allows.

    With `starts_over=True`, also load the fields that are needed to fork, rewind or restart a run.
    """
    if storable := list(filter(statements.is_storable, ids)):
        params = {"starts_over": starts_over, "selection": SELECTION, "queue": intent.queue}
        params |= {"by_filter": intent.by_filter, "interruptions": statements.text_array(INTERRUPTIONS)}
        rows = statements.fetch("select_run_facts", {"ids": statements.text_array(storable), **params}, using)
        cleanups = read_cleanups(storable, using) if intent.skips_cleanups else {}
        yield from (RunFacts._make((*row, row[0] in cleanups)) for row in rows)


def find_refusals(
    verb: str, ids: Sequence[str], using: str, from_step: int = 1, intent: Intent = BY_ID
) -> dict[str, Refusal | None]:
    """Return {run id: why it refuses a command such as "cancel", or None if it allows the command}.

    Of several runs that are duplicates of each other, only the first is allowed to start again.
    """
    facts = read_facts(ids, using, starts_over=verb in STARTING_OVER, intent=intent)
    runs = {run.id: run for run in facts}
    found: dict[str, Refusal | None] = {}
    holders: dict[tuple[str, str | None], str] = {}
    for run in (runs[each] for each in dict.fromkeys(ids) if each in runs):
        found[run.id] = find_refusal(verb, run, from_step, intent)
        if found[run.id] is None and _takes_id(verb, run, intent):
            key = intent.queue or run.queue, run.call_hash or run.deduplication_id
            if holders.setdefault(key, run.id) != run.id:
                found[run.id] = RefusalCause.DUPLICATE
    return found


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
    values = {"step": run.first_step_with_undo, "child": run.last_child_to_undo, "duplicate": run.duplicate}
    return translate(WORDINGS[refusal].reason) % {**values, "undo": run.undo_id}
