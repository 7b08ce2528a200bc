"""The `start` fixture, which starts worker processes and stops them after the test."""

from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest

from tests.support.workers import WorkerProcess
from tests.testapp.models import Probe

Start = Callable[..., WorkerProcess]


@pytest.fixture
def start(transactional_db: None, tmp_path: Path) -> Iterator[Start]:
    workers: list[WorkerProcess] = []
    Probe.objects.all().delete()  # of tests that were rolled back: their steps left theirs all the same

    def start_worker(*arguments: str, **environment: Any) -> WorkerProcess:
        workers.append(WorkerProcess(tmp_path, *arguments, **environment))
        return workers[-1]

    yield start_worker
    for worker in workers:
        worker.kill()
        print(f"--- {worker.name}\n{worker.lines}")
