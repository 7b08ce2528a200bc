"""Delete old runs now, without waiting for a worker to prune them."""

from __future__ import annotations

from typing import Any

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone

from django_durable.conf import settings
from django_durable.core.durations import in_words
from django_durable.core.states import FINAL, LABELS, Status
from django_durable.maintenance.retention import Pruner
from django_durable.management.arguments import length, status_named
from django_durable.management.base import DurableCommand, add_database_option
from django_durable.management.output import ProgressBar
from django_durable.models import WorkflowStatus


class Command(DurableCommand):
    help = "Delete runs that ended long ago: by DURABLE['RETENTION'], or --older-than."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--older-than",
            type=length,
            metavar="TIME",
            help="delete runs that ended longer ago than this, such as 7d; overrides RETENTION",
        )
        parser.add_argument(
            "--status", type=status_named, action="append", metavar="STATUS", help="only these; repeatable"
        )
        parser.add_argument("--dry-run", action="store_true", help="only count them")
        add_database_option(parser)

    def work(self, using: str, options: dict[str, Any]) -> None:
        wanted = set(options["status"] or FINAL) & FINAL
        if not wanted:
            ended = ", ".join(label.lower() for status, label in LABELS.items() if status in FINAL)
            raise CommandError(f"only runs that have ended are deleted; choose --status from {ended}")
        if options["older_than"] is None:
            retention = {status: age for status, age in settings().retention.items() if status in wanted}
        else:
            retention = dict.fromkeys(wanted, options["older_than"].total_seconds())
        pruner = Pruner(using, retention)
        if not pruner.ages:
            raise CommandError("DURABLE['RETENTION'] keeps them forever; say how old, as --older-than 30d")
        counts = self._counts(pruner, using)
        for status, count in counts.items():
            label, age = LABELS[Status(status)].lower(), in_words(pruner.ages[status])
            self.stdout.write(f"{count:>10,} {label}, ended more than {age} ago")
        if options["dry_run"]:
            return
        deleted = 0
        with ProgressBar(sum(counts.values()), self.stderr) as progress:
            while True:
                done = pruner.run_once()
                deleted += sum(done.runs.values())
                progress.advance(sum(done.runs.values()))
                if not done.is_cut_short:
                    break
        self.stdout.write(f"{deleted:>10,} deleted")

    def _counts(self, pruner: Pruner, using: str) -> dict[str, int]:
        now, runs = timezone.now(), WorkflowStatus.objects.using(using)
        return {
            status: runs.filter(status=status, completed_at__lt=now - age).count()
            for status, age in pruner.ages.items()
        }
