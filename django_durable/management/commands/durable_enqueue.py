"""Enqueue a workflow or a task by its name, and wait for its result if asked."""

import json
from collections.abc import Callable
from datetime import timedelta
from typing import Any

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone
from django.utils.module_loading import import_string

from django_durable import control
from django_durable.core.states import Status
from django_durable.core.validators import check_duration
from django_durable.declarations.registry import workflows
from django_durable.decorators import Enqueuer
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import escape_controls_in_json
from django_durable.inspection.payloads import Payload
from django_durable.management.arguments import parse_duration, parse_value
from django_durable.management.base import DurableCommand
from django_durable.management.details import format_cancel_reason, format_failure
from django_durable.management.values import Number, convert, convert_text, find_annotation
from django_durable.payloads.redaction import redacts
from django_durable.runs.tasks import find_task
from django_durable.workflows.calls.handle import Handle

OPTIONS = ("queue", "priority", "delay", "id")


class Command(DurableCommand):
    help = "Enqueue a workflow or a task, for example: durable_enqueue shop.report team=ops days=7"

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("workflow", metavar="NAME")
        parser.add_argument(
            "arguments",
            nargs="*",
            default=[],
            metavar="ARGUMENT",
            help="NAME=VALUE, or one JSON object; each value is converted to the type of its parameter",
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
        declaration = workflows.get(options["workflow"])
        target: Any
        if find_task(declaration.name) is None:
            target = Enqueuer(declaration, declaration.options).using(**given)
            function = declaration.function
        else:
            target = _prepare_task(declaration.origin, given)
            function = target.func
        arguments = _parse_arguments(options["arguments"], function)
        try:
            added = target.enqueue(**arguments)
        except TypeError as error:
            raise CommandError(str(error)) from None
        # Enqueueing a task returns a TaskResult instead of a Handle.
        run = added if isinstance(added, Handle) else control.handle(added.id)
        self.stdout.write(run.id)
        if options["wait"] is not None:
            result = _wait_for_result(run, options["wait"])
            self.stdout.write(escape_controls_in_json(_format_result(run, result)))


def _parse_arguments(texts: list[str], function: Callable[..., Any]) -> dict[str, Any]:
    if len(texts) == 1 and isinstance(whole := parse_value(texts[0], Number), dict):
        return {name: _convert(convert, value, function, name) for name, value in whole.items()}
    named = {}
    for argument in texts:
        name, equals, text = argument.partition("=")
        if not (equals and name.isidentifier()):
            raise CommandError(f"expected NAME=VALUE or a single JSON object, got {argument!r}")
        if name in named:
            raise CommandError(f"{name} is given twice")
        named[name] = _convert(convert_text, text, function, name)
    return named


def _convert(to_type: Callable[[Any, Any], Any], given: Any, function: Callable[..., Any], name: str) -> Any:
    try:
        return to_type(given, find_annotation(function, name))
    except InvalidOption as error:
        raise CommandError(f"argument {name}: {error}") from None


def _wait_for_result(run: Handle, wait: timedelta | bool) -> Any:
    try:
        return run.result(timeout=None if wait is True else wait)
    except Exception:
        record = run.record
        if record.status == Status.CANCELLED and record.error is not None and redacts():
            raise CommandError(f"the run was cancelled: {format_cancel_reason(record)}") from None
        if record.status != Status.ERROR or record.error is None:
            raise
        raise CommandError(
            "\n".join(["the run failed:", *format_failure(record.error, record.name)])
        ) from None


def _format_result(run: Handle, result: Any) -> str:
    if redacts() and (record := run.record).output is not None:
        stored = Payload.from_text(record.output, record.serialization)
        text = stored.dump_output(record.name)
        if json.loads(text) != stored.decode().parse():  # Something was hidden.
            return text
    return json.dumps(result, default=str, ensure_ascii=False)


def _prepare_task(path: str, given: dict[str, Any]) -> Any:
    """Return the Django task at this dotted path, with the command's options applied."""
    names = {"queue": "queue_name", "delay": "run_after"}
    options = {names.get(name, name): value for name, value in given.items()}
    if "run_after" in options:
        options["run_after"] = timezone.now() + check_duration("delay", given["delay"])
    return import_string(path).using(**options)
