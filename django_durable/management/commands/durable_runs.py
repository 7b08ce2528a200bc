"""List, inspect, change, export and import runs."""

import json
from argparse import BooleanOptionalAction
from collections import Counter
from collections.abc import Sequence
from functools import partial
from typing import Any

from django.core.management.base import CommandError, CommandParser
from django.utils import timezone

from django_durable import control
from django_durable.core.states import LABELS, Status
from django_durable.core.validators import read_queue_names
from django_durable.database.statements import ClockTimestamp
from django_durable.inspection.export import run_document
from django_durable.inspection.filters import HEAVY, Filters, build_queryset
from django_durable.inspection.history import REPORTED_PROGRESS
from django_durable.inspection.names import list_queue_names
from django_durable.management.arguments import (
    SelectedRuns,
    add_filters,
    check_names,
    filter_runs,
    format_age,
)
from django_durable.management.base import (
    DurableCommand,
    add_database_option,
    add_format_option,
    add_noinput_option,
)
from django_durable.management.details import describe_run, format_status, summarize_run
from django_durable.management.export import read_document, redact_document, write_run
from django_durable.management.output import ProgressBar, pluralize, printable
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.fields import ErrorCause
from django_durable.payloads.redaction import redacts
from django_durable.runs import commands, refusals
from django_durable.runs.bulk import BatchResult, apply_to_batch
from django_durable.runs.consequences import describe_consequences, needs_question
from django_durable.runs.reasons.causes import Reason, format_error_type
from django_durable.runs.reasons.waiting import reasons_in_brief
from django_durable.workflows.calls.base import find_database
from django_durable.workflows.calls.commands import change_each
from django_durable.workflows.calls.handle import get_addresses

COLUMNS = ("workflow", "status", "queue", "age", "error", "id")
VERBS = {
    "cancel": ("cancelled", "cancel unfinished or quarantined runs"),
    "resume": ("resumed", "resume cancelled and quarantined runs (for a paused queue, see durable_queues)"),
    "retry": ("retried", "retry workflows from the step that failed, and tasks from their first line"),
    "accept": ("accepted", "accept the changed arguments that durable_replay lists for unfinished runs"),
    "rewind": ("rewound", "execute finished runs again from a given step"),
    "fork": ("forked", "start copies that continue from a given step"),
    "delete": ("deleted", "delete finished runs and their history"),
}
ALL_VERBS = " | ".join(["list", "show", *VERBS, "export", "import"])
# The options that each verb passes to its command.
PARAMETERS = {"cancel": ("reason", "cascade"), "fork": ("from_step",), "rewind": ("to_step",)}
# These verbs always ask. The others do if they have grave consequences.
QUESTIONS = {
    "accept": "Accept the arguments of {}?",
    "cancel": "Cancel {}?",
    "delete": "Permanently delete {}, including the history?",
    "fork": "Payments, emails and other effects can happen twice. Fork {} from step {from_step}?",
    "rewind": "Payments, emails and other effects can happen twice. Rewind {} to step {to_step}?",
}
SEE_ADMIN = "To start a delayed run now, or to send a message to a waiting one, use its page in the admin."
MAX_SUGGESTED = 5  # the number of runs that are named if the start of an id is ambiguous


