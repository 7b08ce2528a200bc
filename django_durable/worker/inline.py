"""Implements start(), which executes a run immediately in the calling process, as durably as a worker would.

The run is enqueued as usual. After the commit, this process claims it by id, unless a worker claims it first.
A thread renews the lease while runs are active. If the process dies, a worker recovers them. A run that
suspends continues in a worker.
"""

from __future__ import annotations

import contextvars
import logging
import os
import threading
import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from functools import partial
from uuid import UUID

from django.db import Error, connections, transaction

from django_durable.claims.identity import WorkerIdentity
from django_durable.conf import settings
from django_durable.core.options import Options
from django_durable.core.run import Deferred, Run
from django_durable.database import routing
from django_durable.database.retry import retry_on_outage
from django_durable.exceptions import InsideWorkflow, InvalidOption
from django_durable.maintenance.recovery import BATCH, requeue_runs_of
from django_durable.maintenance.timers import cancel_overdue
from django_durable.models import DEFAULT_QUEUE, Limit, Queue, WorkflowStatus
from django_durable.models.transitions import announce_claims, has_claim_receivers, skipping_refused_runs
from django_durable.registry import Call
from django_durable.runs import enqueue
from django_durable.runs.checkpoints import Ending
from django_durable.runs.results import DirectRecorder
from django_durable.worker.services.heartbeat import Lease, Registration
from django_durable.workflows.calls.handle import Handle
from django_durable.workflows.runner import DELAY_AFTER_CRASH, Execution, Runner
from django_durable.workflows.runtime.context import current
from django_durable.workflows.runtime.fencing import guarded

THREADS = 32
CLOCK_MARGIN = 0.01  # seconds to wait after a deadline, so that it has passed on the database's clock too


logger = logging.getLogger("django_durable.start")


def start(name: str, options: Options, call: Call) -> Handle:
    """Enqueue a run, and execute it in this process once the caller's transaction commits.

    Raise InvalidOption if that would bypass a delay, a limit or a pause.
    """
    if current() is not None:
        raise InsideWorkflow(f"{name}.start()")
    if options.delay is not None or options.run_at is not None:
        raise InvalidOption("start() begins at once, so it takes no delay or run_at; enqueue it")
    given, using = enqueue.encoded(name, call), routing.for_enqueue(options.queue)
    _refuse_limits(options, using)
    run = Handle(guarded(lambda: enqueue.enqueue_one(name, options, given)).id, using)
    transaction.on_commit(lambda: _process(using).submit(run.id), using=using)
    return run


def _refuse_limits(options: Options, using: str) -> None:
    """Raise InvalidOption if bypassing the queue would also bypass a limit or a pause."""
    if _holds_back(options.queue or DEFAULT_QUEUE, using):
        raise InvalidOption(
            f"start() would bypass queue {options.queue or DEFAULT_QUEUE!r}, which is limited, paused or "
            "missing; enqueue it, or name a queue without limits"
        )
    if _is_limited(options.limit_key, using):
        raise InvalidOption(f"start() would bypass the limit of key {options.limit_key!r}; enqueue it")


def _holds_back(name: str, using: str) -> bool:
    queue = Queue.objects.using(using).filter(pk=name).first()
    return queue is None or queue.paused_at is not None or queue.limits_anything


def _is_limited(key: str | None, using: str) -> bool:
    return key is not None and Limit.objects.using(using).filter(pk=key).exists()


