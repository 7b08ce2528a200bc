"""Check the health of the queues for a probe. Exit with 0 if they are healthy, or with 1 and the reasons."""

import json
from contextlib import nullcontext
from typing import Any

from django.core.management.base import BaseCommand, CommandError, CommandParser

from django_durable.health import problems
from django_durable.health.survey import MAX_AGE
from django_durable.management.arguments import parse_duration
from django_durable.management.base import add_database_option, add_format_option, chosen
from django_durable.management.output import printable


class Command(BaseCommand):
    requires_system_checks = []  # A probe runs often and reports problems itself.
    help = "Exit with code 1 and print the problems if no worker is alive or runs are stuck."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--max-age",
            type=parse_duration,
            default=MAX_AGE,
            metavar="DURATION",
            help="how long a run may be queued, or anything may be overdue (default: 15m)",
        )
        parser.add_argument(
            "--app-version", metavar="NAME", help="require all workers to run this version, as after a deploy"
        )
        parser.add_argument(
            "--deep",
            action="store_true",
            help="also report single runs that are stuck, and check the invariants; reads whole tables",
        )
        add_format_option(parser)
        add_database_option(parser, default="all")

    def handle(self, *args: Any, **options: Any) -> None:
        with chosen(options["database"]) if options["database"] else nullcontext():
            found = problems(options["max_age"], options["app_version"], deep=options["deep"])
        if options["format"] == "json":
            self.stdout.write(json.dumps({"healthy": not found, "problems": found}))
        elif not found:
            self.stdout.write("healthy")
        if found:
            raise CommandError("; ".join(map(printable, found)))
