"""Implements start(), which executes a run immediately in the calling process, as durably as a worker would.

The run is enqueued as usual. After the commit, this process claims it by id, unless a worker claims it first.
A thread renews the lease while runs are active. If the process dies, a worker recovers them. A run that
suspends continues in a worker.
"""

import contextvars
import logging
import os
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, nullcontext
from uuid import UUID

from django.db import connections, transaction

from django_durable.claims.identity import WorkerIdentity
from django_durable.core.conf import settings
from django_durable.core.options import Options
from django_durable.core.own_threads import OwnThreadPool
from django_durable.core.run import Deferred, Run
from django_durable.database import routing
from django_durable.database.connections import close_connection, watch_connects
from django_durable.database.retry import retry_on_outage
from django_durable.declarations.registry import Call
from django_durable.exceptions import InsideWorkflow, InvalidOption
from django_durable.models import DEFAULT_QUEUE, Queue, WorkflowStatus
from django_durable.models.limit import read_limits
from django_durable.models.pause import extract_pauses, list_paused_names, read_pauses, select_pauses
from django_durable.models.transitions import announce_claims, has_claim_receivers, skipping_refused_runs
from django_durable.runs.enqueue import encoded
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Ending
from django_durable.worker.maintenance.recovery import BATCH, requeue_runs
from django_durable.worker.maintenance.timers import cancel_overdue
from django_durable.worker.services.base import Service, ServiceThread
from django_durable.worker.services.heartbeat import Heartbeat, Registration
from django_durable.worker.services.timing import REREAD_INTERVAL
from django_durable.workflows.calls.children import enqueue_outside_body
from django_durable.workflows.calls.handle import Handle
from django_durable.workflows.execution import Execution
from django_durable.workflows.runner import DELAY_AFTER_CRASH, Runner
from django_durable.workflows.runtime.context import current_workflow
from django_durable.workflows.state.host import Host

THREADS = 32
CLOCK_MARGIN = 0.01  # seconds to wait after a deadline, so that it has passed on the database's clock too

logger = logging.getLogger("django_durable.start")


def start(name: str, options: Options, call: Call) -> Handle:
    """Enqueue a run, and execute it in this process once the caller's transaction commits.

    Raise InvalidOption if that would bypass a delay, a limit or the pause of a queue. A run of a paused
    workflow stays queued.
    """
    if current_workflow() is not None:
        raise InsideWorkflow(f"{name}.start()")
    if options.delay is not None or options.run_at is not None:
        raise InvalidOption(
            "start() runs the workflow immediately, so it takes no delay or run_at; use enqueue()"
        )
    if options.takes_turns:
        raise InvalidOption(
            'start() runs the workflow immediately, so it takes no ordered=True, "follow" or "replace"; '
            "use enqueue()"
        )
    encoded(name, call)  # This refuses invalid arguments before any query.
    using = routing.for_enqueue(options.queue)
    _check_limits(options, using)
    run = Handle(enqueue_outside_body(name, options, call).id, using)
    transaction.on_commit(lambda: _get_executor(using).submit(run.id), using=using)
    return run


def _check_limits(options: Options, using: str) -> None:
    """Raise InvalidOption if executing the run immediately, as `start()` does, would bypass a restriction."""
    if _is_restricted(options.queue or DEFAULT_QUEUE, using):
        raise InvalidOption(
            f"start() would bypass queue {options.queue or DEFAULT_QUEUE!r}, which is limited, paused or "
            "missing; use enqueue(), or choose a queue without limits"
        )
    if _is_limited(options.limit_key, using):
        raise InvalidOption(f"start() would bypass the limit of key {options.limit_key!r}; use enqueue()")


def _is_restricted(name: str, using: str) -> bool:
    queue = Queue.objects.using(using).filter(pk=name).first()
    return queue is None or queue.paused_at is not None or queue.has_limits


def _is_limited(key: str | None, using: str) -> bool:
    return key is not None and read_limits([key], using)[key].is_limited


