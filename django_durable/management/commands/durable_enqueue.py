"""Enqueue a workflow or a task by its name, and wait for its result if asked."""

from __future__ import annotations

import json
from datetime import timedelta
from typing import Any

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone
from django.utils.module_loading import import_string

from django_durable import control
from django_durable.core.states import Status
from django_durable.decorators import Enqueuer
from django_durable.exceptions.messages import escape_controls_in_json
from django_durable.management.arguments import parse_duration, parse_value
from django_durable.management.base import DurableCommand
from django_durable.management.details import format_failure
from django_durable.registry import WorkflowDeclaration, workflows
from django_durable.workflows.calls.handle import Handle

OPTIONS = ("queue", "priority", "delay", "id")
PYTHON_CONSTANTS = {"True": "true", "False": "false", "None": "null"}


class Command(DurableCommand):
    help = "Enqueue a workflow or a task, for example: durable_enqueue shop.report team=ops days=7"

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("workflow", metavar="NAME")
        parser.add_argument(
            "arguments",
            nargs="*",
            default=[],
            metavar="ARGUMENT",
            help="NAME=VALUE, or one JSON object; a value that is not valid JSON is passed as a string",
        )
        parser.add_argument("--queue", help="queue to use instead of the declared one")
        parser.add_argument("--priority", type=int, help="higher priorities start first")
        parser.add_argument(
            "--delay", type=parse_duration, metavar="DURATION", help="start after this delay, such as 10m"
        )
        parser.add_argument("--id", help="id of the run; nothing is enqueued if it exists")
        parser.add_argument(
            "--wait",
            nargs="?",
            type=parse_duration,
            const=True,
            metavar="DURATION",
            help="wait for the result and print it, optionally with a timeout such as 30s",
        )

    def work(self, using: str, options: dict[str, Any]) -> None:
        given = {name: options[name] for name in OPTIONS if options[name] is not None}
        target = _prepare_target(workflows.get(options["workflow"]), given)
        for name, _equals, value in (text.partition("=") for text in options["arguments"]):
            if value in PYTHON_CONSTANTS:
                meant = f"{name}={PYTHON_CONSTANTS[value]}"
                hint = f"{name}={value} passes the string {value!r}; did you mean {meant}?"
                self.stderr.write(hint, self.style.WARNING)
        try:
            added = target.enqueue(**_parse_arguments(options["arguments"]))
        except TypeError as error:
            raise CommandError(str(error)) from None
        # Enqueueing a task returns a TaskResult instead of a Handle.
        run = added if isinstance(added, Handle) else control.handle(added.id)
        self.stdout.write(run.id)
        if options["wait"] is not None:
            result = _wait_for_result(run, options["wait"])
            self.stdout.write(escape_controls_in_json(json.dumps(result, default=str, ensure_ascii=False)))


def _wait_for_result(run: Handle, wait: timedelta | bool) -> Any:
    try:
        return run.result(timeout=None if wait is True else wait)
    except Exception:
        record = run.record
        if record.status != Status.ERROR or record.error is None:
            raise
        raise CommandError(
            "\n".join(["the run failed:", *format_failure(record.error, record.name)])
        ) from None


def _prepare_target(declaration: WorkflowDeclaration, given: dict[str, Any]) -> Any:
    """Return the workflow function or the task to call `enqueue()` on, with the options applied."""
    if type(declaration) is WorkflowDeclaration:
        return Enqueuer(declaration, declaration.options).using(**given)
    if "id" in given:
        raise CommandError("a task gets its id from the backend; enqueue it without --id")
    names = {"queue": "queue_name", "delay": "run_after"}
    options = {names.get(name, name): value for name, value in given.items()}
    if "run_after" in options:
        options["run_after"] += timezone.now()
    return import_string(declaration.name).using(**options)


def _parse_arguments(texts: list[str]) -> dict[str, Any]:
    if len(texts) == 1 and isinstance(whole := parse_value(texts[0]), dict):
        return whole
    named = {}
    for text in texts:
        name, equals, value = text.partition("=")
        if not (equals and name.isidentifier()):
            raise CommandError(f"expected NAME=VALUE or a single JSON object, got {text!r}")
        named[name] = parse_value(value)
    return named