class Command(DurableCommand):
    help = "List and inspect runs, or cancel, resume, retry, rewind, fork, delete, export or import them."

    def add_arguments(self, parser: CommandParser) -> None:
        verbs = parser.add_subparsers(dest="verb", required=True, metavar=ALL_VERBS)
        listing = verbs.add_parser("list", help="list the newest runs that match the filters")
        add_filters(listing)
        listing.add_argument(
            "--limit", type=int, default=20, metavar="N", help="maximum number of rows (default: 20)"
        )
        show = verbs.add_parser("show", help="show why a run is waiting, its steps and its error")
        show.add_argument("id", metavar="ID", help="an id, or the start of one")
        add_format_option(listing, show)
        for name, (_, text) in VERBS.items():
            verb = verbs.add_parser(name, help=text)
            verb.add_argument("ids", nargs="*", metavar="ID")
            add_filters(verb, deletes=name == "delete")
            verb.add_argument("--dry-run", action="store_true", help="count the runs without changing them")
            add_noinput_option(verb)
        cancel, fork = verbs.choices["cancel"], verbs.choices["fork"]
        cancel.add_argument("--reason", default="", metavar="TEXT", help="reason to store with each run")
        cancel.add_argument(
            "--cascade",
            action=BooleanOptionalAction,
            default=True,
            help="cancel their descendants too (the default)",
        )
        fork.add_argument(
            "--from-step", type=int, default=1, metavar="N", help="first step to run again (default: 1)"
        )
        verbs.choices["rewind"].add_argument(
            "--to-step", type=int, required=True, metavar="N", help="first step to run again"
        )
        export = verbs.add_parser("export", help="write a run and its history as JSON")
        export.add_argument("id", metavar="ID", help="an id, or the start of one")
        importing = verbs.add_parser("import", help="import an exported run, without starting it")
        importing.add_argument("file", metavar="FILE", help="a path, or - for standard input")
        importing.add_argument("--id", metavar="ID", help="import the run under this id")
        add_database_option(*verbs.choices.values())

    def work(self, using: str, options: dict[str, Any]) -> None:
        if options["verb"] in ("list", *VERBS):
            if options["queue"]:
                options["queue"] = read_queue_names(options["queue"], list_queue_names(using))
            for warning in check_names(options, using):
                self.stderr.write(warning, self.style.WARNING)
        if options["verb"] in VERBS:
            self._change(using, options)
        else:
            getattr(self, f"_{options['verb']}")(using, options)

    def _list(self, using: str, options: dict[str, Any]) -> None:
        limit = Filters(limit=options["limit"]).limit  # This validates the number.
        rows = filter_runs(options, using).defer(*HEAVY).annotate(cause=ErrorCause("error"))
        runs = list(rows.order_by("-created_at", "-id")[:limit])
        if options["format"] == "json":
            self.stdout.write(json.dumps([summarize_run(run) for run in runs]))
        elif runs:
            reasons = reasons_in_brief([run.pk for run in runs if run.completed_at is None], using)
            now = timezone.now()
            cells = [
                (
                    *(run.name, format_status(run, reasons.get(run.pk, ())), run.queue),
                    format_age(now - run.created_at),
                    _get_error(run, reasons.get(run.pk, ())),
                    run.pk,
                )
                for run in runs
            ]
            self.write_table(COLUMNS, cells)
        else:
            self.stdout.write("No matching runs.")

    def _show(self, using: str, options: dict[str, Any]) -> None:
        run = _find_run(options["id"])
        if options["format"] == "json":
            document = run_document(run)
            self.stdout.write(json.dumps(redact_document(document) if redacts() else document))
        else:
            self.stdout.write("\n".join(describe_run(run)))

    def _change(self, using: str, options: dict[str, Any]) -> None:
        verb = options["verb"]
        done = VERBS[verb][0]
        chosen = SelectedRuns(verb, options, using)
        count = chosen.count
        paused = Queue.objects.using(using).filter(paused_at__isnull=False).values_list("pk", flat=True)
        may_mean_queue = verb == "resume" and options["queue"] and set(paused) & set(options["queue"])
        if may_mean_queue:
            hint = "This resumes runs, not the paused queue. For that, use `durable_queues resume`."
            self.stderr.write(hint, self.style.WARNING)
        if verb in ("resume", "retry") and chosen.refused.keys() & {Status.DELAYED, Status.WAITING}:
            self.stderr.write(SEE_ADMIN, self.style.WARNING)
        consequences = describe_consequences(chosen.consequences, chosen.cleanups) + _describe_changes(chosen)
        if options["dry_run"]:
            self.stdout.write("\n".join([f"{count:,} would be {done}", *consequences]))
            if skipped := _describe_skipped(chosen, "would be skipped"):
                self.stderr.write(skipped, self.style.WARNING)
            return
        if verb == "accept":
            consequences.append(commands.ACCEPTING)
        if count and (verb in QUESTIONS or may_mean_queue or needs_question(chosen.consequences)):
            question = QUESTIONS.get(verb, f"{verb.capitalize()} {{}}?")
            question = question.format(pluralize(count, "run"), **options)
            self.confirm("\n".join([*consequences, question]), options)
        changed = failed = 0
        with ProgressBar(len(chosen.ids), self.stderr) as progress:
            for ids, alias in chosen.batches():
                result = _change_batch(verb, ids, alias, options, chosen)
                if options["ids"] and verb == "fork" and result.returned:
                    self.stdout.write("\n".join(map(printable, result.returned)))
                changed += len(result.returned)
                failed += len(result.failed)
                progress.advance(len(ids))
        self.stdout.write(f"{changed:,} {done}")
        if skipped := _describe_skipped(chosen, "skipped", outdated=max(count - changed - failed, 0)):
            if options["ids"] and not (changed or failed):
                raise CommandError(skipped)
            self.stderr.write(skipped, self.style.WARNING)
        if failed:
            raise CommandError(f"{verb} failed for {pluralize(failed, 'run')}. See the log for the errors.")

    def _export(self, using: str, options: dict[str, Any]) -> None:
        run = _find_run(options["id"])
        self.stdout.write(json.dumps(run_document(run), indent=1))

    def _import(self, using: str, options: dict[str, Any]) -> None:
        run = write_run(read_document(options["file"]), using, new_id=options["id"])
        status = LABELS[Status(run.status)].lower()
        self.stdout.write(f"{printable(run.pk)}: {printable(run.name)}, {status}")


