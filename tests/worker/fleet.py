"""Workers that poll and answer notifications on a clock that stands still."""

from datetime import timedelta

from django.db import connection
from django.db.models import F

from django_durable.database import notifications
from django_durable.database.notifications import READY, RUNS
from django_durable.models import WorkflowStatus
from django_durable.worker.services.listener import Listener
from django_durable.worker.services.team import Team
from tests.support.still_clock import StillClock
from tests.support.still_poller import POLLING, Watch, ready
from tests.system.races.stage import statement_names

MODULES = (*POLLING, "worker.services.listener", "worker.services.team")


class Inbox(Listener):
    """A listener without a connection, which returns how long it would wait."""

    def tick(self) -> float:
        self.patience = 0.0
        super().tick()
        return self.patience

    def _wait(self, seconds: float) -> bool:
        self.patience = seconds
        return False

    def _probe(self, send) -> bool:
        return True


class Member(Watch):
    def __init__(self, slots: int, **queues: object) -> None:
        team = Team(
            "default",
            queues,
            get_executor=lambda: self.lease.executor,
            has_free_slot=lambda: self.poller.has_capacity,
        )
        super().__init__(slots, listens=True, listener=Inbox("default", self._notified, team), **queues)

    def _notified(self, subject, turn) -> None:
        self.poller.notify(subject.removeprefix(READY) if subject.startswith(READY) else None, turn)

    def tick(self) -> float:
        while not (patience := self.listener.tick()):
            pass
        return min(patience, self.poller.poll_and_claim(), self.poller.call_others())


class Fleet:
    """Idle workers that listen for notifications. Their runs end at once, unless `keeps_runs` is set."""

    def __init__(self, clock: StillClock, size: int = 1, slots: int = 5) -> None:
        self.clock = clock
        self.due: dict[Member, float] = {}
        self.keeps_runs = False
        self.sends_calls = True  # The SQL functions don't.
        self.moves_wake_times = False  # for tests in which the database's clock stands still too
        self.starts: list[float] = []
        self.starters: list[Member] = []
        self.polls = self.claims = self.calls = 0
        self.add(size, slots)

    def add(self, size: int, slots: int = 5, **queues: object) -> list[Member]:
        added = [Member(slots, **queues) for _ in range(size)]
        for worker in added:
            self.due[worker] = self.clock.now
            worker.poller.notifier.call = self._call
            worker.poller.wake = lambda worker=worker: self.due.update({worker: self.clock.now})
        for worker in [*added, *self.due]:
            worker.listener.team.tick()
        self.run_for(1.0)
        self.polls = self.claims = self.calls = 0
        return added

    def notify(self, queue: str | None = "default", workers: int = 2, *, in_burst: bool = False) -> None:
        subject = RUNS if queue is None else READY + queue
        call = notifications.build_params(subject, workers, may_drop_next=in_burst)["call"]
        for worker in self.due:
            worker.listener._received += [subject, "", call] if self.sends_calls else [subject, ""]
            self.due[worker] = self.clock.now

    def _call(self, queue: str, workers: int) -> None:
        self.calls += 1
        sends_calls, self.sends_calls = self.sends_calls, True
        self.notify(queue, workers)
        self.sends_calls = sends_calls

    def run_for(self, seconds: float) -> None:
        end = self.clock.now + seconds
        with connection.execute_wrapper(self._count):
            while self.due[worker := min(self.due, key=self.due.get)] < end:
                self._advance(self.due[worker])
                self._tick(worker)
        self._advance(end)

    def _advance(self, instant: float) -> None:
        if self.moves_wake_times:
            passed = timedelta(seconds=instant - self.clock.now) + timedelta.resolution  # rounded up
            WorkflowStatus.objects.exclude(wake_at=None).update(wake_at=F("wake_at") - passed)
        self.clock.now = instant

    def _tick(self, worker: Member) -> None:
        before = len(worker.pool.owned)
        pause = worker.tick()
        self.due[worker] = self.clock.now + (0.0 if worker.listener._received else pause) + 1e-9
        for run in worker.pool.owned[before:]:
            self.starts.append(self.clock.now)
            self.starters.append(worker)
            if not self.keeps_runs:
                worker.pool.end(run)

    def pick_up(
        self, within: float, queue: str = "default", *, notify: bool = True, in_burst: bool = False
    ) -> float:
        """Enqueue a run, let time pass, and return how long the run has waited, to the microsecond."""
        enqueued_at = self.clock.now
        started = len(self.starts)
        ready(1, queue)
        if notify:
            self.notify(queue, in_burst=in_burst)
        self.run_for(within)
        assert len(self.starts) > started
        return round(self.starts[-1] - enqueued_at, 6)

    def _count(self, execute, text, *rest):
        self.polls += "select_queue_work" in statement_names(text)
        self.claims += "update_claimed_from_front" in statement_names(text)
        return execute(text, *rest)
