"""Checks the database's connections and migrations before a worker starts."""

from __future__ import annotations

import logging
import re
import time
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.db import DEFAULT_DB_ALIAS, DatabaseError, InterfaceError, connections
from django.db.migrations.executor import MigrationExecutor

from django_durable.exceptions.messages import first_line
from django_durable.models import Queue
from django_durable.worker.signals import StopRequests

# Default libpq parameters. The project's own OPTIONS take precedence. Connections over a Unix socket ignore
# all but the first.
BOUNDS = {
    "connect_timeout": 10,
    "keepalives_idle": 30,
    "keepalives_interval": 10,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,
}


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
