"""Says what a command would do to runs besides the obvious, for every question that asks to confirm one."""

from collections import Counter
from collections.abc import Iterable, Mapping
from enum import StrEnum

from django.utils.translation import ngettext_lazy

from django_durable.core.headers import HANDLER_HEADER
from django_durable.core.states import FINAL, Status
from django_durable.declarations.registry import workflows
from django_durable.models.workflow import UNDO_WORKFLOW, WorkflowStatus
from django_durable.runs.cleanups import format_names
from django_durable.runs.refusals import CONTINUING, RunFacts
from django_durable.runs.tasks import is_adapter_task


class Consequence(StrEnum):
    DESCENDANT_CANCELLED = "descendant_cancelled"
    DESCENDANT_RETRIED = "descendant_retried"
    DESCENDANT_RESUMED = "descendant_resumed"
    DESCENDANT_NOT_RESUMED = "descendant_not_resumed"
    CLEANUP_DISCARDED = "cleanup_discarded"
    MESSAGE_REUSED = "message_reused"
    CHILD_REUSED = "child_reused"
    UNDONE = "undone"
    HANDLER_STARTS = "handler_starts"
    FOLLOW_UP_STOPS = "follow_up_stops"
    MAY_FINISH = "may_finish"
    HANDLER_HAS_STARTED = "handler_has_started"
    ORIGINAL_CONTINUES = "original_continues"
    AT_MOST_ONCE = "at_most_once"
    TASK_RESTARTS = "task_restarts"
    LATE = "late"
    UNDO_ABANDONED = "undo_abandoned"


# A button may act without a question if it has only these consequences.
ORDINARY = frozenset(
    {
        Consequence.DESCENDANT_RETRIED,
        Consequence.DESCENDANT_RESUMED,
        Consequence.MESSAGE_REUSED,
        Consequence.CHILD_REUSED,
        Consequence.MAY_FINISH,
        Consequence.TASK_RESTARTS,
    }
)

TEXTS = {
    Consequence.DESCENDANT_CANCELLED: ngettext_lazy(
        "%(count)s unfinished descendant is cancelled too.",
        "%(count)s unfinished descendants are cancelled too.",
        "number",
    ),
    Consequence.DESCENDANT_RETRIED: ngettext_lazy(
        "%(count)s failed descendant is retried too, if its parent has failed because of it.",
        "%(count)s failed descendants are retried too, if their parents have failed because of them.",
        "number",
    ),
    Consequence.DESCENDANT_RESUMED: ngettext_lazy(
        "%(count)s cancelled descendant is resumed too.",
        "%(count)s cancelled descendants are resumed too.",
        "number",
    ),
    Consequence.DESCENDANT_NOT_RESUMED: ngettext_lazy(
        "%(count)s cancelled descendant cannot be resumed, for example because it was undone. Its "
        "work stays unfinished, and a run that waits for it fails.",
        "%(count)s cancelled descendants cannot be resumed, for example because they were undone. "
        "Their work stays unfinished, and a run that waits for them fails.",
        "number",
    ),
    Consequence.CLEANUP_DISCARDED: ngettext_lazy(
        "%(count)s run has executed these steps after its failure: %(steps)s. If they have reversed an "
        "earlier step, rewind the run to that step instead, because a retry doesn't repeat it.",
        "%(count)s runs have executed these steps after their failures: %(steps)s. If they have reversed an "
        "earlier step, rewind the runs to that step instead, because a retry doesn't repeat it.",
        "number",
    ),
    Consequence.MESSAGE_REUSED: ngettext_lazy(
        "%(count)s run has already been sent messages for the steps that it repeats. A wait for the same "
        "topic reuses the old message, instead of waiting for a new one.",
        "%(count)s runs have already been sent messages for the steps that they repeat. A wait for the same "
        "topic reuses the old message, instead of waiting for a new one.",
        "number",
    ),
    Consequence.CHILD_REUSED: ngettext_lazy(
        "%(count)s run gives a child its own id. Under the same id, that child is not started again, and its "
        "old result is reused.",
        "%(count)s runs give a child its own id. Under the same id, that child is not started again, and its "
        "old result is reused.",
        "number",
    ),
    Consequence.UNDONE: ngettext_lazy(
        "%(count)s run will be undone, and can never be resumed.",
        "%(count)s runs will be undone, and can never be resumed.",
        "number",
    ),
    Consequence.HANDLER_STARTS: ngettext_lazy(
        "%(count)s run will start its failure handler, which may send emails or change data. Resuming the "
        "run won't reverse that.",
        "%(count)s runs will start their failure handlers, which may send emails or change data. Resuming "
        "the runs won't reverse that.",
        "number",
    ),
    Consequence.FOLLOW_UP_STOPS: ngettext_lazy(
        "%(count)s run is an undo or a failure handler, and will leave its cleanup unfinished.",
        "%(count)s runs are undos or failure handlers, and will leave their cleanup unfinished.",
        "number",
    ),
    Consequence.MAY_FINISH: ngettext_lazy(
        "%(count)s run is executing. Work that is in progress may still finish and have its effect.",
        "%(count)s runs are executing. Work that is in progress may still finish and have its effect.",
        "number",
    ),
    Consequence.HANDLER_HAS_STARTED: ngettext_lazy(
        "The failure handler of %(count)s run has already run, or is about to. Its emails and other effects "
        "are not reversed, and another failure starts it again.",
        "The failure handlers of %(count)s runs have already run, or are about to. Their emails and other "
        "effects are not reversed, and another failure starts them again.",
        "number",
    ),
    Consequence.ORIGINAL_CONTINUES: ngettext_lazy(
        "%(count)s original run has not ended, and will continue alongside the new one.",
        "%(count)s original runs have not ended, and will continue alongside the new ones.",
        "number",
    ),
    Consequence.AT_MOST_ONCE: ngettext_lazy(
        "%(count)s task must not restart by accident. It had begun, and may have done some or all of its "
        "work. Check that first.",
        "%(count)s tasks must not restart by accident. They had begun, and may have done some or all of "
        "their work. Check that first.",
        "number",
    ),
    Consequence.TASK_RESTARTS: ngettext_lazy(
        "%(count)s task starts again from its first line. Its payments, emails and other effects can happen "
        "twice.",
        "%(count)s tasks start again from their first lines. Their payments, emails and other effects can "
        "happen twice.",
        "number",
    ),
    Consequence.LATE: ngettext_lazy(
        "%(count)s run was cancelled as too late. Its deadline or expiry will no longer apply.",
        "%(count)s runs were cancelled as too late. Their deadlines or expiries will no longer apply.",
        "number",
    ),
    Consequence.UNDO_ABANDONED: ngettext_lazy(
        "%(count)s undo has not succeeded, and can no longer be retried. Reverse its steps yourself.",
        "%(count)s undos have not succeeded, and can no longer be retried. Reverse their steps yourself.",
        "number",
    ),
}


