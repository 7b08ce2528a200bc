"""Checks the database's connections and migrations before a worker starts.

The heartbeat and poller threads connect before any run starts, and runs share the remaining connections.
While a run is waiting for a connection, other runs close theirs when they end. The listener and maintenance
threads close theirs too.
"""

from __future__ import annotations

import logging
import re
import time
from dataclasses import replace
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connections
from django.db.migrations.executor import MigrationExecutor

from django_durable.database import statements
from django_durable.database.prepared import is_behind_pooler
from django_durable.exceptions.messages import first_line
from django_durable.models import Queue
from django_durable.registry import isolated_steps, workflows
from django_durable.worker.options import WorkerOptions
from django_durable.worker.pool.event_loop import DATABASE_THREADS
from django_durable.worker.signals import StopRequests
from django_durable.workflows.steps.isolated import ASYNC_PROCESSES

# Default libpq parameters. The project's own OPTIONS take precedence. Connections over a Unix socket ignore
# all but the first.
BOUNDS = {
    "connect_timeout": 10,
    "keepalives_idle": 30,
    "keepalives_interval": 10,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,
}

LEAST = 3  # connections: one for the lease, one for claims and results, and one for a run
WITH_NOTICES = 6  # With fewer connections than this, the worker doesn't listen for notifications.
DEFAULT_POOL = 4  # connections of a psycopg pool whose size is not given
MISSING = (
    "this worker needs up to %d connections to the database %r, and %d are available: %d are missing, "
    "so runs take turns. Raise %s, or give fewer --slots"
)
TOO_FEW = (
    "a worker needs at least {} connections to the database {!r}, and {} are available: raise {}, "
    "or stop what holds the others"
)

LONGEST_WAIT = 60.0  # seconds; a project may leave a migration out on purpose
CHECK_INTERVAL = 1.0

logger = logging.getLogger("django_durable.worker")


def bound_waits(*aliases: str) -> None:
    """Set connect and TCP timeouts for the connections that are opened from now on."""
    for alias in aliases:
        options = connections.settings[alias].setdefault("OPTIONS", {})
        for name, value in BOUNDS.items():
            options.setdefault(name, value)


# libpq gives no error code for a failed connection attempt, so permanent errors are recognized by their
# message. Any other message, such as a translated one, counts as an outage: it is logged and retried.
LASTING = re.compile(
    r"""database\ ".*"\ does\ not\ exist | role\ ".*"\ does\ not\ exist       # 3D000, 28000
    | is\ not\ permitted\ to\ log\ in | \bpg_hba\.conf\b                   # 28000
    | authentication\ failed\ for\ user | no\ password\ supplied            # 28P01
    | permission\ denied\ for\ database                                     # 42501
    | no\ such\ (?:database|user)                                           # as poolers say it
    | does\ not\ support\ SSL,\ but\ SSL\ was\ required
    | connection\ is\ bad:\ (?:invalid|definition\ of\ service)              # libpq does not even try
    """,
    re.VERBOSE,
)
ATTEMPT = re.compile(r"^- host: .+?, port: .+?, hostaddr: .+?: (.*)", re.MULTILINE)


def refused_for_good(alias: str) -> str | None:
    """Try to connect, bypassing any pool, and return the first line of the error if it is permanent.

    Return None if the connection works, or if the database is down and may come back.
    """
    wrapper: Any = connections[alias]
    try:
        wrapper.Database.connect(**wrapper.get_connection_params()).close()
    except (ImproperlyConfigured, wrapper.Database.ProgrammingError) as error:
        return first_line(error)
    except wrapper.Database.OperationalError as error:
        return first_line(error) if _is_lasting(error, wrapper.Database) else None
    return None


def _is_lasting(error: BaseException, driver: Any) -> bool:
    """Return whether every host that was tried gave a permanent error."""
    if isinstance(error, driver.errors.ConnectionTimeout):
        return False
    return all(LASTING.search(message) for message in ATTEMPT.findall(str(error)) or [str(error)])


class TooFewConnections(Exception):
    """The worker cannot get the minimum number of connections."""


def within_budget(options: WorkerOptions) -> WorkerOptions:
    """Adapt the options to the available connections. Raise TooFewConnections if there aren't enough."""
    limits = connections_left(options.using)
    if not limits:
        return options
    available, limit = min(limits)
    if available < LEAST:
        raise TooFewConnections(TOO_FEW.format(LEAST, options.using, max(available, 0), limit))
    needed = connections_needed(options)
    if available < needed:
        extra = {"event": "few_connections", "needed": needed, "available": available}
        logger.warning(MISSING, needed, options.using, available, needed - available, limit, extra=extra)
    return replace(options, listens=options.listens and available >= WITH_NOTICES)


def connections_needed(options: WorkerOptions) -> int:
    """Count one connection for each thread that may query, and for each process of an isolated step."""
    threads, processes = options.slots, options.slots
    if any(each.is_async for each in workflows):
        threads, processes = threads + DATABASE_THREADS, processes + ASYNC_PROCESSES
    return 2 + options.maintains + options.listens + threads + (processes if isolated_steps else 0)


def connections_left(using: str) -> list[tuple[int, str]]:
    """Return how many connections each known limit leaves to this process, and the name of that limit.

    The server's limits are ignored behind a pooler, because it shares the connections that it already has.
    """
    limits = []
    if not is_behind_pooler(connections[using]):
        ((left,),) = statements.fetch("select_connections_left", {}, using)
        # This query's connection is closed before the worker starts.
        limits.append((int(left) + 1, "the limit of the role, the database or the server"))
    if (pool := _size_of_pool(connections.settings[using])) is not None:
        limits.append((pool, "max_size of the pool"))
    return limits


def _size_of_pool(database: dict[str, Any]) -> int | None:
    pool = database.get("OPTIONS", {}).get("pool")
    if not isinstance(pool, dict):
        return DEFAULT_POOL if pool else None
    return int(pool.get("max_size") or pool.get("min_size", DEFAULT_POOL))


def await_migrations(using: str, requests: StopRequests, longest: float = LONGEST_WAIT) -> None:
    """Wait until all migrations are applied, a stop is requested, or `longest` seconds have passed."""
    until, told = time.monotonic() + longest, False
    while (missing := pending(using)) and not requests.wants_stop:
        names, extra = ", ".join(missing[:5]), {"event": "pending_migrations", "migrations": missing}
        if time.monotonic() >= until:
            logger.warning("starting although migrations are missing: %s", names, extra=extra)
            return
        if not told:
            logger.warning("waits for `migrate`; missing: %s", names, extra=extra)
            told = True
        requests.wakeup.wait(CHECK_INTERVAL)


def pending(using: str) -> list[str]:
    """Return the names of unapplied migrations, or an empty list if the database is unreachable."""
    try:
        executor = MigrationExecutor(connections[using])
        # Other apps may have no tables in a non-default database, so check only this app there.
        of_app = None if using == DEFAULT_DB_ALIAS else Queue._meta.app_label
        plan = executor.migration_plan(executor.loader.graph.leaf_nodes(of_app))
    except (DatabaseError, InterfaceError):
        return []
    return [f"{migration.app_label}.{migration.name}" for migration, _ in plan]
