"""Lets requests to a provider begin no faster than its limit allows, over all workers."""

from __future__ import annotations

import asyncio
import math
import time
from dataclasses import dataclass, field
from weakref import WeakKeyDictionary

from pydantic_ai.concurrency import AbstractConcurrencyLimiter

from django_durable.workflows.blocking_calls import in_thread
from django_durable.workflows.step_context import untimed

LOOKS = 5.0  # seconds after which a limit that was changed is seen at the latest


@dataclass(slots=True)
class WaitingRequests:
    """The requests of this process to one provider; the first in line asks for all."""

    front: asyncio.Lock = field(default_factory=asyncio.Lock)
    unlimited_until: float = -math.inf

    async def is_open(self, provider: str) -> bool:
        """Whether the first may begin; waits until it may be worth asking again."""
        if time.monotonic() < self.unlimited_until:
            return True
        seconds = await in_thread(lambda: _take_start(provider))
        if seconds is None:
            self.unlimited_until = time.monotonic() + LOOKS
        await asyncio.sleep(min(seconds or 0, LOOKS))
        return not seconds


def _take_start(provider: str) -> float | None:
    # needs the models, which may not be loaded when this module is
    from django_durable.claims.rate_limits import take_start
    from django_durable.database import statements

    return take_start(provider, statements.alias())


_lines: WeakKeyDictionary[asyncio.AbstractEventLoop, dict[str, WaitingRequests]] = WeakKeyDictionary()


@dataclass(frozen=True, slots=True)
class ProviderLimit(AbstractConcurrencyLimiter):
    """The limit whose key is the name of the provider, such as `openai`; there need not be one."""

    provider: str

    async def acquire(self, source: str) -> None:
        line = _lines.setdefault(asyncio.get_running_loop(), {}).setdefault(self.provider, WaitingRequests())
        if time.monotonic() < line.unlimited_until:
            return
        with untimed():
            async with line.front:
                while not await line.is_open(self.provider):
                    pass

    def release(self) -> None:
        """A rate counts starts alone."""