def list_consequences(verb: str, run: RunFacts) -> list[Consequence]:
    """Return the consequences of a command, such as "cancel", for a run that allows it."""
    cancels, copies = verb == "cancel", verb in ("fork", "again")
    repeats = copies or (verb in CONTINUING and run.status in FINAL)
    has_ended_badly = run.status in FINAL - {Status.SUCCESS}
    is_failed_undo = run.name == UNDO_WORKFLOW and has_ended_badly
    # The handler of a library's task only reports to that library.
    is_adapted = run.handler is not None and _marks_adapter_task(run.handler)
    has_handler = run.handler is not None and not is_adapted
    is_task = run.is_django_task or is_adapted or workflows.is_task(run.name)
    applying = {
        Consequence.UNDONE: cancels and run.has_undo,
        Consequence.HANDLER_STARTS: cancels and has_handler,
        Consequence.FOLLOW_UP_STOPS: cancels and run.follows is not None,
        Consequence.MAY_FINISH: cancels and run.status == Status.PENDING,
        Consequence.HANDLER_HAS_STARTED: repeats and has_handler and has_ended_badly,
        Consequence.ORIGINAL_CONTINUES: copies and (run.status not in FINAL or run.is_stopping),
        Consequence.AT_MOST_ONCE: repeats and run.has_begun,
        Consequence.TASK_RESTARTS: (repeats or verb == "retry_now") and is_task,
        Consequence.LATE: repeats and run.was_late,
        Consequence.UNDO_ABANDONED: verb == "delete" and (run.has_failed_undo or is_failed_undo),
    }
    return [consequence for consequence, applies in applying.items() if applies]


def _marks_adapter_task(handler: str) -> bool:
    return is_adapter_task(WorkflowStatus(headers={HANDLER_HEADER: {"name": handler}}))


def count_consequences(verb: str, runs: Iterable[RunFacts]) -> Counter[Consequence]:
    return Counter(consequence for run in runs for consequence in list_consequences(verb, run))


def needs_question(consequences: Iterable[Consequence]) -> bool:
    return not ORDINARY.issuperset(consequences)


def describe_consequences(counts: Mapping[Consequence, int], cleanups: Iterable[str]) -> list[str]:
    """Return a sentence or two for each consequence, given the number of runs that have it."""
    found = ((text, counts[each]) for each, text in TEXTS.items() if each in counts)
    return [
        text % {"number": count, "count": f"{count:,}", "steps": format_names(cleanups)}
        for text, count in found
    ]
