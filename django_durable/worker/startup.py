"""Checks the database before a worker starts: its configuration, its migrations and its free connections.

A worker can start with fewer connections than threads. Its heartbeat and poller connect first, and the other
threads take turns with the rest.
"""

import logging
import time
from dataclasses import replace
from typing import Any

import psycopg
from django.core.exceptions import ImproperlyConfigured
from django.db import (
    DEFAULT_DB_ALIAS,
    DatabaseError,
    InterfaceError,
    OperationalError,
    connections,
)
from django.db.migrations import Migration
from django.db.migrations.executor import MigrationExecutor

from django_durable import run_logs
from django_durable.database import statements
from django_durable.database.connections import try_connecting
from django_durable.database.errors import ErrorKind, classify_error, is_misconfigured
from django_durable.database.prepared import is_behind_pooler
from django_durable.database.triggers import require_triggers
from django_durable.declarations.registry import isolated_steps, workflows
from django_durable.exceptions.messages import first_line
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.repair import repair_worker_databases
from django_durable.models.sync import declared_limits, declared_queues
from django_durable.worker.options import WorkerOptions
from django_durable.worker.pool.event_loop import DATABASE_THREADS
from django_durable.worker.signals import StopRequests
from django_durable.workflows.processes.isolated import ASYNC_PROCESSES

MIGRATION_TIMEOUT = 60.0  # seconds; a project may leave a migration out on purpose
CHECK_INTERVAL = 1.0

MIN_CONNECTIONS = 3  # one for the lease, one for claims and results, and one for a run
MIN_CONNECTIONS_TO_LISTEN = 6
DEFAULT_POOL_SIZE = 4  # of a psycopg pool
FEW_CONNECTIONS = (
    "This worker needs up to %d connections to database %r, but only %d are available (%d are missing), "
    "so runs will wait for one. Raise %s, or lower --slots."
)
REPAIR_POSTPONED = "Could not prepare database %r. The worker will do so before it registers: %s"
UNCOUNTED = "Could not check how many connections database %r has left: %s"
TOO_FEW_CONNECTIONS = (
    "A worker needs at least {} connections to database {!r}, but only {} are available. Raise {}, "
    "or close other connections."
)

logger = logging.getLogger("django_durable.worker")


def find_permanent_error(alias: str) -> str | None:
    """Try to connect, bypassing any pool, and return the first line of the error if it is permanent.

    Return None if the connection works, or if the database is down and may come back.
    """
    try:
        try_connecting(alias)
    except (ImproperlyConfigured, psycopg.ProgrammingError) as error:
        return first_line(error)
    except psycopg.OperationalError as error:
        if is_misconfigured(error):
            return first_line(error)
    return None


def wait_for_migrations(using: str, requests: StopRequests, timeout: float = MIGRATION_TIMEOUT) -> None:
    """Wait until all migrations are applied, a stop is requested, or `timeout` seconds have passed."""
    until = time.monotonic() + timeout
    is_logged = False
    while True:
        missing = find_unapplied_migrations(using)
        if not missing or requests.wants_stop:
            return
        names = ", ".join(missing[:5])
        extra = {"event": "pending_migrations", "migrations": missing}
        if time.monotonic() >= until:
            logger.warning("Starting although migrations are missing: %s", names, extra=extra)
            return
        if not is_logged:
            logger.warning("Waiting for `migrate`. These migrations are missing: %s", names, extra=extra)
            is_logged = True
        requests.wait(CHECK_INTERVAL)


def prepare_database(using: str) -> None:
    """Check the declared limits and the triggers, and repair the database after a restore.

    Raise ImproperlyConfigured if a problem can't be fixed automatically.
    """
    declared_queues()
    declared_limits()
    require_triggers(using)
    try:
        repair_worker_databases(using)
    except DatabaseError as error:  # such as on a standby that has yet to be promoted
        logger.info(REPAIR_POSTPONED, using, first_line(error), extra={"event": "repair_postponed"})


def wait_until_prepared(using: str, requests: StopRequests) -> None:
    """Call `prepare_database()` until it no longer raises ImproperlyConfigured, or a stop is requested.

    `run_queues` exits on that error, but a worker inside a web server has to wait until it is fixed.
    """
    is_logged = False
    while not requests.wants_stop:
        try:
            return prepare_database(using)
        except OperationalError:  # The database is down, and the worker will wait for it.
            return None
        except ImproperlyConfigured as error:
            if not is_logged:
                logger.error("%s The worker will start then.", error, extra={"event": "missing_triggers"})
            is_logged = True
        requests.wait(CHECK_INTERVAL)
    return None


