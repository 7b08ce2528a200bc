"""Check that the current code still matches the recorded steps of runs, by replaying them read-only."""

import json
from dataclasses import asdict, dataclass, field
from typing import Any

from django.core.management.base import CommandError, CommandParser
from django.db.models import Func, Q, QuerySet, TextField
from django.db.models.fields.json import KT
from django.db.models.functions import Coalesce

from django_durable import control
from django_durable.core.conf import settings
from django_durable.core.headers import HANDLER_HEADER, UNDO_HEADER, VERSION_HEADER
from django_durable.database import routing
from django_durable.declarations.registry import workflows
from django_durable.inspection.dry_run import replay_all
from django_durable.management.base import DurableCommand, add_database_option, add_format_option
from django_durable.management.output import ProgressBar, pluralize, printable
from django_durable.models import WorkflowStatus

EXAMPLES = 3  # how many ids are shown for each mismatch


@dataclass
class Mismatch:
    """The runs of one workflow whose replays fail for the same reason."""

    name: str
    cause: str
    runs: int = 0
    ids: list[str] = field(default_factory=list)


class Command(DurableCommand):
    help = "Replay runs against the current code, without writing anything. Exit with code 1 on a mismatch."

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("id", nargs="?", help="id of the run")
        parser.add_argument("--unfinished", action="store_true", help="check all runs that have not finished")
        parser.add_argument(
            "--name",
            "--workflow",
            action="append",
            help="with --unfinished, only this workflow; repeatable",
        )
        add_format_option(parser)
        add_database_option(parser, default="all")

    def work(self, using: str, options: dict[str, Any]) -> None:
        if (options["id"] is not None) == options["unfinished"]:
            raise CommandError("give either the id of a run or --unfinished")
        if options["unfinished"]:
            self.replay_unfinished(options)
        elif options["name"]:
            raise CommandError("--name works only with --unfinished")
        else:
            self.replay_one(options)

    def replay_one(self, options: dict[str, Any]) -> None:
        found = control.replay(options["id"])
        if options["format"] == "json":
            self.stdout.write(json.dumps(asdict(found)))
        else:
            calls = f"{found.replayed} of {found.steps} calls replayed"
            self.stdout.write(printable(f"{found.name} {found.workflow_id}: {calls}"))
            if found.stopped_at:
                self.stdout.write(f"it would continue with {printable(found.stopped_at)}")
        if not found.fits:
            raise CommandError("it diverges: " + "\n".join(map(printable, found.divergence.split("\n"))))

    def replay_unfinished(self, options: dict[str, Any]) -> None:
        unfinished = _find_unfinished(options["name"] or [])
        wanted = [_filter_by_version(runs) for runs in unfinished]
        skipped = sum(
            runs.exclude(pk__in=ours).count()
            for runs, ours in zip(unfinished, wanted, strict=True)
            if ours is not runs
        )
        checked, failed, mismatches = self.find_mismatches(wanted)
        if options["format"] == "json":
            report = {"checked": checked, "skipped": skipped, "mismatches": list(map(asdict, mismatches))}
            self.stdout.write(json.dumps(report))
        else:
            for each in mismatches:
                self.write_group(each)
            if skipped:
                self.stdout.write(f"Skipped {pluralize(skipped, 'run')} bound to another app version.")
            if not mismatches:
                self.stdout.write(f"Checked {pluralize(checked, 'unfinished run')}, and found no mismatch.")
        if failed:
            raise CommandError(
                f"this code does not match {failed:,} of {pluralize(checked, 'unfinished run')}. "
                "For details, run durable_replay with one of the ids. To accept changed arguments, run "
                "`durable_runs accept --status unfinished`."
            )

    def write_group(self, group: Mismatch) -> None:
        self.stdout.write(printable(f"{group.name}: {pluralize(group.runs, 'run')}"), self.style.ERROR)
        self.stdout.write(printable(f"  {group.cause}"))
        more = f" and {group.runs - EXAMPLES:,} more" if group.runs > EXAMPLES else ""
        self.stdout.write(printable(f"  {', '.join(group.ids[:EXAMPLES])}{more}"), ending="\n\n")

    def find_mismatches(self, databases: list[QuerySet[WorkflowStatus]]) -> tuple[int, int, list[Mismatch]]:
        """Replay runs against the current code. Return (number of runs, number that fail, mismatches).

        `databases` contains one queryset of runs for each database. The largest mismatch comes first.
        """
        groups: dict[tuple[str, str], Mismatch] = {}
        failed = 0
        with ProgressBar(sum(runs.count() for runs in databases), self.stderr) as progress:
            for runs in databases:
                with routing.DatabaseScope(runs.db):
                    for row, check in replay_all(runs):
                        progress.advance(1)
                        failed += bool(check.divergences)
                        for cause, _ in check.divergences:
                            group = groups.setdefault((row.name, cause), Mismatch(row.name, cause))
                            group.runs += 1
                            group.ids.append(row.id)
        mismatches = sorted(groups.values(), key=lambda each: (-each.runs, each.name, each.cause))
        return progress.done, failed, mismatches


def _filter_by_version(runs: QuerySet[WorkflowStatus]) -> QuerySet[WorkflowStatus]:
    """Exclude the runs that workers of the current app version would never handle."""
    if not (version := settings().app_version):
        return runs
    preferred = Coalesce(KT("headers__preferred_version"), "app_version", output_field=TextField())
    served_by = Func(preferred, "queue", function="durable_live_version", output_field=TextField())
    has_follow_ups = Q(headers__has_any_keys=[UNDO_HEADER, HANDLER_HEADER, VERSION_HEADER])
    found: QuerySet[Any] = runs.alias(served_by=served_by)
    found = found.filter(Q(served_by=None) | Q(served_by=version))
    # If a run's own version has no live worker, this version may execute its undo or failure handler.
    return found.filter(Q(app_version=None) | Q(app_version=version) | has_follow_ups)


def _find_unfinished(names: list[str]) -> list[QuerySet[WorkflowStatus]]:
    """Return a queryset of unfinished runs for each database, limited to the workflows in `names`, if any.

    Raise UnknownWorkflow for a name that matches neither a workflow nor an unfinished run.
    """
    databases = [WorkflowStatus.objects.using(alias).active() for alias in routing.visible()]
    wanted = set(names)
    for name in names:
        if workflows.knows(name) or not any(runs.filter(name=name).exists() for runs in databases):
            declaration = workflows.get(name)
            wanted |= {declaration.name, *declaration.aliases}
    return [runs.filter(name__in=wanted) for runs in databases] if names else databases
