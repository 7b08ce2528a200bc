"""Sets connection timeouts and tests a connection before the worker starts."""

from __future__ import annotations

import re
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.db import connections

from django_durable.text import first_line

# libpq's parameters; the project's own OPTIONS win, and a Unix socket ignores all but the first
BOUNDS = {
    "connect_timeout": 10,
    "keepalives_idle": 30,
    "keepalives_interval": 10,
    "keepalives_count": 3,
    "tcp_user_timeout": 30_000,
}


def bound_waits(*aliases: str) -> None:
    """Set connect and TCP timeouts for the connections that are opened from now on."""
    for alias in aliases:
        options = connections.settings[alias].setdefault("OPTIONS", {})
        for name, value in BOUNDS.items():
            options.setdefault(name, value)


# libpq gives no error code for a failed connect, so permanent errors are matched by text. Any other text,
# such as a translated message, counts as an outage: it is logged and retried.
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
    """Try to connect, bypassing any pool. Returns the first line of the error if it is permanent.

    Returns None if the connection works, or if the database is down and may come back.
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
    """Whether every host that was tried gave a permanent error."""
    if isinstance(error, driver.errors.ConnectionTimeout):
        return False
    return all(LASTING.search(message) for message in ATTEMPT.findall(str(error)) or [str(error)])
