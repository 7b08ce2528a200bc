"""List, inspect, cancel, resume, retry, fork, delete, export and import runs."""

from __future__ import annotations

import json
from typing import Any

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone

from django_durable import control
from django_durable.core.states import LABELS, Status
from django_durable.exceptions import TransitionRefused
from django_durable.management.arguments import SelectedRuns, add_filters, ago, filters
from django_durable.management.base import DurableCommand, add_database_option
from django_durable.management.details import describe, facts
from django_durable.management.export import read_document, run_document, write_run
from django_durable.management.output import ProgressBar, printable
from django_durable.models import WorkflowStatus
from django_durable.workflows.calls.base import database_of, find

HEADS = ("workflow", "status", "queue", "age", "id")
VERBS = {
    "cancel": ("cancelled", "cancel runs that have not ended"),
    "resume": ("resumed", "let cancelled and parked runs continue"),
    "retry": ("retried", "let failed runs continue from the step that failed"),
    "fork": ("forked", "start copies, which continue from a step"),
    "delete": ("deleted", "delete runs that have ended, with all they recorded"),
}
ALL_VERBS = " | ".join(["list", "show", *VERBS, "export", "import"])


class Command(DurableCommand):
    help = "List and inspect runs, and cancel, resume, retry, fork or delete them."

    def add_arguments(self, parser: CommandParser) -> None:
        verbs = parser.add_subparsers(dest="verb", required=True, metavar=ALL_VERBS)
        of_list = verbs.add_parser("list", help="the newest runs, or those that match")
        add_filters(of_list)
        of_list.add_argument("--limit", type=int, default=20, metavar="N", help="so many (20)")
        of_show = verbs.add_parser("show", help="one run: why it waits, its steps, its error")
        of_show.add_argument("id", metavar="ID")
        for of_verb in (of_list, of_show):
            of_verb.add_argument("--format", choices=["text", "json"], default="text")
        for verb, (_, text) in VERBS.items():
            of_verb = verbs.add_parser(verb, help=text)
            of_verb.add_argument("ids", nargs="*", metavar="ID")
            add_filters(of_verb)
            of_verb.add_argument("--dry-run", action="store_true", help="only count them")
            if verb == "cancel":
                of_verb.add_argument("--reason", default="", metavar="TEXT", help="kept with the run")
                of_verb.add_argument("--cascade", action="store_true", help="the runs they started, too")
            if verb == "fork":
                of_verb.add_argument("--from-step", type=int, default=1, metavar="N", help="1, if not given")
        of_export = verbs.add_parser("export", help="write all that is recorded of a run as a JSON document")
        of_export.add_argument("id", metavar="ID")
        of_import = verbs.add_parser(
            "import", help="import such a document; the run does not start by itself"
        )
        of_import.add_argument("file", metavar="FILE", help="- for standard input")
        of_import.add_argument("--id", metavar="ID", help="under this id instead of its own")
        add_database_option(*verbs.choices.values())

    def work(self, using: str, options: dict[str, Any]) -> None:
        if options["verb"] in VERBS:
            self._change(using, options)
        else:
            getattr(self, f"_{options['verb']}")(using, options)

    def _list(self, using: str, options: dict[str, Any]) -> None:
        now, runs = timezone.now(), control.list_workflows(limit=options["limit"], **filters(options))
        if options["format"] == "json":
            self.stdout.write(json.dumps([facts(run) for run in runs]))
        elif runs:
            cells = [
                (run.name, LABELS[Status(run.status)], run.queue, ago(now - run.created_at), run.pk)
                for run in runs
            ]
            self.write_table(HEADS, cells)
        else:
            self.stdout.write("No run fits.")

    def _show(self, using: str, options: dict[str, Any]) -> None:
        run = _find(options["id"])
        if options["format"] == "json":
            self.stdout.write(json.dumps(run_document(run)))
        else:
            self.stdout.write("\n".join(describe(run)))

    def _change(self, using: str, options: dict[str, Any]) -> None:
        verb, done = options["verb"], VERBS[options["verb"]][0]
        chosen = SelectedRuns(verb, options, using)
        total = len(chosen.ids) or chosen.rows().count()
        if options["dry_run"]:
            databases = set(find(chosen.ids).values()) or {using}
            count = sum(chosen.rows().using(alias).count() for alias in databases)
            self.stdout.write(f"{count:,} would be {done}")
            return
        changed = 0
        with ProgressBar(total, self.stderr) as progress:
            for ids in chosen.batches():
                changed += self._one_batch(verb, ids, options)
                progress.advance(len(ids))
        self.stdout.write(f"{changed:,} {done}")
        if (left := total - changed) > 0:  # A cascade can change more runs than were selected.
            why = "their status does not allow it, or they do not exist"
            self.stderr.write(f"{left:,} left as they were: {why}", self.style.WARNING)

    def _one_batch(self, verb: str, ids: list[str], options: dict[str, Any]) -> int:
        more = {"reason": options["reason"], "cascade": options["cascade"]} if verb == "cancel" else {}
        if verb == "fork":
            more = {"from_step": options["from_step"]}
        changed: list[str]
        try:
            changed = getattr(control, verb)(ids, **more)
        except TransitionRefused:
            if options["ids"]:
                raise
            return 0  # The batch had only one run, and its status has changed since it was selected.
        if options["ids"] and verb == "fork":
            self.stdout.write("\n".join(map(printable, changed)))
        return len(changed)

    def _export(self, using: str, options: dict[str, Any]) -> None:
        run = _find(options["id"])
        self.stdout.write(json.dumps(run_document(run), indent=1))

    def _import(self, using: str, options: dict[str, Any]) -> None:
        run = write_run(read_document(options["file"]), using, new_id=options["id"])
        status = LABELS[Status(run.status)].lower()
        self.stdout.write(f"{printable(run.pk)}: {printable(run.name)}, {status}")


def _find(run_id: str) -> WorkflowStatus:
    run: WorkflowStatus | None = WorkflowStatus.objects.using(database_of(run_id)).filter(pk=run_id).first()
    if run is None:
        raise CommandError(f"there is no run {run_id!r}")
    return run
