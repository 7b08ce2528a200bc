"""The waits inside a worker that it reports with its heartbeat, because the database can't see them."""

from __future__ import annotations

from enum import StrEnum


class Obstacle(StrEnum):
    """What a claimed run or its worker is waiting for. The values are stored in `Executor.steps`."""

    CONNECTION = "connection"  # The run needs a free database connection.
    PROCESS = "process"  # The run needs a process, which is still starting.
    RECYCLING = "recycling"  # The worker has stopped claiming, and exits once this run has ended.
