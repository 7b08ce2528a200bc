"""The parts of one worker process, how they are joined, and in which order they start and stop.

::

    heartbeat                     registers first, ends last: the lease holds until the last run is done
    timekeeper · recovery · pruner
    queue set · exchange · returns    claims, once the first pass of maintenance is through; what runs write
    listener
    pool                          its threads start when they are first needed
"""

from __future__ import annotations

import math
import time

from django_durable.claimed_run import Deferred, Outcome, Run, Waiting
from django_durable.conf import Settings
from django_durable.database.notices import give_notice
from django_durable.maintenance.retention import Pruner
from django_durable.worker.background_loop import LONGEST_PAUSE, Job, JobThread
from django_durable.worker.blocked_loop import ReportBlockedLoop
from django_durable.worker.command_line import WorkerOptions
from django_durable.worker.lease import Heartbeat, Registration
from django_durable.worker.listener import Listener
from django_durable.worker.lost_runs import StopLostRuns
from django_durable.worker.maintenance_timer import (
    MaintenanceTimer,
    Prune,
    RecoverCrashedWorkers,
    SyncSchedules,
)
from django_durable.worker.poller import Poller
from django_durable.worker.repeated_errors import OutageLog
from django_durable.worker.result_writer import ResultWriter
from django_durable.worker.returned_runs import ReturnedRuns
from django_durable.worker.run_counts import RunCounts
from django_durable.worker.served_queues import ServedQueues
from django_durable.worker.slots import Slots
from django_durable.worker.stuck_work import ReportHeldSlots, ReportUnservedQueues
from django_durable.worker.thread_events import Wakeup
from django_durable.worker.write_and_claim import WriteAndClaim

PATIENCE_WITH_MAINTENANCE = 5.0  # seconds until claims begin without it
PAUSES_PER_LEASE = 6