class LocalExecutor:
    """Executes the runs of `start()` on threads, and holds a lease while any is active."""

    def __init__(self, using: str) -> None:
        self.using = using
        self.pid = os.getpid()
        self._threads = ThreadPoolExecutor(THREADS, thread_name_prefix="durable-start")
        self._lock = threading.Lock()
        self._running: list[str] = []
        self._lease = self._new_lease()
        self._idle = threading.Event()

    def submit(self, workflow_id: str) -> None:
        self._threads.submit(self._run, workflow_id)

    def _run(self, workflow_id: str) -> None:
        using = self.using
        try:
            executor = self._enter(workflow_id)
            try:
                for run in retry_on_outage(lambda: _claim(workflow_id, executor, using), using):
                    with _deadline_kept(run, using):
                        _execute(run, using)
            finally:
                self._leave(workflow_id)
        except BaseException as error:  # Nothing reads the future's exception, so log it here.
            extra = {"event": "start_error", "workflow_id": workflow_id}
            logger.critical(
                "workflow %r is left to a worker: %r", workflow_id, error, exc_info=error, extra=extra
            )
        finally:
            connections[using].close()

    def _new_lease(self) -> Lease:
        own = settings()
        row = Registration(using=self.using, lease=own.lease, app_version=own.app_version, is_worker=False)
        return Lease(row, logger)

    def _enter(self, workflow_id: str) -> UUID:
        with self._lock:
            if not self._running:
                self._lease = self._new_lease()
            executor = self._lease.executor
            if executor is None or not self._lease.is_trusted:
                executor = self._lease.renew_or_register()
            if not self._running:
                self._idle = threading.Event()
                threading.Thread(
                    target=self._keep, args=[self._idle], daemon=True, name="durable-lease"
                ).start()
            self._running.append(workflow_id)
            return executor

    def _leave(self, workflow_id: str) -> None:
        with self._lock:
            self._running.remove(workflow_id)
            if not self._running:
                self._idle.set()
                self._lease.end()

    def _keep(self, idle: threading.Event) -> None:
        while not idle.wait(settings().heartbeat_interval):
            try:
                retry_on_outage(self._renew, self.using)
            except Error as error:  # There were too many conflicts. The next heartbeat tries again.
                logger.error(
                    "the lease of start() was not renewed: %s", error, extra={"event": "lease_error"}
                )
        connections[self.using].close()

    def _renew(self) -> None:
        with self._lock:
            if self._running:
                executor = self._lease.renew_or_register()
                skipping_refused_runs(partial(self._requeue_strays, executor), self.using)

    def _requeue_strays(self, executor: UUID, refused: list[str]) -> None:
        """Requeue the runs that this executor owns after a failover but that no thread is executing."""
        requeue_runs_of(executor, BATCH, self.using, refused=[*refused, *self._running])


_processes: list[LocalExecutor] = []
_processes_lock = threading.Lock()


def _process(using: str) -> LocalExecutor:
    """Return this process's executor for a database. A forked process creates its own."""
    with _processes_lock:
        _processes[:] = [each for each in _processes if each.pid == os.getpid()]
        found = next((each for each in _processes if each.using == using), None)
        if found is None:
            _processes.append(found := LocalExecutor(using))
        return found


def _claim(workflow_id: str, executor: UUID, using: str) -> list[Run]:
    """Claim the run, unless a worker claimed it first or its queue or key is now paused or limited."""
    run = WorkflowStatus.objects.using(using).filter(pk=workflow_id).only("queue", "limit_key").first()
    if run is None or run.queue is None or _holds_back(run.queue, using) or _is_limited(run.limit_key, using):
        return []
    mine = {"ids": [workflow_id], "queue": run.queue, **WorkerIdentity.of(executor, using).new_claim()}
    with transaction.atomic(using=using) if has_claim_receivers() else nullcontext():
        claimed: list[Run] = WorkflowStatus.objects.db_manager(using).mark_claimed(mine)
        # A signal receiver rejected the claim, so the run stays queued for a worker.
        if announce_claims(claimed, using):
            transaction.set_rollback(True, using=using)
            return []
    return claimed


def _execute(run: Run, using: str) -> None:
    """Execute the run in its own context. If the execution crashes, defer the run to a worker."""
    recorder = DirectRecorder(using)
    try:
        contextvars.copy_context().run(Runner(recorder, using).run, run)
    except BaseException:
        recorder.end(Ending(run.fence, Deferred(DELAY_AFTER_CRASH, keeps_position=True)), lambda held: None)
        raise


@contextmanager
def _deadline_kept(run: Run, using: str) -> Iterator[None]:
    """Cancel the run at its deadline with a timer, as there may be no worker to do it."""
    due = Execution(run).due
    if due is None:
        yield
        return
    timer = threading.Timer(max(due - time.monotonic(), 0.0) + CLOCK_MARGIN, _end_overdue, [using])
    timer.daemon = True
    timer.start()
    try:
        yield
    finally:
        timer.cancel()


def _end_overdue(using: str) -> None:
    try:
        retry_on_outage(lambda: cancel_overdue(using), using)
    finally:
        connections[using].close()
