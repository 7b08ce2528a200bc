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
from django_durable.management.arguments import length, plain
from django_durable.management.base import DurableCommand
from django_durable.management.details import failure
from django_durable.registry import WorkflowDeclaration, workflows
from django_durable.workflows.calls.handle import Handle

OPTIONS = ("queue", "priority", "delay", "id")


class Command(DurableCommand):
    help = "Enqueue a workflow: durable_enqueue shop.report team=ops days=7"

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("workflow", metavar="NAME")
        parser.add_argument(
            "arguments",
            nargs="*",
            default=[],
            metavar="ARGUMENT",
            help="NAME=VALUE, or one JSON object; 7, true and [1, 2] are read as JSON, the rest is text",
        )
        parser.add_argument("--queue")
        parser.add_argument("--priority", type=int)
        parser.add_argument("--delay", type=length, metavar="TIME", help="start it 10m from now, or 1d")
        parser.add_argument("--id", help="the run's id; an existing id adds no second run")
        parser.add_argument(
            "--wait",
            nargs="?",
            type=length,
            const=True,
            metavar="TIME",
            help="wait for its result and print it; a TIME such as 30s limits the wait",
        )

    def work(self, using: str, options: dict[str, Any]) -> None:
        given = {name: options[name] for name in OPTIONS if options[name] is not None}
        target = _target(workflows.get(options["workflow"]), given)
        try:
            added = target.enqueue(**_arguments(options["arguments"]))
        except TypeError as error:
            raise CommandError(str(error)) from None
        # Enqueueing a task returns a TaskResult instead of a Handle.
        run = added if isinstance(added, Handle) else control.handle(added.id)
        self.stdout.write(run.id)
        if options["wait"] is not None:
            result = _result(run, options["wait"])
            self.stdout.write(escape_controls_in_json(json.dumps(result, default=str, ensure_ascii=False)))


def _result(run: Handle, wait: timedelta | bool) -> Any:
    try:
        return run.result(timeout=None if wait is True else wait)
    except Exception:
        record = run.record
        if record.status != Status.ERROR or record.error is None:
            raise
        raise CommandError("\n".join(["it failed:", *failure(record.error, record.name)])) from None


def _target(declaration: WorkflowDeclaration, given: dict[str, Any]) -> Any:
    """Return the workflow function or the task to call `enqueue()` on, with the options applied."""
    if type(declaration) is WorkflowDeclaration:
        return Enqueuer(declaration, declaration.options).using(**given)
    if "id" in given:
        raise CommandError("the id of a task is made by its backend; enqueue it without --id")
    names = {"queue": "queue_name", "delay": "run_after"}
    options = {names.get(name, name): value for name, value in given.items()}
    if "run_after" in options:
        options["run_after"] += timezone.now()
    return import_string(declaration.name).using(**options)


def _arguments(texts: list[str]) -> dict[str, Any]:
    if len(texts) == 1 and isinstance(whole := plain(texts[0]), dict):
        return whole
    named = {}
    for text in texts:
        name, equals, value = text.partition("=")
        if not (equals and name.isidentifier()):
            raise CommandError(f"{text!r} is neither NAME=VALUE nor one JSON object for all arguments")
        named[name] = plain(value)
    return named
