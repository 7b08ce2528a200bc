"""List schedules and their next times, and run, pause, resume, delete or backfill them."""

from __future__ import annotations

import json
from datetime import UTC, datetime
from typing import Any

from django.core.management.base import CommandError, CommandParser

from django_durable import schedules
from django_durable.core.cron import time_zone
from django_durable.database.statements import aware
from django_durable.management.arguments import instant, shown
from django_durable.management.base import DurableCommand, add_database_option
from django_durable.management.output import ProgressBar, printable
from django_durable.models.schedule import Schedule
from django_durable.schedules import celery_beat
from django_durable.schedules.management import (
    BACKFILL,
    backfill_in_parts,
    is_in_code,
    missed,
    schedule_named,
    upcoming,
)
from django_durable.schedules.sync import sync

HEADS = ("schedule", "next", "last", "when")
VERBS = "list | next | run | pause | resume | delete | backfill | import-beat"
ON_EACH = {"run": "start a run at once", "pause": "let them rest", "resume": "let them go on", "delete": ""}


class Command(DurableCommand):
    help = "Show the schedules, and run, pause, resume, delete or backfill them."

    def add_arguments(self, parser: CommandParser) -> None:
        verbs = parser.add_subparsers(dest="verb", required=True, metavar=VERBS)
        of_list = verbs.add_parser("list", help="every schedule, and when it runs next")
        of_list.add_argument("--format", choices=["text", "json"], default="text")
        of_next = verbs.add_parser("next", help="the next times of a schedule")
        of_next.add_argument("name", metavar="NAME")
        of_next.add_argument("--count", type=int, default=5, metavar="N", help="so many (5)")
        for verb, text in ON_EACH.items():
            of_verb = verbs.add_parser(verb, help=text or "delete them; their runs stay")
            of_verb.add_argument("names", nargs="+", metavar="NAME")
        of_backfill = verbs.add_parser("backfill", help="start the missing runs of a range in the past")
        of_backfill.add_argument("name", metavar="NAME")
        of_backfill.add_argument(
            "--since", type=instant, required=True, metavar="TIME", help="7d, 2027-03-01"
        )
        of_backfill.add_argument("--until", type=instant, metavar="TIME", help="now, if not given")
        of_beat = verbs.add_parser("import-beat", help="take over the periodic tasks of django-celery-beat")
        for of_verb in (of_backfill, of_beat):
            of_verb.add_argument("--dry-run", action="store_true", help="only say what would be done")
        add_database_option(*verbs.choices.values())

    def work(self, using: str, options: dict[str, Any]) -> None:
        verb = options["verb"]
        if verb in ON_EACH:
            for name in options["names"]:
                self.stdout.write(f"{printable(name)}: {getattr(self, f'_{verb}')(name)}")
        else:
            getattr(self, f"_{verb.replace('-', '_')}")(using, options)

    def _list(self, using: str, options: dict[str, Any]) -> None:
        sync(using, only_missing=True)  # Create newly declared schedules, as a worker does at startup.
        rows = list(Schedule.objects.using(using))
        if options["format"] == "json":
            self.stdout.write(json.dumps([_facts(row) for row in rows]))
        elif rows:
            self.write_table(
                HEADS,
                [(row.name, _next(row), _on_its_clock(row, row.last_fired_at), row.in_words) for row in rows],
            )
        else:
            self.stdout.write("There is no schedule. Add one with @schedule or schedules.set().")
        for row in rows:
            if row.problem and options["format"] == "text":
                self.stderr.write(
                    self.style.WARNING(f"{printable(row.name)} is skipped: {printable(row.problem)}")
                )

    def _next(self, using: str, options: dict[str, Any]) -> None:
        for moment in schedules.next_times(options["name"], options["count"]):
            self.stdout.write(f"{moment:%a %Y-%m-%d %H:%M:%S %Z}")

    def _run(self, name: str) -> str:
        return f"started {schedules.run_now(name).id}"

    def _pause(self, name: str) -> str:
        return "paused" if schedules.pause(name) else "was paused before"

    def _resume(self, name: str) -> str:
        return "goes on" if schedules.resume(name) else "was not paused"

    def _delete(self, name: str) -> str:
        if not schedules.delete(name):
            raise CommandError(f"there is no schedule {name!r}")
        return "deleted"

    def _backfill(self, using: str, options: dict[str, Any]) -> None:
        row = schedule_named(options["name"])
        start, end = options["since"], options["until"] or datetime.now(UTC)
        total = sum(1 for _ in missed(row, start, end))
        if options["dry_run"]:
            self.stdout.write(f"{total} times between {shown(start)} and {shown(end)}")
            return
        new = 0
        with ProgressBar(total, self.stderr) as progress:
            for part in backfill_in_parts(row, start, end):
                new += len(part)
                progress.advance(min(BACKFILL, total))
        self.stdout.write(f"{new} started, {total - new} were there before")

    def _import_beat(self, using: str, options: dict[str, Any]) -> None:
        found = celery_beat.import_tasks(using, dry_run=options["dry_run"])
        for task in found:
            self.stdout.write(f"{printable(task.name)}: {printable(task.message)}")
        taken = sum(task.is_imported for task in found)
        self.stdout.write(
            f"{taken} of {len(found)} periodic tasks {'fit' if options['dry_run'] else 'taken over'}"
        )


def _next(row: Schedule) -> str | None:
    if row.paused_at is not None:
        return "paused"
    if row.problem is not None:
        return "cannot run"
    if not is_in_code(row):
        return "not in the code"
    return _on_its_clock(row, row.next_at or next(upcoming(row, datetime.now(UTC))))


def _on_its_clock(row: Schedule, moment: datetime | None) -> str | None:
    """Format a time in the schedule's time zone. Use UTC for a broken schedule, whose zone may be invalid."""
    if moment is None:
        return None
    local = aware(moment).astimezone(time_zone(row.zone) if row.problem is None else UTC)
    return f"{local:%Y-%m-%d %H:%M:%S}" if local.second else f"{local:%Y-%m-%d %H:%M}"


def _facts(row: Schedule) -> dict[str, Any]:
    moments = {name: getattr(row, name) for name in ("next_at", "last_fired_at", "paused_at")}
    return {
        "name": row.name,
        "workflow": row.workflow,
        "cron": row.cron,
        "every": row.interval.total_seconds() if row.interval else None,
        "timezone": row.zone,
        "catch_up": row.catch_up,
        "declared_in_code": row.code_owned,
        "problem": row.problem,
        **{name: aware(moment).isoformat() if moment else None for name, moment in moments.items()},
    }
