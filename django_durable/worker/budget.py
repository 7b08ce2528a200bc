"""Computes how many connections a worker needs, and adapts the worker if fewer are available.

The heartbeat and poller threads connect before any run starts, and runs share the remaining connections.
While a run is waiting for a connection, other runs close theirs when they end. The listener and maintenance
threads close theirs too.
"""

from __future__ import annotations

import logging
from dataclasses import replace
from typing import Any

from django.db import connections

from django_durable.database import statements
from django_durable.database.prepared import is_behind_pooler
from django_durable.registry import isolated_steps, workflows
from django_durable.worker.options import WorkerOptions
from django_durable.worker.pool.event_loop import DATABASE_THREADS
from django_durable.workflows.steps.isolated import ASYNC_PROCESSES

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

logger = logging.getLogger("django_durable.worker")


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
