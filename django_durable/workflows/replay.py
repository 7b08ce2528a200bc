"""Answers a recorded call from its checkpoint. A call other than the recorded one is an error."""

from __future__ import annotations

from typing import Any

from django_durable.exceptions import ControlFlow, UnexpectedStep, UnknownPatch
from django_durable.payloads import serializer
from django_durable.payloads.model_references import may_hold
from django_durable.payloads.recorded_exceptions import as_recorded
from django_durable.runs.checkpoints import StoredCheckpoint
from django_durable.workflows.durable_call import Raised

PATCH = "durable.patch:"  # prefix of the name of a patch marker
ENQUEUE, ENQUEUE_MANY, DEBOUNCE = "durable.enqueue", "durable.enqueue_many", "durable.debounce"
ENQUEUES = (ENQUEUE, ENQUEUE_MANY, DEBOUNCE)  # the names of the calls that enqueue workflows
UNCHANGING = frozenset({type(None), bool, int, float, str})


class EndOfHistory(ControlFlow):
    """A dry run reached a call that is not recorded."""

    def __init__(self, number: int, name: str) -> None:
        super().__init__(f"call {number}, {name}")


def mismatch(workflow_id: str, recorded: StoredCheckpoint, name: str) -> BaseException | None:
    """Return the error to raise if the body calls `name` where its history holds another call."""
    if recorded.name == name:
        return None
    if recorded.name.startswith(PATCH):
        return UnknownPatch(workflow_id, recorded.step, recorded.name, f"calls {name!r} there")
    return UnexpectedStep(workflow_id, recorded.step, recorded.name, name)


def replayed(recorded: StoredCheckpoint) -> Any:
    """Decode a checkpoint into its value, or into `Raised`."""
    if recorded.later is not None:
        recorded = recorded.later()
    if recorded.error is not None:
        return Raised(serializer.decode_error(recorded.error, in_body=True), (recorded.step,))
    return None if recorded.output is None else serializer.decode(recorded.output, recorded.serialization)


def as_replayed(value: Any, output: str, tag: str) -> Any:
    """Return the value as a replay would decode it from `output`: a copy that no other code can change."""
    return value if type(value) in UNCHANGING else serializer.decode(output, tag)


def raised(error: BaseException, record: str, number: int) -> Raised:
    """Return the error as a replay would raise it from `record`."""
    return Raised(as_recorded(error, record), (number,))


def is_light(recorded: StoredCheckpoint) -> bool:
    """Whether the checkpoint replays without a query. Large results, models and codecs may need one."""
    if recorded.later is not None or may_hold(recorded.error):
        return False
    return recorded.output is None or not serializer.may_query(recorded.output, recorded.serialization)
