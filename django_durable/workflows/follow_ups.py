"""Prepares and executes a run's follow-ups: the undo of its steps, and its failure handler.

A run can end in any process, including one without its code. Everything that a follow-up needs is therefore
stored beforehand, in the run's headers `undo` and `on_failure` and in its `Undo` rows. A trigger inserts the
follow-ups in the transaction that ends the run (migrations/sql/0027_follow_up_trigger.sql).
"""

from __future__ import annotations

import json
from contextlib import nullcontext, suppress
from functools import cached_property
from typing import Any

from django.db.models import Q

from django_durable import registry
from django_durable.core.header_keys import FOLLOW_UPS_HEADER, HANDLER_HEADER, RESTARTS_HEADER, UNDO_HEADER
from django_durable.core.options import Options
from django_durable.core.retry import RetryPolicy
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import Fail, NotSerializable, UnknownUndo
from django_durable.models import Undo, WorkflowStatus
from django_durable.models.workflow import UNDO_WORKFLOW
from django_durable.payloads import serializer
from django_durable.payloads.imports import find_stored
from django_durable.payloads.model_references import fetch_eagerly
from django_durable.registry import Call, StepDeclaration, WorkflowDeclaration
from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint, remove_callbacks_mark
from django_durable.runs.fingerprints import dump_call, iter_fingerprints, iter_with_rehashed
from django_durable.runs.headers import build_follow_up, build_handler_headers, build_serializer_headers
from django_durable.runs.writes import Change
from django_durable.workflows.calls.base import add_headers
from django_durable.workflows.calls.handle import Handle
from django_durable.workflows.replay.history import read_history
from django_durable.workflows.replay.records import build_idempotency_key, idempotency_key, replayed
from django_durable.workflows.runtime.context import WorkflowContext, required

COPIED = (
    "Step {step} ({name}) has an undo, but its record was copied from another run, which may have undone it. "
    "Fork that run from step 1 instead."
)


def is_outdated(context: WorkflowContext, declaration: WorkflowDeclaration) -> bool:
    return _lacks_handler(context, declaration) or _has_old_serializer(context)


def bring_up_to_date(context: WorkflowContext, declaration: WorkflowDeclaration) -> None:
    """Update a stored run to match the current `on_failure` option and serializer."""
    if _lacks_handler(context, declaration):
        add_headers(context, build_handler_headers(declaration.on_failure, context.run.queue))
    if _has_old_serializer(context):
        text = serializer.convert_from_json(context.run.input)
        tag = serializer.own().tag
        params = {"input": text, "serialization": tag, "headers": json.dumps(build_serializer_headers())}
        context.commit(Change(context.fence, "update_serialization", params))
        context.run = context.run._replace(input=text, serialization=tag)


def _lacks_handler(context: WorkflowContext, declaration: WorkflowDeclaration) -> bool:
    """Return whether the workflow declares an `on_failure` handler that isn't stored with this run.

    That happens if the run was enqueued by SQL or by older code.
    """
    return declaration.on_failure is not None and HANDLER_HEADER not in json.loads(context.run.headers)


def _has_old_serializer(context: WorkflowContext) -> bool:
    """Return whether this is an undo or failure-handler run whose arguments must be serialized again.

    That is the case if they were stored before the project configured a custom serializer.
    """
    return context.run.follows is not None and serializer.is_outdated(context.run.serialization)


def build_undo(context: WorkflowContext, number: StepNumber, step: StepDeclaration, call: Call) -> Change:
    """Build the database write that stores the undo function and arguments for one call of a step.

    Raise an error if the undo function can't take those arguments.
    """
    key = idempotency_key(context.run, number, step.name)
    params = {
        "step": number,
        "step_name": step.name,
        "name": step.check_undo(*call),
        # Each commit of an atomic step is a new effect. Any other step may be repeated for the same effect.
        "key": None if step.atomic else _fingerprint(context, step, key, call),
        "idempotency_key": key,
        "input": serializer.encode_call(*call, step.parameters),
        "serialization": serializer.own().tag,
        "headers": json.dumps(build_follow_up(UNDO_HEADER, UNDO_WORKFLOW, run=context.run.id)),
    }
    return Change(context.fence, "insert_undo", params)


def _fingerprint(context: WorkflowContext, step: StepDeclaration, key: str, call: Call) -> str:
    """Return a hash that identifies a step call, so that its undo is stored only once."""
    try:
        # A retried run may pass different arguments, and that call needs its own undo.
        fingerprints = list(iter_fingerprints(step.name, key, dump_call(call)))
    except NotSerializable:  # Only the project's serializer can encode the arguments.
        return key
    if UNDO_HEADER in json.loads(context.run.headers):
        fingerprints = list(iter_with_rehashed(fingerprints))
        undos = Undo.objects.using(context.using).filter(workflow_id=context.run.id).exclude(key=None)
        undos = undos.filter(Q(key__in=fingerprints) | Q(idempotency_key=key))
        for row in retry_on_outage(lambda: list(undos), context.using):
            if row.key in fingerprints:
                return row.key
            # Hash the stored arguments again, in case their SECRET_KEY was replaced without a fallback.
            text = serializer.convert_to_json(row.input, row.serialization)
            if text is not None and not set(fingerprints).isdisjoint(iter_fingerprints(step.name, key, text)):
                return str(row.key)
    return fingerprints[0]


