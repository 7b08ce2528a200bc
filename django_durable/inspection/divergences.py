"""Calls the function of a dry run, and describes each way in which it differs from the run's history."""

from typing import NamedTuple, cast

from django_durable import exceptions
from django_durable.core.os_signals import interruptible
from django_durable.core.record_names import PATCH, RECV
from django_durable.core.states import ACTIVE, Status
from django_durable.database import clock
from django_durable.database.statements import aware
from django_durable.exceptions.causes import walk_causes
from django_durable.models import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.classes import ClassChanged
from django_durable.payloads.errors import describe, summary
from django_durable.payloads.redaction import redacted_failure, redacts
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.runs.marks import read_enqueued_name
from django_durable.workflows.calls.results import RunResult
lazy from django_durable.workflows.bodies.base import Body
lazy from django_durable.workflows.dry_run import DryContext, call_dry

OTHER_VALUE = "the replay returned a different value"
CUT_OFF = "the calls after that could not be compared"


class Divergence(NamedTuple):
    """A difference between what a workflow did in a dry run and what its history records.

    `cause` is a general description, by which runs can be grouped. `details` is specific to one run.
    """

    cause: str
    details: str = ""


class BodyResult(NamedTuple):
    """The result or error of the workflow function in the dry run."""

    output: str | None = None
    error: BaseException | None = None


def _compare_outcomes(row: WorkflowStatus, end: BodyResult) -> str:
    """Describe how the dry run's outcome differs from the recorded one.

    Return an empty string if they match, or if the workflow function has no recorded outcome.
    """
    if row.status not in (Status.SUCCESS, Status.ERROR):
        return ""  # The run is still active, or it was ended from outside.
    settled = RunResult(row.id, row.status, row.output, row.error, row.serialization)
    recorded = settled.failure(exceptions.WorkflowCancelled)
    if recorded is None and end.error is None:
        return "" if _has_same_value(end.output, row) else OTHER_VALUE
    if recorded is not None and end.error is not None:
        type_name = summary(row.error or "").type
        if type_name in _get_type_names(end.error):
            return ""
    before, now = (
        "returned" if error is None else f"raised {_format_error(error, row)}"
        for error in (recorded, end.error)
    )
    return f"the recorded run {before}, but the replay {now}"


def _get_type_names(error: BaseException) -> set[str]:
    own = summary(describe(error)).type
    return {own, error.path} if isinstance(error, exceptions.StepFailed) else {own}


def _has_same_value(output: str | None, row: WorkflowStatus) -> bool:
    # Compare the encoded strings first, because a value such as NaN doesn't equal itself.
    if output is None or row.output is None or output == row.output:
        return output == row.output
    # Equal sets may be encoded in different orders.
    return bool(
        serializer.decode(output, row.serialization) == serializer.decode(row.output, row.serialization)
    )


def _format_error(error: BaseException, row: WorkflowStatus) -> str:
    if not redacts():
        return repr(error)
    failure = redacted_failure(summary(describe(error)), row.name)
    return f"{failure.type}: {failure.message}"


def call_and_compare(body: Body, row: WorkflowStatus) -> list[Divergence]:
    """Call the function of a dry run, and return how it differs from the history and the row's outcome."""
    context = cast(DryContext, body.context)
    # The type of an error doesn't show an interruption, because a workflow may fail with any exception.
    with interruptible(context.interrupt):
        end = _call_body(body)
    if body.argument_error is not None:
        raise body.argument_error
    found = [*map(_describe_mismatch, context.mismatches)]
    if context.realignment is not None:
        found += _list_left_out(row, context, context.realignment.list_unused(), end)
    elif divergence := _find_divergence(row, context, end):
        found.append(divergence)
        if isinstance(end.error, exceptions.UnexpectedStep) and context.fit.find_skipped():
            found.append(Divergence(CUT_OFF))
    by_cause: dict[str, Divergence] = {}
    for each in found:  # A loop has the same mismatch in every round.
        by_cause.setdefault(each.cause, each)
    return list(by_cause.values())


def _describe_mismatch(error: BaseException) -> Divergence:
    if isinstance(error, exceptions.UnknownPatch):
        cause = f"the history has patch({error.name!r}), but the code does not"
    elif isinstance(error, exceptions.ArgumentsChanged):
        names = f": {', '.join(error.parameters)}" if error.parameters else ""
        cause = f"the code calls {error.called!r} with other arguments ({error.line}){names}"
    else:
        assert isinstance(error, exceptions.UnexpectedStep), "a replay has no other mismatches"
        instead = f"calls {error.called!r}" if error.called else "skips it"
        cause = f"the history has {error.recorded!r}, but the code {instead}"
    return Divergence(cause, str(error))


