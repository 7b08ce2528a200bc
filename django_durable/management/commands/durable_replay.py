"""Replay a run against its checkpoints in this process, writing nothing, and show where it diverges."""

from __future__ import annotations

import json
from dataclasses import asdict
from typing import Any

from django.core.management.base import CommandError, CommandParser

from django_durable import control
from django_durable.management.base import DurableCommand, add_database_option, add_format_option
from django_durable.management.output import printable


class Command(DurableCommand):
    help = "Replay a run against the current code, without writing anything. Exit with code 1 if it diverges."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("id", help="id of the run")
        add_format_option(parser)
        add_database_option(parser, default="that of the run")

    def work(self, using: str, options: dict[str, Any]) -> None:
        found = control.replay(options["id"])
        if options["format"] == "json":
            self.stdout.write(json.dumps(asdict(found)))
        else:
            calls = f"{found.replayed} of {found.steps} calls replayed"
            self.stdout.write(printable(f"{found.name} {found.workflow_id}: {calls}"))
            if found.stopped_at:
                self.stdout.write(f"it would continue with {printable(found.stopped_at)}")
        if not found.fits:
            raise CommandError(printable(f"it diverges: {found.divergence}"))