def _change_batch(
    verb: str, ids: list[str], using: str, options: dict[str, Any], chosen: SelectedRuns
) -> BatchResult:
    more = {name: options[name] for name in PARAMETERS.get(verb, ())}
    command = getattr(commands, verb)
    if verb == "accept":  # It accepts exactly what it has listed, unlike the function in `control`.
        command = partial(command, found=chosen.changed_calls)
    if len(options["ids"]) == 1:  # A user who names one run gets the full reason if it can't be changed.
        if verb == "accept":
            return BatchResult(change_each(get_addresses(ids), command), [])
        return BatchResult(getattr(control, verb)(ids, **more), [])
    if verb in ("resume", "retry", "rewind", "fork"):
        more["intent"] = chosen.intent
    return apply_to_batch(verb, lambda part: command(part, using=using, **more).changed, ids, using)


def _describe_changes(chosen: SelectedRuns) -> list[str]:
    """Return a line for each call whose arguments would be accepted, such as "mail: subject (3 runs)"."""
    calls = [call for each in chosen.changed_calls.values() for call in each]
    counts = Counter(f"{call.called}: {', '.join(call.parameters) or 'all arguments'}" for call in calls)
    return [printable(f"{text} ({pluralize(count, 'run')})") for text, count in counts.most_common()]


def _describe_skipped(chosen: SelectedRuns, verb: str, outdated: int = 0) -> str:
    """Return a message such as "3 skipped: 3 not found", or "" if none of the selected runs is skipped."""
    others = {"not found": chosen.missing, "changed in the meantime": outdated}
    parts = [
        refusals.summarize(chosen.refused),
        *(f"{count:,} {why}" for why, count in others.items() if count),
    ]
    total = chosen.refused.total() + sum(others.values())
    return f"{total:,} {verb}: {', '.join(filter(None, parts))}" if total else ""


def _get_error(run: WorkflowStatus, reasons: Sequence[Reason]) -> str | None:
    """Return the class name of the last error of a failed or retrying run."""
    if run.status == Status.ERROR:
        return format_error_type(run.cause)  # type: ignore[attr-defined]  # an annotation
    return next((reason.error for reason in reasons if reason.error), None)


def _find_run(run_id: str) -> WorkflowStatus:
    """Return the run that has this id, or else the only one whose id starts with it."""
    using = find_database(run_id)
    annotations = {"clock": ClockTimestamp(), "progress": REPORTED_PROGRESS}
    exact, by_prefix = (
        build_queryset(filters, using).annotate(**annotations)
        for filters in (Filters(ids=run_id), Filters(id_prefix=run_id))
    )
    found: list[WorkflowStatus] = list(exact) or list(by_prefix[:MAX_SUGGESTED])
    if not found:
        raise CommandError(f"there is no run {run_id!r}")
    if len(found) > 1:
        raise CommandError(
            f"several runs start with {run_id!r}, such as {', '.join(run.pk for run in found)}"
        )
    return found[0]