def find_unapplied_migrations(using: str) -> list[str]:
    """Return the names of the unapplied migrations that a starting worker should wait for.

    The list is empty if the database can't be read, or if a migration is itself waiting for a worker.
    """
    try:
        executor = MigrationExecutor(connections[using])
        # Other apps may have no tables in a non-default database, so check only this app there.
        app_label = None if using == DEFAULT_DB_ALIAS else Queue._meta.app_label
        plan = [each for each, _ in executor.migration_plan(executor.loader.graph.leaf_nodes(app_label))]
        return [] if _is_waiting_for_backfill(plan, using) else list(map(str, plan))
    except DatabaseError, InterfaceError:
        return []


def _is_waiting_for_backfill(plan: list[Migration], using: str) -> bool:
    """Return whether one of these migrations is waiting, with `RequireBackfill`, for a run to finish.

    That run needs a worker, so a worker that waited for the migration would deadlock.
    """
    if any(migration.app_label == Queue._meta.app_label for migration in plan):
        return False
    operations: list[Any] = [each for migration in plan for each in migration.operations]
    names = [each.workflow for each in operations if getattr(each, "needs_worker", False)]
    return bool(WorkflowStatus.objects.using(using).active().filter(name__in=names).exists())


def fit_to_connections(options: WorkerOptions) -> WorkerOptions:
    """Check that the database has enough free connections for this worker, and return the options to use.

    If connections are scarce, warn that runs will have to wait for them. If very few are left, also turn off
    listening for notifications, which needs its own connection.

    Raise ImproperlyConfigured if there are too few connections to run a worker.
    """
    limits = _find_connection_limits(options.using)
    if not limits:
        return options
    available, limit = min(limits)
    needed = count_connections(options)
    if available < MIN_CONNECTIONS:
        raise ImproperlyConfigured(
            TOO_FEW_CONNECTIONS.format(MIN_CONNECTIONS, options.using, max(available, 0), limit)
        )
    if available < needed:
        extra = {"event": "few_connections", "needed": needed, "available": available}
        logger.warning(
            FEW_CONNECTIONS, needed, options.using, available, needed - available, limit, extra=extra
        )
    return replace(options, listens=options.listens and available >= MIN_CONNECTIONS_TO_LISTEN)


def count_connections(options: WorkerOptions) -> int:
    """Return how many database connections the worker's threads and child processes may need in total."""
    threads = options.slots
    # With isolated="reuse", a slot's thread and its task process alternate, so they count as one.
    processes = 0 if all(reuses for _, reuses in isolated_steps.copy()) else options.slots
    if any(each.is_async for each in workflows):
        threads += DATABASE_THREADS
        processes += ASYNC_PROCESSES
    service_threads = 2 + options.maintains + options.listens  # The heartbeat and the poller always run.
    if run_logs.has_handler():
        service_threads += 1
    return service_threads + threads + (processes if isolated_steps else 0)


def _find_connection_limits(using: str) -> list[tuple[int, str]]:
    """Return an (available connections, name of the limit) pair for each limit that applies.

    The server's limits are ignored behind a pooler, because it shares the connections that it already has.
    """
    limits = []
    if not is_behind_pooler(connections[using]):
        try:
            ((left,),) = statements.fetch("select_connections_left", {}, using)
        except DatabaseError as error:
            if classify_error(error) is not ErrorKind.BAD_STATEMENT:  # such as a missing privilege
                raise
            logger.info(UNCOUNTED, using, first_line(error), extra={"event": "connections_unknown"})
        else:
            # This query's connection is closed before the worker starts.
            limits.append((int(left) + 1, "the limit of the role, the database or the server"))
    if pool := connections[using].settings_dict["OPTIONS"].get("pool"):
        sizes = pool if isinstance(pool, dict | frozendict) else {}
        max_size = sizes.get("max_size") or sizes.get("min_size", DEFAULT_POOL_SIZE)
        limits.append((max_size, "max_size of the pool"))
    return limits
