"""Claimed runs, and a writer for their results."""

from collections.abc import Iterator
from concurrent.futures import Future, ThreadPoolExecutor
from typing import Any

import pytest

from django_durable.core.run import Completed, Run
from django_durable.models import WorkflowStatus
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.writes import Ending
from django_durable.worker.services.writer import ResultWriter
from tests.support.worker_jobs import claim_ready, submit
from tests.support.writers import StandaloneWriter
from tests.testapp.workflows import echo


class Desk:
    """A writer that writes only when it is told to, so that what waits together is known."""

    def __init__(self) -> None:
        self.writer = StandaloneWriter("default")
        self.told: list[tuple[str, bool]] = []
        self.threads = ThreadPoolExecutor(50)

    def checkpoint(self, run: Run, step: int = 1, output: str = '"x"') -> Future[None]:
        """From a slot's thread; returns once it waits there."""
        before = self.writer.backlog
        future = self.threads.submit(write, self.writer, checkpoint(run, step, output))
        while self.writer.backlog == before and not future.done():
            pass
        return future

    def end(self, run: Run, outcome: Any = None) -> None:
        ending = Ending(run.fence, outcome or Completed("1"))
        self.writer.end(ending, lambda held: self.told.append((run.id, held)))


def write(writer: ResultWriter, checkpoint: Checkpoint) -> None:
    submit(writer, checkpoint).wait()


def checkpoint(run: Run, step: int = 1, output: str = '"x"') -> Checkpoint:
    return Checkpoint(run.id, run.token, step, "step", output, None, "json")


@pytest.fixture
def desk() -> Iterator[Desk]:
    desk = Desk()
    yield desk
    desk.threads.shutdown()


def claimed(count: int) -> list[Run]:
    echo.enqueue_many([((number,), {}) for number in range(count)])
    return claim_ready(count)


def statuses() -> dict[str, str]:
    return dict(WorkflowStatus.objects.values_list("id", "status"))