def build_owner_mark(context: WorkflowContext) -> str:
    """Return JSON that marks a step's checkpoint as this run's, so that copies of it can be detected."""
    return json.dumps({"undone_with": context.run.id})


def check_not_copied(context: WorkflowContext, recorded: StoredCheckpoint) -> None:
    """Fail the run if the checkpoint of this undoable step was copied from another run.

    The other run may undo the step, so this one can't rely on its effect. Such copies come from importing a
    run, or from `fork()` in older releases.
    """
    owner = remove_callbacks_mark(recorded.fingerprints)
    if owner not in (None, build_owner_mark(context)) and not context.is_dry_run:
        context.broken_by = Fail(COPIED.format(step=recorded.step, name=recorded.name))
        raise context.broken_by


def undo_steps(run: Handle) -> None:
    """The built-in workflow that calls the `undo=` functions of a run's steps, latest step first."""
    context = required(UNDO_WORKFLOW)
    # The id alone could belong to a new run, if the one that this run follows has been deleted.
    undos = Undo.objects.using(context.using).filter(workflow_id=run.id).order_by("-id")
    undos = undos.filter(workflow__headers__contains={FOLLOW_UPS_HEADER: [context.run.id]})
    # This query needs no step. `run` can no longer be restarted, so every replay gets the same rows.
    found = retry_on_outage(lambda: list(undos), context.using)
    if not found:
        raise Fail(f"Cannot undo the steps of run {run.id!r}: it has been deleted, or this run is a copy.")
    undone = UndoneRun(run.id, found, context.using)
    for row in found:
        undo, (args, kwargs) = load_undo(row)
        asked = undo.get_undo_parameters(args, kwargs)
        if registry.STEP_KEY in asked:
            asked[registry.STEP_KEY] = undone.get_key(row)
        if registry.STEP_RESULT in asked:
            with fetch_eagerly() if undo.is_async else nullcontext():
                asked[registry.STEP_RESULT] = undone.get_result(row, default=asked[registry.STEP_RESULT])
        context.call_step(context, undo, args, kwargs | asked)


def load_undo(row: Undo) -> tuple[StepDeclaration, Call]:
    """Return the undo step that an `Undo` row names, and the arguments to call it with.

    Raise UnknownUndo if that step no longer exists, or no longer accepts those arguments.
    """
    undo = _find_step(row.name)
    with fetch_eagerly() if undo.is_async else nullcontext():
        args, kwargs = serializer.decode_call(row.input, row.serialization)
    if mismatch := undo.explain_undo_mismatch(args, kwargs):
        raise UnknownUndo(row.name, mismatch)
    return undo, (args, kwargs)


class UndoneRun:
    """Looks up the idempotency keys and results of a run's steps, to pass them to their undo functions.

    Checkpoints are matched by idempotency key rather than by step number, because a call in an asyncio task
    may get a different number after a crash.
    """

    def __init__(self, id: str, undos: list[Undo], using: str) -> None:
        self.id = id
        self.undos = undos  # the latest first
        self.using = using

    def get_key(self, row: Undo) -> str:
        if row.idempotency_key is not None:
            return row.idempotency_key
        # Release 0.3.0 did not store it.
        recorded = self._history.get(row.step) or self._history.get(-row.step)
        return self._build_key(row.step, recorded.key if recorded else None, row.step_name)

    def get_result(self, row: Undo, default: Any) -> Any:
        recorded = self._results.get(row.id)
        return default if recorded is None else replayed(recorded)

    @cached_property
    def _results(self) -> dict[int, StoredCheckpoint]:
        """Maps the id of each `Undo` row to the checkpoint of its step, if that step succeeded."""
        by_key = {
            self._build_key(number, recorded.key, recorded.name): recorded
            for number, recorded in self._history.items()
            if number > 0 and recorded.error is None
        }
        # If a retry of the run has repeated a call, the checkpoint belongs to the latest one.
        results = {}
        for row in self.undos:
            checkpoint = by_key.pop(self.get_key(row), None)
            if checkpoint is not None:
                results[row.id] = checkpoint
        return results

    @cached_property
    def _history(self) -> dict[int, StoredCheckpoint]:
        return retry_on_outage(lambda: read_history(self.id, self.using), self.using)

    @cached_property
    def _restarts(self) -> int:
        headers = WorkflowStatus.objects.using(self.using).values_list("headers", flat=True)
        return int(retry_on_outage(lambda: headers.get(pk=self.id), self.using).get(RESTARTS_HEADER, 0))

    def _build_key(self, number: int, call_key: str | None, name: str) -> str:
        return build_idempotency_key(self.id, self._restarts, number, call_key, name)


def _find_step(path: str) -> StepDeclaration:
    """Return the step at this path, importing its module if necessary. The path may be a re-export."""
    if path not in registry.steps:
        with suppress(ImportError):
            declaration = getattr(find_stored(*path.split(":", 1)), "declaration", None)
            if isinstance(declaration, StepDeclaration):
                return declaration
    if path not in registry.steps:
        raise UnknownUndo(path)
    return registry.steps[path]


registry.workflows.add(
    WorkflowDeclaration(
        name=UNDO_WORKFLOW, function=undo_steps, origin=__name__, options=Options(), retries=RetryPolicy()
    )
)
