"""Forwards the reports of isolated code to the worker, so that a task process needs no second connection."""

import pickle
import threading
import time

from django_durable.core.own_threads import OwnThreadPool, OwnTimer
from django_durable.database.statements import Rows
from django_durable.runs.reports import OnError, Query, Reporter
from django_durable.runs.writes import Change
from django_durable.workflows.processes.channel import MessageKind
from django_durable.workflows.processes.worker_link import WorkerLink
lazy from django_durable.runs.writer import Writer


class ProcessReporter(Reporter):
    """Sends the reports of one isolated call to the worker, whose own `Reporter` stores them.

    The worker doesn't listen to a fork, or to a thread that outlives the call. Those use the database.
    """

    def __init__(self, worker: WorkerLink, writer: Writer) -> None:
        super().__init__(writer.using, writer.witnesses, writer.try_once)
        self._worker = worker
        self._is_closed = False
        self._timer: threading.Timer | None = None  # sends a value that isn't due yet
        self._sending = threading.Lock()
        self._querying = threading.Lock()

    @property
    def is_direct(self) -> bool:
        return self._is_closed or self._worker.is_in_fork

    def report(self, change: Change, delay: float, on_error: OnError) -> None:
        if self.is_direct:
            return super().report(change, delay, on_error)
        with self._sending:
            delay = self._add(change, delay, on_error).due - time.monotonic()
            if delay > 0 and self._timer is None:
                self._timer = OwnTimer(delay, self._forward)
                self._timer.daemon = True
                self._timer.start()
        if delay <= 0:
            self._forward()

    def fetch(self, query: Query) -> Rows | None:
        if self.is_direct:
            return super().fetch(query)
        # A soft timeout may interrupt this thread. Leaving the block then waits for the answer, so that the
        # query can't overwrite the state with which the task ends.
        with OwnThreadPool(1, "durable-reports") as thread:
            return thread.submit(self._ask, query).result()

    def close(self) -> None:
        """Send the last value to the worker. Call this before sending the call's result."""
        if self._worker.is_in_fork:
            return
        with self._querying:
            self._is_closed = True
        self._forward()

    def _forward(self) -> None:
        with self._sending:
            if self._timer is not None:
                self._timer.cancel()
                self._timer = None
            while self._reports:
                _, report = self._reports.popitem()
                self._worker.send(MessageKind.REPORT, pickle.dumps(report.change))

    def _ask(self, query: Query) -> Rows | None:
        with self._querying:
            if self._is_closed:
                return None
            answer = pickle.loads(self._worker.ask(MessageKind.QUERY, MessageKind.ROWS, pickle.dumps(query)))
        if isinstance(answer, Exception):
            raise answer
        rows: Rows | None = answer
        return rows