def _list_left_out(
    row: WorkflowStatus, context: DryContext, unused: list[StoredCheckpoint], end: BodyResult
) -> list[Divergence]:
    """Describe the records that are left after a realignment, unless a mismatch has named them already."""
    named = {each.number for each in context.mismatches if isinstance(each, exceptions.UnexpectedStep)}
    rows = [each for each in unused if each.step not in named and not each.name.startswith(PATCH)]
    is_at_its_wait = row.status == Status.WAITING and context.stopped_at and not _compare_topics(row, context)
    if rows and end.error is not None and not is_at_its_wait:  # The result of a new call was missing.
        return [Divergence(CUT_OFF)]
    causes = (f"the history has {read_enqueued_name(each) or each.name!r}" for each in rows)
    return [Divergence(f"{cause}, but the code doesn't reach it") for cause in causes]


def describe_deploy_error(error: BaseException) -> str:
    """Describe an error from loading a run's stored data, without revealing that data."""
    if isinstance(error, exceptions.UnknownModel):
        return error.reason
    if isinstance(error, exceptions.UnknownUndo):
        return str(error)
    for cause in walk_causes(error):
        if isinstance(cause, ClassChanged):
            return f"a stored value cannot be read: {cause}"
    # Other messages, such as a serializer's, might quote the data.
    return f"loading the run raised {type(error).__name__}"


def _call_body(body: Body) -> BodyResult:
    try:
        return BodyResult(serializer.encode(call_dry(body), "the result", body.context.run.serialization))
    except BaseException as error:
        return BodyResult(error=error)


def _find_divergence(row: WorkflowStatus, context: DryContext, end: BodyResult) -> Divergence | None:
    error = end.error
    if (
        isinstance(error, exceptions.UnknownPatch | exceptions.UnexpectedStep)
        and error is context.stop.reason
    ):
        return _describe_mismatch(error)
    if isinstance(error, exceptions.UnknownUndo | exceptions.UnknownModel):
        return Divergence(describe_deploy_error(error))
    if isinstance(error, exceptions.RuleViolation) and error is context.stop.reason and row.status in ACTIVE:
        return Divergence(str(error))
    if error is context.stop.reason and error is not None and serializer.is_unreadable(error):
        return Divergence(describe_deploy_error(error))
    if context.stopped_at is not None:
        instead = f"calls {context.stopped_at.name!r}"
        return (
            None
            if context.is_async
            else _find_skipped_call(row, context, instead) or _compare_topics(row, context)
        )
    if isinstance(error, exceptions.ContinuedAsNew) and context.calls_before_patch == context.journal.calls:
        return (
            None  # Right after a patch() that has returned False, the code abandons its history on purpose.
        )
    ending = f"raises {type(error).__name__}" if isinstance(error, Exception) else "ends"
    if skipped := _find_skipped_call(row, context, ending):
        return skipped
    # A run that is due may have slept, and go on to fail as it would have under the old code.
    is_due = row.wake_at is not None and aware(row.wake_at).timestamp() <= clock.now(context.using)
    if row.status == Status.WAITING and not is_due and isinstance(error, Exception):
        cause = f"the run is waiting, but the code {ending}"
        return Divergence(cause, f"the run is waiting, but the code raises {_format_error(error, row)}")
    difference = _compare_outcomes(row, end)
    return Divergence("the outcome differs", difference) if difference else None


def _compare_topics(row: WorkflowStatus, context: DryContext) -> Divergence | None:
    """Notice that a waiting run would listen to another topic, and miss the message that it has asked for."""
    before, wait = row.topic.mailbox, context.numbering.noted_wait
    is_receiving = context.stopped_at is not None and context.stopped_at.name == RECV
    if (
        row.status != Status.WAITING
        or before is None
        or not is_receiving
        or not wait
        or before in wait.mailboxes
    ):
        return None
    return Divergence(
        f"the run waits for a message on the topic {before!r}, but the code waits for {wait.mailboxes[0]!r}"
    )


def _find_skipped_call(row: WorkflowStatus, context: DryContext, instead: str) -> Divergence | None:
    # A run that has ended may have abandoned a step.
    begun_steps = context.history.begun_steps if row.status in ACTIVE else {}
    for number, recorded in sorted((context.history | begun_steps).items()):
        if not (context.numbering.has_taken(number) or context.fit.is_kept(recorded)):
            name = read_enqueued_name(recorded) or recorded.name
            history, code = f"the history continues with {name!r}", f"but the code {instead}"
            return Divergence(
                f"{history}, {code}", f"{history} as step {number}, {code}. {exceptions.RESTORE}"
            )
    return None
