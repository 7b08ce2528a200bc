"""Gives agent runs and their durable calls names that stay the same in every replay.

An agent makes nearly all of its calls in its own asyncio tasks, and each capability may start more tasks. The
record of a call is therefore looked up by a key that identifies the agent run, the tool call and the
operation.
"""

from __future__ import annotations

import hashlib
from collections import Counter
from contextlib import AbstractContextManager
from weakref import WeakKeyDictionary

# This module is private, but pydantic-ai's own durable engines also use it to find the current run.
from pydantic_ai._run_context import get_current_run_context

from django_durable import keyed
from django_durable.core.validators import MAX_BYTES
from django_durable.workflows.replay.numbering import Numbering
from django_durable.workflows.runtime.context import current

_begun: WeakKeyDictionary[Numbering, Counter[str]] = WeakKeyDictionary()  # runs per task and agent


def new_run_id(agent: str) -> str | None:
    """Return the id for a new run of the agent, or None outside a workflow body.

    Runs are numbered per asyncio task, so concurrent runs keep their ids in a replay.
    """
    workflow = current()
    if workflow is None:
        return None
    place = f"{workflow.numbering.branch.name}{agent}"
    counts = _begun.setdefault(workflow.numbering, Counter())
    counts[place] += 1
    return f"{workflow.run.id}:{place}.{counts[place]}"


def calls_of(operation: str, run_id: str | None = None) -> AbstractContextManager[None]:
    """Key the durable calls in the block by the operation, the agent run and the tool call."""
    return keyed(_key(operation, run_id))


def _key(operation: str, run_id: str | None) -> str:
    workflow, run = current(), get_current_run_context()
    run_id = run_id or (run.run_id if run else None) or ""
    if workflow is not None:  # A fork has a different id, but must find the same records.
        run_id = run_id.removeprefix(f"{workflow.run.id}:")
    tool_call = run.tool_call_id if run else None
    key = " ".join(filter(None, (run_id, tool_call, operation)))
    is_short = len(key.encode()) <= MAX_BYTES and key.isprintable()
    return key if is_short else hashlib.sha256(key.encode()).hexdigest()
