"""Prepares and executes the runs that follow a bad end: the undo of a run's steps, and its failure handler.

A run can end in any process, including one without its code. Everything that a follow-up needs is therefore
stored beforehand, in the run's headers `undo` and `on_failure` and in its `Undo` rows. A trigger inserts the
follow-ups in the transaction that ends the run (migrations/sql/0024_follow_up_triggers.sql).
"""

from __future__ import annotations

import json
from contextlib import nullcontext, suppress

from django_durable.core.options import Options
from django_durable.core.retry import RetryPolicy
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import Fail, NotSerializable, UnknownUndo
from django_durable.models import Undo
from django_durable.payloads import serializer
from django_durable.payloads.imports import find_stored
from django_durable.payloads.model_references import fetch_eagerly
from django_durable.registry import Call, StepDeclaration, WorkflowDeclaration, steps, workflows
from django_durable.runs.checkpoints import StepNumber, StoredCheckpoint
from django_durable.runs.headers import build_follow_up, build_handler_headers
from django_durable.runs.writes import Change
from django_durable.workflows.calls.enqueues import fingerprint_call
from django_durable.workflows.calls.handle import Handle
from django_durable.workflows.replay.records import idempotency_key
from django_durable.workflows.runtime.context import WorkflowContext, required

UNDO_WORKFLOW = "django_durable.undo"
COPIED = (
    "Step {step} ({name}) has an undo, but its record was copied from another run, which may have undone it. "
    "Fork that run from step 1 instead."
)


def lacks_handler(context: WorkflowContext, declaration: WorkflowDeclaration) -> bool:
    """Return whether the run was enqueued without its handler, for example by SQL or by older code."""
    return declaration.on_failure is not None and "on_failure" not in json.loads(context.run.headers)


def add_handler(context: WorkflowContext, declaration: WorkflowDeclaration) -> None:
    headers = build_handler_headers(declaration.on_failure, context.run.queue)
    context.commit(Change(context.fence, "update_added_headers", {"headers": json.dumps(headers)}))


def build_undo(context: WorkflowContext, number: StepNumber, step: StepDeclaration, call: Call) -> Change:
    """Build the write that stores how to undo a call. Raise an error if the undo can't take its arguments."""
    params = {
        "step": number,
        "step_name": step.name,
        "name": step.check_undo(*call),
        # Each commit of an atomic step is a new effect. Any other step may be repeated for the same effect.
        "key": None if step.atomic else _build_key(context, number, step, call),
        "input": serializer.encode_call(*call, step.parameters),
        "serialization": serializer.own().tag,
        "headers": json.dumps(build_follow_up("undo", UNDO_WORKFLOW, run=context.run.id)),
    }
    return Change(context.fence, "insert_undo", params)


def _build_key(context: WorkflowContext, number: StepNumber, step: StepDeclaration, call: Call) -> str:
    key = idempotency_key(context.run, number, step.name)
    try:
        return fingerprint_call(step.name, key, call)  # A retry of the run may pass other arguments.
    except NotSerializable:  # Only the project's serializer can encode the arguments.
        return key


def build_owner_mark(context: WorkflowContext) -> str:
    """Return the `fingerprints` of a checkpoint whose step this run would undo."""
    return json.dumps({"undone_with": context.run.id})


def check_not_copied(context: WorkflowContext, recorded: StoredCheckpoint) -> None:
    """Fail a run that replays a step which another run may undo. Imports and older releases copy them."""
    if recorded.fingerprints not in (None, build_owner_mark(context)) and not context.is_dry_run:
        context.broken_by = Fail(COPIED.format(step=recorded.step, name=recorded.name))
        raise context.broken_by


def undo_steps(run: Handle) -> None:
    """Undo the steps of a run, the latest first. The rows cannot change, because that run cannot restart."""
    context = required(UNDO_WORKFLOW)
    # The id alone could belong to a new run, if the one that this run follows has been deleted.
    undos = Undo.objects.using(context.using).order_by("-id")
    undos = undos.filter(workflow_id=run.id, workflow__headers__follow_ups__contains=context.run.id)
    found = retry_on_outage(lambda: list(undos.values_list("name", "input", "serialization")), context.using)
    if not found:
        raise Fail(f"Cannot undo the steps of run {run.id!r}: it has been deleted, or this run is a copy.")
    for path, text, tag in found:
        undo = _find_step(path)
        with fetch_eagerly() if undo.is_async else nullcontext():
            args, kwargs = serializer.decode_call(text, tag)
        context.call_step(context, undo, args, kwargs)


def _find_step(path: str) -> StepDeclaration:
    """Return the step with this path, importing its module if necessary. That module may just import it."""
    if path not in steps:
        with suppress(ImportError):
            declaration = getattr(find_stored(*path.split(":", 1)), "declaration", None)
            if isinstance(declaration, StepDeclaration):
                return declaration
    if path not in steps:
        raise UnknownUndo(path)
    return steps[path]


workflows.add(
    WorkflowDeclaration(
        name=UNDO_WORKFLOW, function=undo_steps, origin=__name__, options=Options(), retries=RetryPolicy()
    )
)
