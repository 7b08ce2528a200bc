"""Makes a worker wait for pending migrations, as a deploy may start workers and `migrate` together."""

from __future__ import annotations

import logging
import time

from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connections
from django.db.migrations.executor import MigrationExecutor

from django_durable.models import Queue
from django_durable.worker.stop_signals import StopRequests

LONGEST_WAIT = 60.0  # seconds; a project may leave a migration out on purpose
CHECK_INTERVAL = 1.0

logger = logging.getLogger("django_durable.worker")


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
    """Return the names of unapplied migrations; empty if the database is unreachable."""
    try:
        executor = MigrationExecutor(connections[using])
        # in another database than the default one, other apps may have no tables
        of_app = None if using == DEFAULT_DB_ALIAS else Queue._meta.app_label
        plan = executor.migration_plan(executor.loader.graph.leaf_nodes(of_app))
    except (DatabaseError, InterfaceError):
        return []
    return [f"{migration.app_label}.{migration.name}" for migration, _ in plan]
