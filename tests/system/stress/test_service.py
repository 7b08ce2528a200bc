"""A worker's services can be started, stopped and woken from many threads at once."""

import random
import threading
import time
from collections.abc import Iterator

import pytest
from django.db import connection

from django_durable.core.conf import settings
from django_durable.models import Executor
from django_durable.worker.options import WorkerOptions
from django_durable.worker.services.base import Service, ServiceThread
from django_durable.worker.signals import Wakeup
from django_durable.worker.worker import WorkerThreads

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]
LONGEST = 30
THREADS = 10
TURNS = 50
PARTS = ("heartbeat", "poller", "maintenance", "listener")


class Counted(Service):
    """Tells how often it was done, and that it is never done twice at once."""

    name = "counted"

    def __init__(self, rest: float = 0.001) -> None:
        self.rest = rest
        self.ticks = 0
        self.finishes = 0
        self.is_shared = False
        self._alone = threading.Lock()

    def tick(self) -> float:
        if not self._alone.acquire(blocking=False):
            self.is_shared = True
        time.sleep(0)
        self.ticks += 1
        self._alone.release()
        return self.rest

    def finish(self) -> None:
        self.finishes += 1


def storm(service_thread: ServiceThread, seed: int) -> None:
    """Many threads that start, wake and stop as they like; then all is still."""

    def rage(number: int) -> None:
        chance = random.Random(seed * THREADS + number)
        for _ in range(TURNS):
            chance.choice(
                (service_thread.start, service_thread.stop, service_thread.wake, service_thread.ask_to_stop)
            )()

    threads = [threading.Thread(target=rage, args=(number,)) for number in range(THREADS)]
    for thread in threads:
        thread.start()
    for thread in threads:
        thread.join(LONGEST)
        assert not thread.is_alive()
    assert service_thread.stop(LONGEST)
    assert not service_thread.is_alive


@pytest.mark.parametrize("seed", range(3))
def test_concurrent_starts_and_stops_never_run_a_job_on_two_threads(seed):
    service = Counted()
    storm(ServiceThread("storm", service, using="default"), seed)
    assert not service.is_shared
    assert "durable-storm" not in [thread.name for thread in threading.enumerate()]


def test_stopping_a_service_does_not_wait_for_the_new_thread_of_a_concurrent_restart():
    def start_again():
        if restarts:
            restarts.pop()()

    service_thread = ServiceThread("restarted", Counted(), using="default", interrupt=start_again)
    restarts = [service_thread.start]
    service_thread.start()
    try:
        assert service_thread.stop(LONGEST)
        assert service_thread.is_alive
    finally:
        service_thread.stop(LONGEST)


@pytest.fixture
def threads() -> Iterator[WorkerThreads]:
    threads = WorkerThreads(WorkerOptions(using="default", slots=2), settings(), Wakeup())
    yield threads
    threads.stop_claiming()
    threads.finish(time.monotonic() + LONGEST)


@pytest.mark.parametrize("part", PARTS)
def test_each_worker_thread_still_works_after_concurrent_starts_and_stops(threads, part):
    service_thread = threads.service_threads[part]
    storm(service_thread, seed=1)
    service_thread.start()
    rounds = service_thread.rounds
    until = time.monotonic() + LONGEST
    while service_thread.rounds <= rounds:
        service_thread.wake()
        assert time.monotonic() < until
        time.sleep(0.01)
    assert service_thread.stop(LONGEST)
    with connection.cursor() as cursor:
        cursor.execute(
            "SELECT count(*) FROM pg_stat_activity"
            " WHERE datname = current_database() AND pid <> pg_backend_pid()"
        )
        assert cursor.fetchone() == (0,)
    assert not Executor.objects.exists()
