"""Supports redaction and erasure for Celery tasks, whose messages and results may hold personal data."""

import ast
import json
from collections.abc import Sequence
from inspect import Parameter
from typing import Any

from celery.backends.base import DisabledBackend

from django_durable.contrib import integration
from django_durable.contrib.celery.executing import attempts, limits, outcomes, revocations
from django_durable.contrib.celery.executing.runs import report_ending, run_task
from django_durable.contrib.celery.messages import DESCRIPTIONS, TaskMessage, walk_signatures
from django_durable.contrib.celery.models import Chord, ChordMember, get_rows
from django_durable.contrib.celery.project import get_app
from django_durable.contrib.integration import Dependents, PlainCall
from django_durable.models import WorkflowStatus

JSON_STRING = r'"((?:[^"\\]|\\.)*)"'
MAPS = ("celery.map", "celery.starmap", "celery.chunks")  # Their arguments are those of another task.


class CeleryAdapter:
    """Lets django_durable's admin and commands display and erase the data of Celery tasks.

    Only a task's own arguments are displayed. The rest of its message is hidden, because it contains copies
    of those arguments, and the arguments of later tasks.
    """

    message_pattern = r'^\{"(args": ?\[\], ?"kwargs": ?\{"args":|state": ?"RETRY")'
    args_pattern = f'"argsrepr": ?{JSON_STRING}'
    kwargs_pattern = f'"kwargsrepr": ?{JSON_STRING}'
    limit_key_prefix = limits.KEY_PREFIX

    def list_rate_limits(self) -> dict[str, dict[str, Any]]:
        return limits.list_rate_limits()

    def get_body(self) -> object:
        return run_task

    def is_task(self, run: WorkflowStatus) -> bool:
        match run.headers:
            case {"on_failure": {"name": report_ending.name}}:
                return True
        return False

    def list_parameters(self, workflow: str) -> list[Parameter] | None:
        task = get_app().tasks.get(workflow)
        return None if task is None else [*integration.get_signature(task.run).parameters.values()]

    def unwrap(self, kwargs: Any) -> PlainCall | None:
        if (message := _parse_message(kwargs)) is None:
            return None
        if message.name in MAPS and integration.redacts():
            return PlainCall([], integration.HIDDEN)
        described, parts = message.find_descriptions(), []
        for (part, header), kind in zip(DESCRIPTIONS.items(), (list, dict), strict=True):
            value = _parse_repr(str(described[header])) if header in described else getattr(message, part)
            parts.append(_name_signatures(value) if isinstance(value, kind) else str(value))
        return PlainCall(*parts)

    def hides_arguments(self, value: Any) -> bool:
        waiting = [value]  # Stored JSON can be nested beyond the recursion limit.
        while waiting:
            each = waiting.pop()
            if (message := _parse_message(each)) and message.find_descriptions():
                return True
            match each:
                case {"task": _, "options": dict(options)} if options.keys() & DESCRIPTIONS.values():
                    return True
                case dict():
                    waiting += each.values()
                case list():
                    waiting += each
        return False

    def unwrap_output(self, value: Any, workflow: str, step: str | None) -> Any:
        # Redact the stored repr() before parsing it, because the redaction function may search for text.
        if step is None and workflow in get_app().tasks:
            return _parse_result(integration.redacted(value, workflow, "output"))
        if step != attempts.STEP_NAME or not (isinstance(value, dict) and "state" in value):
            return value
        if _parse_message(value.get("next")) is None:
            shown = integration.redacted(value, workflow, "output", step)
            has_result = isinstance(shown, dict) and "result" in shown
            return shown | {"result": _parse_result(shown["result"])} if has_result else shown
        arguments = integration.redact_arguments({"args": [], "kwargs": value["next"]}, workflow)
        return {"state": value["state"], "next": dict(arguments)}  # The step's attempts show the error.

    def find_dependents(self, run: WorkflowStatus) -> Dependents:
        if (message := _read_message(run)) is None:
            return Dependents()
        canvas = message.envelope.get("canvas") or message.build_request()
        runs = WorkflowStatus.objects.using(run._state.db).exclude(attributes={}).values_list("pk", flat=True)
        successors = set(runs.filter(attributes__contains={"task_id": message.id}))
        following = [canvas.get(part) for part in ("chain", "callbacks", "errbacks")]
        if names := {each["task"] for each in walk_signatures(following)}:
            linked = runs.filter(name__in=names, created_at__gte=run.created_at)
            successors.update(linked.filter(attributes__sent_by__startswith=f"{run.pk}-"))
        chords = [canvas.get("chord"), *(each["options"].get("chord") for each in canvas.get("chain") or ())]
        bodies = [each["options"].get("task_id") for each in chords if each]
        group = message.headers.get("group")
        members = get_rows(ChordMember).filter(chord=group, task_id=message.id)
        failed = get_rows(Chord).filter(id=group, is_sent=False, expires_at__isnull=False)  # awaits a retry
        is_needed = bool(bodies) and (run.completed_at is None or members.exists() or failed.exists())
        return Dependents(successors, list(filter(None, bodies)), is_needed)

    def erase(self, runs: Sequence[WorkflowStatus]) -> None:
        for run in runs:
            if (message := _read_message(run)) is not None:
                backend = get_app().tasks.get(message.name, get_app()).backend
                if not isinstance(backend, DisabledBackend):
                    backend.forget(message.id)
                revocations.forget(message.id)
                outcomes.forget_unreported(run.pk)


adapter = CeleryAdapter()


def _parse_message(kwargs: Any) -> TaskMessage | None:
    match kwargs:
        case {
            "args": args,
            "kwargs": named,
            "envelope": {"headers": {"task": _}, "content-type": _} as envelope,
        }:
            return TaskMessage(args, named, envelope)
    return None


def _read_message(run: WorkflowStatus) -> TaskMessage | None:
    if not adapter.is_task(run):
        return None
    return _parse_message(integration.decode_call(run.input, run.serialization)[1])


def _parse_repr(text: str) -> Any:
    """Parse the repr() of a value into JSON-compatible data. Return `text` unchanged if that fails."""
    try:
        return json.loads(json.dumps(ast.literal_eval(text)))
    except SyntaxError, ValueError, TypeError, MemoryError, RecursionError:
        return text


def _parse_result(text: Any) -> Any:
    """Parse the stored repr() of a task's result, so that its fields can be redacted.

    Return HIDDEN if it can't be parsed, and `text` unchanged if redaction is off.
    """
    if not (isinstance(text, str) and integration.redacts()):
        return text
    value = _parse_repr(text)
    return integration.HIDDEN if value is text else value


def _name_signatures(value: Any) -> Any:
    """Return a task's arguments for display, with each Celery signature in them shown as "task_name(…)"."""
    match value:
        case {"task": str(name), "args": _, "kwargs": _, "options": _}:
            return f"{name}(…)"
        case dict():
            return {key: _name_signatures(each) for key, each in value.items()}
        case list():
            return list(map(_name_signatures, value))
    return value
