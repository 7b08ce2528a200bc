"""Decides when a worker exits by itself: at --max-tasks, at --max-memory, or at the end of a --burst."""

from __future__ import annotations

import logging
import os
import sys
from pathlib import Path

from django_durable.worker.command_line import WorkerOptions
from django_durable.worker.threads import WorkerThreads

MEGABYTE = 1024 * 1024
RECYCLED = {"event": "recycled"}

logger = logging.getLogger("django_durable.worker")


class ExitCondition:
    """The worker's main loop asks it between its checks of the threads."""

    def __init__(self, options: WorkerOptions, threads: WorkerThreads) -> None:
        self.options = options
        self.threads = threads
        self._awaited_poll: int | None = None
        self._taken = 0  # the number of claimed runs when that poll was requested

    def is_met(self) -> bool:
        """Whether the worker has reached its run or memory limit, or finished its burst."""
        if self.threads.slots.is_spent and self.threads.slots.is_idle:
            logger.info(
                "claimed %d runs, which is --max-tasks: exiting", self.options.max_tasks, extra=RECYCLED
            )
            return True
        if self.options.max_memory is not None and (used := resident_megabytes()) > self.options.max_memory:
            logger.info(
                "uses %d MB, more than the limit of %d: exiting",
                used,
                self.options.max_memory,
                extra=RECYCLED,
            )
            return True
        return self.options.burst and self._burst_is_over()

    def _burst_is_over(self) -> bool:
        """Whether the worker is idle, and a full poll that began after that found no work.

        A run may start, enqueue others and end between two checks, so the count of claims must not change.
        Read the poll, then the count, then the owned runs: each covers what the one before it missed.
        """
        last, taken = self.threads.poller.last_full_poll, self.threads.slots.counts.done["claimed"]
        if not self.threads.is_drained or taken != self._taken:
            self._awaited_poll, self._taken = None, taken
        elif self._awaited_poll is None:
            self._awaited_poll = self.threads.poller.poll_all()
        elif last.number >= self._awaited_poll:
            self._awaited_poll = None
            return not last.found
        return False


def resident_megabytes() -> int:
    """Return the resident memory of this process, or its peak if the OS reports only that."""
    try:
        pages = int(Path("/proc/self/statm").read_text().split()[1])
        return pages * os.sysconf("SC_PAGESIZE") // MEGABYTE
    except OSError:
        import resource  # not on Windows, which has no such call

        peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
        return peak // MEGABYTE if sys.platform == "darwin" else peak // 1024
