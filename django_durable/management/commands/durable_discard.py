"""Make a copy of a database harmless: discard its unfinished runs, and pause its schedules."""

from contextlib import ExitStack, suppress
from itertools import batched
from typing import Any

from django.core.management.base import CommandError, CommandParser
from django.db import IntegrityError, connections, transaction
from django.db.models import QuerySet
from django.db.models.functions import Now

from django_durable.core.headers import BACKFILL_HEADER
from django_durable.core.instants import format_instant
from django_durable.core.states import ACTIVE, PARKED
from django_durable.database import routing, statements
from django_durable.exceptions import WorkflowCancelled
from django_durable.management.base import DurableCommand, add_database_option, add_noinput_option
from django_durable.management.output import pluralize
from django_durable.models import Executor, Schedule, WorkflowStatus
from django_durable.payloads.errors import describe
from django_durable.schedules.sync import sync
from django_durable.worker.maintenance.retention import find_references
from django_durable.worker.maintenance.timers import BATCH

WORKER_IS_ALIVE = (
    "worker {worker} is alive in {database}, which may be production; nothing was changed. If this is a "
    "copy, stop its workers. A worker that was only copied with the data counts as alive until {time}."
)


class Command(DurableCommand):
    help = (
        "Make a staging copy harmless: delete all unfinished runs, without undos, failure handlers or "
        "errbacks, and pause all schedules."
    )

    def add_arguments(self, parser: CommandParser) -> None:
        parser.add_argument("--dry-run", action="store_true", help="only show what would be changed")
        add_noinput_option(parser)
        add_database_option(parser, default="all that hold queues")

    def work(self, using: str, options: dict[str, Any]) -> None:
        aliases = routing.visible()
        _check_no_workers(aliases)
        if options["dry_run"]:
            for alias in aliases:
                self.stdout.write(f"Would {_describe_plan(alias)}.")
            return
        if options["interactive"]:
            plans = [f"This will IRREVERSIBLY {_describe_plan(alias)}." for alias in aliases]
            self.confirm("\n".join([*plans, "Is this a copy, and do you want to continue?"]), options)
            _check_no_workers(aliases)
        reports = []
        with ExitStack() as stack:
            for alias in aliases:
                stack.enter_context(transaction.atomic(alias))
                schedules = pluralize(_pause_schedules(alias), "schedule")
                runs = pluralize(_discard_runs(alias), "unfinished run")
                reports.append(f"Discarded {runs} and paused {schedules} in {_describe_database(alias)}.")
            _check_no_workers(aliases)  # Roll back if one has started meanwhile.
        self.stdout.write("\n".join(reports))


def _check_no_workers(aliases: list[str]) -> None:
    for alias in aliases:
        if worker := Executor.objects.using(alias).alive().order_by("lease_expires_at").last():
            database = _describe_database(alias)
            time = format_instant(worker.lease_expires_at)
            raise CommandError(WORKER_IS_ALIVE.format(worker=worker, database=database, time=time))


def _describe_database(using: str) -> str:
    """Describe the database's name, host and port.

    They come from the open connection, because the settings may only name a PostgreSQL service.
    """
    info = connections[using].connection.info
    return f"the database {info.dbname!r} on {info.host}:{info.port}"


def _describe_plan(using: str) -> str:
    runs = pluralize(_filter_unfinished(using).count(), "unfinished run")
    schedules = pluralize(Schedule.objects.using(using).filter(paused_at=None).count(), "schedule")
    return f"discard {runs} and pause {schedules} in {_describe_database(using)}"


def _filter_unfinished(using: str) -> QuerySet[WorkflowStatus]:
    runs: QuerySet[WorkflowStatus] = WorkflowStatus.objects.using(using)
    # If a quarantined run were left in a copied database, cancelling it there would undo its steps.
    return runs.filter(status__in=[*ACTIVE, PARKED])


def _pause_schedules(using: str) -> int:
    sync(using, only_missing=True)  # Otherwise the first worker would add these, and fire them.
    return Schedule.objects.using(using).filter(paused_at=None).update(paused_at=Now(), updated_at=Now())


def _discard_runs(using: str) -> int:
    """Delete the unfinished runs, cancel those that have to stay, and return how many there were in all."""
    unfinished = _filter_unfinished(using).select_for_update().values_list("pk", flat=True)
    total = len(unfinished.all())
    # The RequireBackfill operation would treat a deleted backfill as finished.
    deletable = list(unfinished.exclude(headers__has_key=BACKFILL_HEADER))
    for batch in batched(deletable, BATCH):
        _delete_unreferenced(list(batch), using)
    error = describe(WorkflowCancelled("", "discarded"))
    statements.change("update_discarded", {"ids": list(unfinished), "error": error}, using)
    return total


def _delete_unreferenced(ids: list[str], using: str) -> None:
    """Delete those of the runs that no row of the project refers to."""
    referenced = {run for _, found in find_references(ids, using) for run in found}
    # A table that has no model here, such as that of a tenant or another service, may refer to one too.
    # The whole batch stays then.
    with suppress(IntegrityError), transaction.atomic(using):
        statements.change("delete_runs", {"ids": sorted(set(ids) - referenced)}, using)
        connections[using].check_constraints()
