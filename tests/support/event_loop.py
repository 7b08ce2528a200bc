"""The `worker` fixture: a worker's event loop, without its poller."""

import threading
import time
from collections.abc import Iterator

import pytest

from django_durable.core.run import NoLongerOwned
from django_durable.worker.pool.slots import Slots
from django_durable.worker.services.base import ServiceThread
from tests.support.waiting import LONGEST, until
from tests.support.worker_jobs import claim_ready
from tests.support.writers import StandaloneWriter


class Worker:
    """The event loop of a worker with the writer that it needs."""

    def __init__(self) -> None:
        self.writer = StandaloneWriter("default")
        self.service_thread = ServiceThread("writer", self.writer, using="default")
        self.writer.wake = lambda: self.service_thread.wake(self.writer)
        self.service_thread.start()
        self.ended = threading.Condition()
        self.outcomes = []
        self.slots = Slots(1, self.writer, "default", on_end=self.note)
        self.loop = self.slots.event_loop

    def note(self, run, outcome):
        with self.ended:
            self.outcomes.append(outcome)
            self.ended.notify_all()

    def stop(self):
        for execution in self.slots.active.copy():
            execution.stop()

    def claim(self, *handles):
        claimed = claim_ready(len(handles))
        assert {run.id for run in claimed} == {handle.id for handle in handles}
        return claimed

    def start(self, *handles):
        """Claim and begin these runs."""
        claimed = self.claim(*handles)
        for run in claimed:
            self.slots.submit(run)
        return claimed

    def run(self, *handles):
        """Run them to their ends; returns their results."""
        self.start(*handles)
        self.await_ends(len(handles))
        return [handle.result() for handle in handles]

    def await_ends(self, count):
        with self.ended:
            assert self.ended.wait_for(lambda: len(self.outcomes) >= count, LONGEST)
        if any(isinstance(outcome, NoLongerOwned) for outcome in self.outcomes):
            # This is reported before its write, whose row lock would make a recovery or a claim skip the run.
            until(lambda: not self.writer.backlog)

    def close(self):
        self.slots.close()
        assert self.slots.join(time.monotonic() + LONGEST)
        assert self.service_thread.stop(LONGEST)


@pytest.fixture
def worker(monkeypatch) -> Iterator[Worker]:
    monkeypatch.setattr("django_durable.worker.pool.event_loop.DATABASE_THREADS", 2)
    worker = Worker()
    yield worker
    worker.close()
