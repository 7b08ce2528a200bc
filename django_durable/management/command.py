"""The base class of most commands: it escapes output, reports errors briefly and handles a closed pipe."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any

from django.core.exceptions import ObjectDoesNotExist
from django.core.management.base import BaseCommand, CommandError, OutputWrapper

from django_durable.exceptions import DurableError
from django_durable.management.broken_pipe import exit_on_broken_pipe
from django_durable.management.databases import chosen
from django_durable.management.table import table
from django_durable.text import escape_controls


class EscapedOutput(OutputWrapper):
    """Escapes control characters, which stored text may contain. Colours and `ending` are not escaped."""

    def __init__(self, output: OutputWrapper) -> None:
        super().__init__(output._out, output.ending)
        self.style_func = output.style_func

    def write(
        self, msg: str = "", style_func: Callable[[str], str] | None = None, ending: str | None = None
    ) -> None:
        super().write(escape_controls(msg, newline="\n"), style_func, ending)


class DurableCommand(BaseCommand):
    """A command whose subclasses implement `work()`; the package's errors become a CommandError."""

    requires_system_checks = ["durable"]  # other checks may query a database that is down

    def handle(self, *args: Any, **options: Any) -> None:
        self.stdout, self.stderr = EscapedOutput(self.stdout), EscapedOutput(self.stderr)
        try:
            with chosen(options.get("database")) as using, exit_on_broken_pipe():
                self.work(using, options)
        except (DurableError, ObjectDoesNotExist) as error:
            raise CommandError(escape_controls(str(error))) from None
        except CommandError as error:
            error.args = (escape_controls(str(error), newline="\n"),)
            raise

    def work(self, using: str, options: dict[str, Any]) -> None:
        raise NotImplementedError

    def write_table(self, heads: tuple[str, ...], rows: Sequence[Sequence[object]]) -> None:
        head, *lines = table(heads, rows)
        self.stdout.write(head, self.style.MIGRATE_HEADING)
        for line in lines:
            self.stdout.write(line)
