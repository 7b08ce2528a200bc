"""Lets an app in `contrib/` make `run_queues` behave like the prefork worker of another task queue."""

from collections.abc import Callable
from typing import NamedTuple


class Recycling(NamedTuple):
    """Limits on the number of calls and the memory use of a reused task process.

    They are checked between calls, and a process that has reached either limit is replaced.
    """

    max_calls: int | None = None
    max_bytes: int | None = None


class Prefork(NamedTuple):
    """The settings for running another library's tasks in reused processes, like Celery's prefork pool."""

    concurrency: int | None = None  # the default number of slots, for all processes of the command together
    recycling: Recycling = Recycling()


# Functions that read the project's settings, and return None unless they ask for such a worker.
prefork_sources: list[Callable[[], Prefork | None]] = []


def find_prefork() -> Prefork | None:
    return next(filter(None, (read() for read in prefork_sources)), None)
