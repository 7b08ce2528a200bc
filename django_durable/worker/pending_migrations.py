"""A deploy starts workers and `migrate` at once: a worker waits until the tables are as its code has them."""

from __future__ import annotations

import logging
import time

from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connections
from django.db.migrations.executor import MigrationExecutor

from django_durable.models import Queue
from django_durable.worker.shutdown import StopRequests

LONGEST = 60.0  # seconds; a project may leave a migration out on purpose
GLANCE = 1.0

logger = logging.getLogger("django_durable.worker")


def await_migrations(using: str, requests: StopRequests, longest: float = LONGEST) -> None:
    """Return once none is missing, somebody asks to stop, or it took too long."""
    until, told = time.monotonic() + longest, False
    while (missing := pending(using)) and not requests.wants_stop:
        names, extra = ", ".join(missing[:5]), {"event": "pending_migrations", "migrations": missing}
        if time.monotonic() >= until:
            logger.warning("starts, though nobody migrated; missing: %s", names, extra=extra)
            return
        if not told:
            logger.warning("waits for `migrate`; missing: %s", names, extra=extra)
            told = True
        requests.wakeup.wait(GLANCE)


def pending(using: str) -> list[str]:
    """The migrations of the code that the database has not; of one that does not answer, none are known."""
    try:
        executor = MigrationExecutor(connections[using])
        # in another database than the default one, other apps may have no tables
        of_app = None if using == DEFAULT_DB_ALIAS else Queue._meta.app_label
        plan = executor.migration_plan(executor.loader.graph.leaf_nodes(of_app))
    except (DatabaseError, InterfaceError):
        return []
    return [f"{migration.app_label}.{migration.name}" for migration, _ in plan]
