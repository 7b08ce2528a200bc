"""patch(): changes a workflow's code while runs are under way; new runs take the new branch."""

from __future__ import annotations

from django_durable.ids_and_keys import check_identifier
from django_durable.workflows.calls_that_write import record_value
from django_durable.workflows.context import WorkflowContext, required
from django_durable.workflows.durable_call import Operation, at_once
from django_durable.workflows.replay import PATCH


def patch(name: str) -> Operation:
    """Record a marker and return True; return False, taking no number, if old code passed this point."""
    context, marker = _marker(name, "patch()")
    recorded = context.history.get(context.numbering.next)
    if recorded is not None and recorded.name != marker:
        return at_once(False)
    if recorded is None and context.numbering.next <= context.numbering.highest_recorded:
        return at_once(False)  # old code began a call here, and recorded its timer or its failed attempts
    number = context.take_number()
    if recorded is not None:
        return at_once(True)
    return at_once(lambda: record_value(context, number, marker, True))


def deprecate_patch(name: str) -> Operation:
    """Skip the patch's marker in runs that have it. Use this once no run of the old branch is left."""
    context, marker = _marker(name, "deprecate_patch()")
    recorded = context.history.get(context.numbering.next)
    if recorded is not None and recorded.name == marker:
        context.take_number()
    return at_once(True)


def _marker(name: str, call: str) -> tuple[WorkflowContext, str]:
    context = required(call)
    context.refuse_open_transaction(call)
    return context, f"{PATCH}{check_identifier('patch name', name)}"
