"""Stops the demo if the work stalls. Slow progress is never a reason to give up."""

from time import monotonic

from django.core.management.base import CommandError


class Watchdog:
    def __init__(self, timeout: float) -> None:
        self.timeout = timeout
        self._state: object = None
        self._changed_at = monotonic()

    def check(self, state: object) -> None:
        """Raise CommandError if `state` has stayed the same for longer than the timeout."""
        if state != self._state:
            self._state, self._changed_at = state, monotonic()
        elif monotonic() - self._changed_at > self.timeout:
            raise CommandError(
                f"The demo gave up after {self.timeout:g} s without progress. Use --patience to wait longer."
            )
