"""Applies a provider's rate limit to model requests, across all workers."""

from __future__ import annotations

import asyncio
import math
import time
from dataclasses import dataclass, field
from weakref import WeakKeyDictionary

from pydantic_ai.concurrency import AbstractConcurrencyLimiter

from django_durable.workflows.runtime.context import untimed
from django_durable.workflows.runtime.threads import in_thread

REFRESH = 5.0  # the maximum seconds until a changed limit takes effect


@dataclass(slots=True)
class WaitingRequests:
    """The requests in this process that are waiting for one provider. Only the first queries the database."""

    front: asyncio.Lock = field(default_factory=asyncio.Lock)
    unlimited_until: float = -math.inf

    async def is_open(self, provider: str) -> bool:
        """Return whether the first request may start. If it may not, sleep until it is worth trying again."""
        if time.monotonic() < self.unlimited_until:
            return True
        seconds = await in_thread(lambda: _take_start(provider))
        if seconds is None:
            self.unlimited_until = time.monotonic() + REFRESH
        await asyncio.sleep(min(seconds or 0, REFRESH))
        return not seconds


def _take_start(provider: str) -> float | None:
    # These imports need the models, which may not be loaded yet when this module is imported.
    from django_durable.claims.rates import take_start
    from django_durable.database import routing

    return take_start(provider, routing.current())


_waiting: WeakKeyDictionary[asyncio.AbstractEventLoop, dict[str, WaitingRequests]] = WeakKeyDictionary()


@dataclass(frozen=True, slots=True)
class ProviderLimit(AbstractConcurrencyLimiter):
    """Applies the limit whose key is the provider's name, such as `openai`, if it exists."""

    provider: str

    async def acquire(self, source: str) -> None:
        waiting = _waiting.setdefault(asyncio.get_running_loop(), {}).setdefault(
            self.provider, WaitingRequests()
        )
        if time.monotonic() < waiting.unlimited_until:
            return
        with untimed():
            async with waiting.front:
                while not await waiting.is_open(self.provider):
                    pass

    def release(self) -> None:
        """Do nothing, because a rate limit counts only starts."""
