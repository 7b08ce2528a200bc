"""Builds the threads of a worker, and starts and stops them in order.

::

    heartbeat      registers first and ends last, so that the lease holds until the last run is done
    poller         writes results and claims, once maintenance has made its first pass
    maintenance    delays, deadlines, schedules, crashed workers, retention
    listener       waits for notices
    slots          execute the runs; their threads start when they are first needed
"""

from __future__ import annotations

import math
import time
from functools import partial

from django_durable.claimed_run import Deferred, Outcome, Run, Waiting
from django_durable.conf import Settings
from django_durable.database import routing
from django_durable.database.notices import give_notice
from django_durable.database.outages import note_disruption
from django_durable.maintenance.retention import Pruner
from django_durable.worker.background_loop import LONGEST_PAUSE, Job, JobThread
from django_durable.worker.blocked_loop import ReportBlockedLoop
from django_durable.worker.capacity_notices import CapacityNotices
from django_durable.worker.command_line import WorkerOptions
from django_durable.worker.crash_suspects import Suspects
from django_durable.worker.lease import Heartbeat, Registration
from django_durable.worker.listener import Listener
from django_durable.worker.maintenance_timer import (
    MaintenanceTimer,
    Prune,
    RecoverCrashedWorkers,
    SyncSchedules,
)
from django_durable.worker.old_workers import ReportOldWorkers
from django_durable.worker.poller import Poller
from django_durable.worker.releaser import Releaser
from django_durable.worker.repeated_errors import OutageLog
from django_durable.worker.result_writer import ResultWriter
from django_durable.worker.served_queues import ServedQueues
from django_durable.worker.slots import Slots
from django_durable.worker.stop_lost_runs import StopLostRuns
from django_durable.worker.stuck_work import ReportHeldSlots, ReportUnservedQueues
from django_durable.worker.thread_events import Wakeup
from django_durable.worker.unanswered_claims import AdoptStrayRuns
from django_durable.worker.watchdog import LeaveFrozenServer, Watchdog
from django_durable.worker.write_and_claim import WriteAndClaim

WAIT_FOR_MAINTENANCE = 5.0  # seconds until claims begin without it
PAUSES_PER_LEASE = 6