class WorkerThreads:
    """Built, started and stopped on one thread; `bell` rings when something happened that it may wait for."""

    def __init__(self, options: WorkerOptions, settings: Settings, wakeup: Wakeup) -> None:
        self.options = options
        self.using = options.using
        self.wakeup = wakeup
        self.counts = RunCounts()
        self.outages = OutageLog()
        self.recorder = ResultWriter(self.using)
        self.returns = ReturnedRuns(self.using)
        most = math.inf if options.max_tasks is None else options.max_tasks
        self.pool = Slots(
            options.slots, self.recorder, self.counts, self.using, async_slots=options.async_slots, most=most
        )
        self.heartbeat = Heartbeat(self._registration(settings), options.heartbeat_file)
        self.served_queues = ServedQueues(
            self.using, options.poll_interval, options.queues, options.exclude, lease=settings.lease
        )
        self.poller = Poller(self.served_queues, self.pool, self.heartbeat, self.using)
        self.write_and_claim = WriteAndClaim(self.recorder, self.poller, self.pool)
        self.maintenance_timer = MaintenanceTimer(self.using, schedules=options.schedules)
        self.job_threads = self._job_threads(settings)
        self._opens_at = 0.0
        self._is_closing = False
        self._join()

    def start(self) -> None:
        self._opens_at = time.monotonic() + PATIENCE_WITH_MAINTENANCE
        for job_thread in self.job_threads.values():
            job_thread.start()

    def stop_claiming(self) -> None:
        """Let what runs run on; what no slot has begun is given back."""
        self._is_closing = True
        self.poller.close()
        if "listener" in self.job_threads:  # but maintenance goes on: it keeps the deadlines of what runs
            self.job_threads["listener"].ask_to_stop()
        self.returns.hand_over(self.pool.close())

    @property
    def is_drained(self) -> bool:
        return self.pool.is_idle and not self.backlog

    @property
    def backlog(self) -> int:
        """Writes that are not committed."""
        return self.recorder.backlog + self.returns.backlog

    def finish(self, deadline: float) -> bool:
        """Give back what still runs and end all parts by a monotonic instant; False if one did not end."""
        left = self.pool.owned
        if left:
            self.returns.take_away(left)
            self.pool.disown(left)
        self.recorder.give_up_at(deadline)
        self.returns.give_up_at(deadline)
        ended = [
            self.job_threads[name].stop(max(0.0, deadline - time.monotonic()))
            for name in ("listener", "maintenance", "poller", "heartbeat")
            if name in self.job_threads
        ]
        return self.pool.join(deadline if not left else time.monotonic()) and all(ended)

    def _registration(self, settings: Settings) -> Registration:
        return Registration(
            using=self.using,
            lease=settings.lease,
            name=self.options.worker_id,
            app_version=settings.app_version,
            queues=self.options.queues,
            excluded_queues=self.options.exclude,
        )

    def _job_threads(self, settings: Settings) -> dict[str, JobThread]:
        job_threads = {
            "heartbeat": self._job_thread(
                "heartbeat",
                self.heartbeat,
                StopLostRuns(self.pool.runner.executions, self.using),
                ReportBlockedLoop(self.pool.event_loop),
                longest_pause=min(LONGEST_PAUSE, settings.lease / PAUSES_PER_LEASE),
            ),
            "poller": self._job_thread(
                "poller", self.write_and_claim, self.served_queues, self.returns, longest_pause=1.0
            ),
        }
        if self.options.maintains:
            job_threads["maintenance"] = self._job_thread(
                "maintenance", *self._maintenance(settings), gives_way=True
            )
        if self.options.listens:
            self.listener = Listener(settings.listen_database or self.using)
            self.listener.on_notice = self._noticed
            job_threads["listener"] = JobThread(
                "listener",
                self.listener,
                using=self.listener.using,
                outages=self.outages,
                interrupt=self.listener.interrupt,
            )
        return job_threads

    def _job_thread(
        self, name: str, *jobs: Job, longest_pause: float = LONGEST_PAUSE, gives_way: bool = False
    ) -> JobThread:
        return JobThread(
            name,
            *jobs,
            using=self.using,
            outages=self.outages,
            longest_pause=longest_pause,
            gives_way=gives_way,
        )

    def _maintenance(self, settings: Settings) -> list[Job]:
        recovery = RecoverCrashedWorkers(self.using, settings.lease)
        recovery.on_work = self.poller.notice
        self.maintenance_timer.on_work = self.poller.notice
        syncs = [SyncSchedules(self.using)] if self.options.schedules else []
        held = ReportHeldSlots(self.pool, self.using)
        self.heartbeat.does_nothing = lambda: held.are_all_held
        prune = Prune(Pruner(self.using, settings.retention))
        return [*syncs, self.maintenance_timer, recovery, prune, held, ReportUnservedQueues(self.using)]

    def _join(self) -> None:
        write_and_claim = self.job_threads["poller"]
        self.write_and_claim.wake = lambda: write_and_claim.wake(self.write_and_claim)
        self.returns.wake = lambda: write_and_claim.wake(self.returns)
        self.poller.on_dispatch = self._keep_deadlines
        self.poller.may_begin = self._may_begin
        self.poller.hears = self.served_queues.hears = self.maintenance_timer.hears = self._hears
        self.poller.give_back = self.returns.hand_over
        self.maintenance_timer.wake = self._wake_maintenance_timer
        self.served_queues.on_change = self.poller.wake
        self.heartbeat.on_change = self.poller.wake
        self.heartbeat.on_fleet = self._fleet_is
        self.pool.on_slot_free = self.poller.slot_freed
        self.pool.on_end = self._run_ended
        self.pool.on_superseded = self.returns.free_place

    def _may_begin(self) -> bool:
        maintenance = self.job_threads.get("maintenance")
        return maintenance is None or maintenance.rounds > 0 or time.monotonic() > self._opens_at

    def _keep_deadlines(self, runs: list[Run]) -> None:
        """Those that count from the start are set by the claim; without maintenance others keep them."""
        lengths = [run.deadline_us - run.started_us for run in runs if run.deadline_us is not None]
        if lengths and self.options.maintains:
            self.maintenance_timer.expect(min(lengths) / 1_000_000)
        elif lengths:
            give_notice(self.using)

    def _noticed(self) -> None:
        self.poller.notice()
        self.maintenance_timer.notice()
        if self.served_queues.is_old:
            self.job_threads["poller"].wake(self.served_queues)

    def _hears(self) -> bool:
        return self.options.listens and self.listener.is_listening

    def _fleet_is(self, workers: int) -> None:
        self.poller.set_worker_count(workers)
        self.maintenance_timer.set_worker_count(workers)

    def _wake_maintenance_timer(self) -> None:
        if "maintenance" in self.job_threads:
            self.job_threads["maintenance"].wake(self.maintenance_timer)

    def _run_ended(self, run: Run, outcome: Outcome | None) -> None:
        self.poller.run_ended(run.queue, run.limit_key)
        if run.limit_key is not None:
            self.returns.room_freed(run.limit_key)
        if outcome is None or isinstance(outcome, Waiting):
            self.poller.run_waits()
        if isinstance(outcome, Deferred | Waiting):
            self._wake_maintenance_timer()
        if self.pool.is_idle and (self._is_closing or self.pool.is_spent):
            self.wakeup.set()
