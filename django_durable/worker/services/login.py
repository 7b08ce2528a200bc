"""Logs when the database keeps rejecting the worker's login, and retries until it is accepted again."""

import logging

from django_durable.database import logins
from django_durable.worker.services.base import Service

LOCKED_OUT = (
    "Database %r keeps rejecting the login of this worker, which has stopped claiming runs and touching its "
    "heartbeat file. Restart it with valid credentials. The error was: %s"
)
ACCEPTED = "Database %r no longer rejects the login of this worker"

logger = logging.getLogger("django_durable.worker")


class RetryLogin(Service):
    """Periodically retries the database login after it has been rejected, and logs a lasting lockout.

    A worker that is locked out claims no runs, so it would otherwise never notice that the login works again.
    """

    name = "login"

    def __init__(self, using: str, interval: float) -> None:
        self.using = using
        self._interval = interval
        self._was_locked_out = False

    def tick(self) -> float:
        if logins.is_rejected(self.using):
            logins.try_login(self.using)
        lockout = logins.get_lockout(self.using)
        if lockout is not None and not self._was_locked_out:
            extra = {"event": "locked_out", "database": self.using}
            logger.error(LOCKED_OUT, self.using, lockout.reason, extra=extra)
        elif lockout is None and self._was_locked_out:
            logger.info(ACCEPTED, self.using, extra={"event": "lockout_over", "database": self.using})
        self._was_locked_out = lockout is not None
        return self._interval
