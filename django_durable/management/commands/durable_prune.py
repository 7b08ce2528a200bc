"""Delete old runs now, without waiting for a worker to prune them."""

from typing import Any

from django.core.management.base import CommandError, CommandParser

from django_durable.core.conf import settings
from django_durable.core.durations import in_words
from django_durable.core.states import FINAL, LABELS, Status
from django_durable.core.validators import check_age
from django_durable.management.arguments import parse_statuses
from django_durable.management.base import DurableCommand, add_database_option, add_noinput_option
from django_durable.management.output import ProgressBar, pluralize
from django_durable.worker.maintenance.retention import Pruner


class Command(DurableCommand):
    help = "Delete old finished runs, according to DURABLE['RETENTION'] or --older-than."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument(
            "--older-than",
            metavar="DURATION",
            help="delete runs that ended longer ago than this, such as 30d; overrides RETENTION, not keep=",
        )
        parser.add_argument(
            "--status",
            type=parse_statuses,
            action="extend",
            metavar="STATUS",
            help="delete only these statuses",
        )
        parser.add_argument("--dry-run", action="store_true", help="count the runs without deleting them")
        add_noinput_option(parser)
        add_database_option(parser)

    def work(self, using: str, options: dict[str, Any]) -> None:
        wanted = set(options["status"] or FINAL) & FINAL
        if not wanted or set(options["status"] or ()) - set(Status):
            ended = ", ".join(label.lower() for status, label in LABELS.items() if status in FINAL)
            raise CommandError(f"only finished runs can be deleted; choose --status from {ended}")
        if options["older_than"] is None:
            retention = {status: age for status, age in settings().retention.items() if status in wanted}
        else:
            age = check_age("--older-than", options["older_than"])
            retention = dict.fromkeys(wanted, age.total_seconds())
        pruner = Pruner(using, retention, applies_keep=Status.SUCCESS in wanted)
        if not (counts := pruner.count()):
            raise CommandError(
                "DURABLE['RETENTION'] keeps these runs forever; give an age, such as --older-than 30d"
            )
        for rule, count in counts.items():
            label = LABELS[Status(rule.status)].lower() + (" with keep=" if rule.is_keep else "")
            self.stdout.write(f"{count:>10,} {label}, finished more than {in_words(rule.age)} ago")
        if options["dry_run"]:
            return
        if total := sum(counts.values()):
            self.confirm(f"Permanently delete {pluralize(total, 'run')}, including the history?", options)
        deleted = 0
        with ProgressBar(total, self.stderr) as progress:
            while True:
                done = pruner.run_once()
                deleted += sum(done.runs.values())
                progress.advance(sum(done.runs.values()))
                if not done.is_cut_short:
                    break
        self.stdout.write(f"{deleted:>10,} deleted")
