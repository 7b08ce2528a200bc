"""The base class of most commands: it reports database errors in one line and handles a closed pipe."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django.core.exceptions import ObjectDoesNotExist
from django.core.management.base import BaseCommand, CommandError

from django_durable.exceptions import DurableError
from django_durable.management.broken_pipe import exit_on_broken_pipe
from django_durable.management.databases import chosen
from django_durable.management.table import table


class DurableCommand(BaseCommand):
    """A command whose subclasses implement `work()`; the package's errors become a CommandError."""

    requires_system_checks = ["durable"]  # other checks may query a database that is down

    def handle(self, *args: Any, **options: Any) -> None:
        try:
            with chosen(options.get("database")) as using, exit_on_broken_pipe():
                self.work(using, options)
        except (DurableError, ObjectDoesNotExist) as error:
            raise CommandError(str(error)) from None

    def work(self, using: str, options: dict[str, Any]) -> None:
        raise NotImplementedError

    def write_table(self, heads: tuple[str, ...], rows: Sequence[Sequence[object]]) -> None:
        head, *lines = table(heads, rows)
        self.stdout.write(head, self.style.MIGRATE_HEADING)
        for line in lines:
            self.stdout.write(line)
