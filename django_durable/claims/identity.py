"""Identifies a worker in its claims, and decides which runs it may start."""

import os
import random
from dataclasses import dataclass
from typing import Any
from uuid import UUID

from django_durable.core.conf import settings
from django_durable.models.executor import get_latest_version

# A token must be unique, but need not be secret. uuid4() releases the GIL, which would make each claim wait
# behind the threads of all slots.
_tokens = random.Random()
if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_tokens.seed)


@dataclass(frozen=True, slots=True)
class WorkerIdentity:
    """A worker's id, and the app version and workflow names that determine which runs it may claim."""

    executor: UUID
    version: str | None = None  # The worker claims the runs of this version, or any run if it is None.
    is_newest: bool = True  # Workers of the newest version also claim unversioned runs.
    skipped: tuple[str, ...] = ()  # workflows whose queued runs are left to other workers
    paused: tuple[str, ...] = ()  # workflows whose runs neither start nor wake

    @classmethod
    def load(cls, executor: UUID, using: str) -> WorkerIdentity:
        version = settings().app_version
        if version is None:
            return cls(executor)
        return cls(executor, version, get_latest_version(using) in (None, version))

    @property
    def ready(self) -> dict[str, Any]:
        """The SQL parameters that select the runs which this worker may start."""
        return {
            "version": self.version,
            "newest": self.is_newest,
            "skipped": [*self.skipped, *self.paused] or None,
            "paused": list(self.paused) or None,
        }

    def may_start(self, app_version: str | None) -> bool:
        """Return whether this worker may start a run of this app version.

        The claim's SQL applies the same rule, with the parameters in `ready`.
        """
        return self.version is None or app_version == self.version or (app_version is None and self.is_newest)

    def new_claim(self) -> dict[str, Any]:
        """Return the worker's SQL parameters for a new claim, with a random token that identifies it."""
        return {"executor": self.executor, "token": UUID(int=_tokens.getrandbits(128)), **self.ready}