class WorkerThreads:
    """The parts of one worker. It sets `wakeup` when the last run of a worker that stops has ended."""

    def __init__(self, options: WorkerOptions, settings: Settings, wakeup: Wakeup) -> None:
        self.options = options
        self.settings = settings
        self.using = options.using
        self.wakeup = wakeup
        self.listener = Listener(routing.for_listening(self.using), on_notice=self._noticed)
        self.writer = ResultWriter(self.using, wake=self._wake_poller)
        self.releaser: Releaser = Releaser(self.using, wake=lambda: self._wake("poller", self.releaser))
        self.capacity_notices: CapacityNotices = CapacityNotices(
            self.using, wake=lambda: self._wake("poller", self.capacity_notices)
        )
        self.slots = self._slots()
        self.held_slots = ReportHeldSlots(self.slots, self.using)
        self.heartbeat = self._heartbeat()
        self.served_queues = self._served_queues()
        self.suspects = Suspects(self.using, lambda: self.slots.owned, self._suspects_turned_away)
        self.poller = Poller(
            self.served_queues,
            self.slots,
            self.heartbeat,
            wake=self._wake_poller,
            admit=self.suspects.admit,
            on_claimed=self._claimed,
            on_lost_answer=lambda: self.stray_runs.search_soon(),
            may_begin=self._may_begin,
        )
        self.stray_runs: AdoptStrayRuns = AdoptStrayRuns(
            self.poller, self.using, settings.lease, wake=lambda: self._wake("poller", self.stray_runs)
        )
        self.write_and_claim: WriteAndClaim = WriteAndClaim(
            self.writer, self.poller, self.slots, wake=lambda: self._wake("poller", self.write_and_claim)
        )
        self.maintenance_timer: MaintenanceTimer = MaintenanceTimer(
            self.using,
            schedules=options.schedules,
            wake=lambda: self._wake("maintenance", self.maintenance_timer),
            on_work=self.poller.notice,
            is_listening=lambda: self.listener.is_listening,
        )
        self.failover: LeaveFrozenServer = LeaveFrozenServer(
            self.using, settings.lease, wake=lambda: self._wake("heartbeat", self.failover)
        )
        self.job_threads = {thread.name: thread for thread in self._job_threads()}
        self.watchdog = Watchdog(
            self.job_threads,
            settings.lease,
            on_cut=self.failover.note_cut,
            on_heartbeat_waiting=self.heartbeat.touch_file,
        )
        self._opens_at = 0.0
        self._is_closing = False

    def start(self) -> None:
        self._opens_at = time.monotonic() + WAIT_FOR_MAINTENANCE
        for thread in self.job_threads.values():
            thread.start()

    def stop_claiming(self) -> None:
        """Claim no more, and release the runs that no slot has begun."""
        self._is_closing = True
        self.poller.close()
        if "listener" in self.job_threads:  # but maintenance goes on: it keeps the deadlines of what runs
            self.job_threads["listener"].ask_to_stop()
        self.releaser.hand_over(self.slots.close())

    @property
    def is_drained(self) -> bool:
        """Whether all runs have ended, and everything is written."""
        return self.slots.is_idle and not self.writer.backlog and not self.releaser.backlog

    def finish(self, deadline: float) -> bool:
        """Release what still runs and end all threads by a monotonic instant; False if one did not end."""
        left = self.slots.owned
        if left:
            self.releaser.release_started(left)
            self.slots.disown(left)
        self.writer.give_up_at(deadline)
        self.releaser.give_up_at(deadline)
        ended = [
            thread.stop(max(0.0, deadline - time.monotonic()))
            for thread in reversed(self.job_threads.values())
        ]
        return self.slots.join(deadline if not left else time.monotonic()) and all(ended)

    def _slots(self) -> Slots:
        return Slots(
            self.options.slots,
            self.writer,
            self.releaser,
            self.using,
            async_slots=self.options.async_slots,
            most=math.inf if self.options.max_tasks is None else self.options.max_tasks,
            on_slot_free=lambda: self.poller.slot_freed(),
            on_end=self._run_ended,
            on_superseded=lambda: self.stray_runs.search_soon(),
        )

    def _heartbeat(self) -> Heartbeat:
        registration = Registration(
            using=self.using,
            lease=self.settings.lease,
            name=self.options.worker_id,
            app_version=self.settings.app_version,
            queues=self.options.queues,
            excluded_queues=self.options.exclude,
        )
        return Heartbeat(
            registration,
            self.options.heartbeat_file,
            on_change=self._wake_poller,
            on_worker_count=self._set_worker_count,
            is_stuck=lambda: self.held_slots.are_all_held,
        )

    def _served_queues(self) -> ServedQueues:
        return ServedQueues(
            self.using,
            self.options.poll_interval,
            self.options.queues,
            self.options.exclude,
            lease=self.settings.lease,
            wake=lambda: self._wake("poller", self.served_queues),
            on_change=self._wake_poller,
            is_listening=lambda: self.listener.is_listening,
        )

    def _job_threads(self) -> list[JobThread]:
        thread = partial(JobThread, using=self.using, outages=OutageLog())
        threads = [
            thread(
                "heartbeat",
                self.heartbeat,
                StopLostRuns(self.slots.runner.executions, self.using),
                self.held_slots,
                self.failover,
                ReportBlockedLoop(self.slots.event_loop),
                longest_pause=min(LONGEST_PAUSE, self.settings.lease / PAUSES_PER_LEASE),
                on_outage=self._heartbeat_interrupted,
            ),
            thread(
                "poller",
                self.write_and_claim,
                self.served_queues,
                self.capacity_notices,
                self.releaser,
                self.stray_runs,
                longest_pause=1.0,
            ),
        ]
        if self.options.maintains:
            threads.append(thread("maintenance", *self._maintenance_jobs(), gives_way=True))
        if self.options.listens:
            listener = self.listener
            threads.append(thread("listener", listener, using=listener.using, interrupt=listener.interrupt))
        return threads

    def _maintenance_jobs(self) -> list[Job]:
        return [
            *([SyncSchedules(self.using)] if self.options.schedules else []),
            self.maintenance_timer,
            RecoverCrashedWorkers(self.using, self.settings.lease, on_work=self.poller.notice),
            Prune(Pruner(self.using, self.settings.retention)),
            ReportUnservedQueues(self.using, is_registered=lambda: self.heartbeat.executor is not None),
            ReportOldWorkers(self.using),
        ]

    def _wake(self, thread: str, job: Job) -> None:
        if thread in self.job_threads:
            self.job_threads[thread].wake(job)

    def _wake_poller(self) -> None:
        self.write_and_claim.request_tick()

    def _may_begin(self) -> bool:
        if not self.suspects.allow_claims:
            return False
        maintenance = self.job_threads.get("maintenance")
        return maintenance is None or maintenance.rounds > 0 or time.monotonic() > self._opens_at

    def _heartbeat_interrupted(self) -> None:
        self.heartbeat.touch_file()
        # Only this thread's losses excuse a step. It queries twice a second while steps run, so unlike the
        # others it is not hit by an idle timeout, which may be the very thing that a step keeps exceeding.
        note_disruption(self.using)

    def _suspects_turned_away(self) -> None:
        self.maintenance_timer.wake()
        self.stray_runs.search_soon()  # for runs whose rows were locked, or all of them after an error

    def _claimed(self, runs: list[Run]) -> None:
        self.capacity_notices.note_claimed(runs)
        self._keep_deadlines(runs)

    def _keep_deadlines(self, runs: list[Run]) -> None:
        """Tell maintenance, here or in other workers, of the deadlines that a claim has set."""
        lengths = [run.deadline_us - run.started_us for run in runs if run.deadline_us is not None]
        if lengths and self.options.maintains:
            self.maintenance_timer.expect(min(lengths) / 1_000_000)
        elif lengths:
            give_notice(self.using)

    def _noticed(self) -> None:
        self.poller.notice()
        self.maintenance_timer.notice()
        self.served_queues.notice()

    def _set_worker_count(self, workers: int) -> None:
        self.poller.timer.set_worker_count(workers)
        self.maintenance_timer.set_worker_count(workers)

    def _run_ended(self, run: Run, outcome: Outcome | None) -> None:
        self.poller.run_ended(run.queue, run.limit_key)
        if self.poller.shares_places(run.queue):
            self.capacity_notices.queue_freed(run.queue)
        if run.limit_key is not None:
            self.capacity_notices.limit_freed(run.limit_key)
        if outcome is None or isinstance(outcome, Waiting):
            self.poller.run_waits()
        if isinstance(outcome, (Deferred, Waiting)):
            self.maintenance_timer.wake()
        if self.slots.is_idle and (self._is_closing or self.slots.is_spent):
            self.wakeup.set()