class LocalExecutor(Service):
    """Executes the runs that `start()` creates, on threads of the calling process.

    While any run is active, this service renews the process's lease, cancels runs that have passed their
    deadline, checks which workflows are paused and stores progress, as there may be no worker to do that.
    """

    name = "start()"

    def __init__(self, using: str) -> None:
        self.using = using
        self._threads = OwnThreadPool(THREADS, thread_name_prefix="durable-start")
        self._lock = threading.Lock()
        self._running: list[str] = []
        self._hosts: dict[Execution, Host] = {}
        self._deadlines: dict[Execution, float] = {}  # on the monotonic clock
        self._renew_at = 0.0
        self._reread_at = 0.0

    def submit(self, workflow_id: str) -> None:
        self._threads.submit(self._run, workflow_id)

    def tick(self) -> float:
        due_in = self._watch_runs()
        reporters = [host.writer.reporter for host in self._hosts.copy().values()]
        for reporter in reporters:
            reporter.write()
        return min([due_in, *(reporter.due_in for reporter in reporters)])

    def _watch_runs(self) -> float:
        with self._lock:
            now = time.monotonic()
            if self._running and now >= self._renew_at:
                self._renew_at = now + self._heartbeat.tick()
                skipping_refused_runs(self._requeue_strays, self.using)
            overdue = [execution for execution, due in self._deadlines.items() if due <= now]
            if overdue:
                cancel_overdue(self.using)
                for execution in overdue:
                    del self._deadlines[execution]
            if self._hosts and now >= self._reread_at:
                self._reread_pauses()
            return min([self._renew_at, now + REREAD_INTERVAL, *self._deadlines.values()]) - time.monotonic()

    def _reread_pauses(self) -> None:
        names = tuple(list_paused_names(read_pauses(self.using)))
        for host in self._hosts.values():
            host.paused_names = names
        self._reread_at = time.monotonic() + REREAD_INTERVAL

    def _run(self, workflow_id: str) -> None:
        watch_connects(connections[self.using])
        try:
            with self._lease(workflow_id) as executor:
                for run in retry_on_outage(lambda: _claim(workflow_id, executor, self.using), self.using):
                    contextvars.copy_context().run(self._execute, Execution(run))
        except BaseException as error:  # Nothing reads the future's exception, so log it here.
            extra = {"event": "start_error", "workflow_id": workflow_id}
            logger.critical("Leaving run %r to a worker: %r", workflow_id, error, exc_info=error, extra=extra)
        finally:
            close_connection(self.using)

    def _execute(self, execution: Execution) -> None:
        """Execute the run. If the engine itself raises an error, leave the run to a worker after a delay."""
        host = Host(Writer(self.using, lambda: self.wake()))
        with self._lock:
            if not self._hosts:
                self._reread_at = time.monotonic() + REREAD_INTERVAL
            self._hosts[execution] = host
        if execution.due is not None:
            with self._lock:
                self._deadlines[execution] = execution.due + CLOCK_MARGIN
            self.wake()
        try:
            with routing.DatabaseScope(self.using):
                Runner(host).execute_here(execution)
        except BaseException:
            deferred = Deferred(DELAY_AFTER_CRASH, keeps_position=True)
            host.writer.end(Ending(execution.fence, deferred), lambda was_owned: None)
            raise
        finally:
            with self._lock:
                self._deadlines.pop(execution, None)
                del self._hosts[execution]

    @contextmanager
    def _lease(self, workflow_id: str) -> Iterator[UUID]:
        """Hold a lease during the block, so that workers don't take over this process's runs.

        Yield the id of the `Executor` row that stores the lease. Concurrent runs share that row: the first
        creates it, and the last deletes it.
        """
        with self._lock:
            if not self._running:
                own = settings()
                row = Registration(
                    using=self.using, lease=own.lease, app_version=own.app_version, is_worker=False
                )
                self._heartbeat = Heartbeat(row)
                self._renew_at = time.monotonic() + own.heartbeat_interval
                self._service_thread = ServiceThread(
                    "lease", self, using=self.using, longest_pause=own.heartbeat_interval / 2
                )
            executor = self._heartbeat.executor
            if executor is None:
                executor = self._heartbeat.renew_or_register()
            self._service_thread.start()
            self._running.append(workflow_id)
        try:
            yield executor
        finally:
            with self._lock:
                self._running.remove(workflow_id)
                if not self._running:
                    self._service_thread.ask_to_stop()
                    self._heartbeat.finish()

    def _requeue_strays(self, refused: list[str]) -> None:
        """Requeue the runs that are assigned to this process but aren't executing, as after a failover."""
        if (executor := self._heartbeat.executor) is not None:
            # Also skip the runs whose change of status a signal receiver has refused.
            requeue_runs(executor, BATCH, self.using, refused=[*refused, *self._running])


_executors: dict[tuple[int, str], LocalExecutor] = {}  # by process id and database alias


def _get_executor(using: str) -> LocalExecutor:
    """Return the `LocalExecutor` that executes this process's `start()` calls for a database.

    A forked process creates its own.
    """
    key = (os.getpid(), using)
    executor = _executors.get(key)
    if executor is None:
        executor = _executors.setdefault(key, LocalExecutor(using))
    return executor


def _claim(workflow_id: str, executor: UUID, using: str) -> list[Run]:
    """Claim the run for this process, and return it in a list.

    The list is empty if a worker claimed it first, a pause or a limit now applies to it, or a signal receiver
    rejected the claim.
    """
    runs = WorkflowStatus.objects.using(using).filter(pk=workflow_id).annotate(pauses=select_pauses())
    run = runs.only("name", "queue", "limit_key").first()
    if (
        run is None
        or run.queue is None
        or run.name in list_paused_names(extract_pauses([run]))
        or _is_restricted(run.queue, using)
        or _is_limited(run.limit_key, using)
    ):
        return []
    mine = {"ids": [workflow_id], "queue": run.queue, **WorkerIdentity.load(executor, using).new_claim()}
    with transaction.atomic(using=using) if has_claim_receivers() else nullcontext():
        claimed: list[Run] = WorkflowStatus.objects.db_manager(using).mark_claimed(mine)
        rejected = announce_claims(claimed, using)
        if rejected:  # by a signal receiver, so the run stays queued for a worker
            transaction.set_rollback(True, using=using)
            return []
    return claimed
