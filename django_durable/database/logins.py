"""Tracks how long a database has been rejecting this process's credentials.

At first, a rejected login is retried as if the database were down. Once the rejections have lasted for
DURABLE["LEASE"] seconds, the process is *locked out*. It then leaves its work to other workers, which may
have been started with newer credentials.
"""

import time
from typing import NamedTuple

from django.db import Error, connections

from django_durable.core import compat
from django_durable.core.conf import settings
from django_durable.database.connections import try_connecting
from django_durable.database.errors import is_login_rejected, is_pool_error
from django_durable.exceptions import WorkerStopping
from django_durable.exceptions.messages import first_line


class LockedOut(WorkerStopping):
    """Raised inside a run when the database keeps rejecting the worker's credentials.

    The worker then leaves the run to another worker.
    """

    def __init__(self, using: str, rejection: Rejection) -> None:
        super().__init__()
        self.using = using
        self.rejection = rejection


class Rejection(NamedTuple):
    """The record of consecutive logins that a database has rejected. Times come from `time.monotonic()`."""

    first_at: float
    last_at: float
    reason: str


_rejections: dict[str, Rejection] = {}  # by alias


def is_rejected(using: str) -> bool:
    """Return whether the database rejected this process's credentials the last time it tried to connect."""
    return using in _rejections


def get_lockout(using: str) -> Rejection | None:
    """Return a `Rejection` if the database has rejected every login for at least DURABLE["LEASE"] seconds."""
    rejection = _rejections.get(using)
    if rejection is None or rejection.last_at - rejection.first_at < settings().lease:
        return None
    return rejection


def adopt_lockout(error: LockedOut) -> None:
    """Treat a child process's rejected database login as the worker's own, since they share credentials."""
    _rejections[error.using] = error.rejection


def forget_rejection(using: str) -> None:
    _rejections.pop(using, None)


def record_failure(error: BaseException, using: str) -> None:
    """Record a rejected login, if that is what caused this database error."""
    cause = error.__cause__
    if is_pool_error(cause):
        try_login(using)  # A pool doesn't say why it has no connection.
    elif is_login_rejected(cause):
        now = time.monotonic()
        earlier = _rejections.get(using)
        _rejections[using] = Rejection(earlier.first_at if earlier else now, now, first_line(error))


def try_login(using: str) -> None:
    """Test the login with a new connection, and record it if the database rejects the credentials.

    Any other result, even an outage, clears the recorded rejections.
    """
    timeout = settings().heartbeat_interval  # The heartbeat's thread calls this.
    try:
        with compat.wrap_database_errors(connections[using]):
            try_connecting(using, timeout)
    except Error as error:
        if is_login_rejected(error.__cause__):
            record_failure(error, using)
            return
    forget_rejection(using)
