"""A task process's end of the channel to its worker, through which it uses the worker's slot and reporter."""

import os
import pickle
import socket
import threading
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from django_durable.core.own_threads import OwnThreadPool, OwnTimer
from django_durable.database.locks import Slot, WaitKind
from django_durable.database.reuse import close_spare_connections
from django_durable.database.statements import Rows
from django_durable.runs.reports import OnError, Query, Reporter
from django_durable.runs.writes import Change
from django_durable.workflows.processes.channel import ChannelMessage, Inbox, MessageKind
lazy from django_durable.runs.writer import Writer


class WorkerLink:
    """The connection through which a task process sends messages to its worker."""

    def __init__(self, channel: socket.socket) -> None:
        self.inbox = Inbox(channel)
        self._channel = channel
        self._pid = os.getpid()
        self._lock = threading.Lock()
        self._asking = threading.Lock()

    @property
    def is_in_fork(self) -> bool:
        """Whether the caller is in a child that the task's own code has forked.

        Such a child must not message the worker.
        """
        return os.getpid() != self._pid

    @property
    def is_in_main_thread(self) -> bool:
        """Whether the caller is on the thread that executes the worker's calls."""
        return not self.is_in_fork and threading.current_thread() is threading.main_thread()

    def send(self, kind: MessageKind, payload: bytes = b"", *, preceded_by: bytes = b"") -> None:
        """Send a message to the worker, in one system call with any bytes in `preceded_by`."""
        if not self.is_in_fork:
            with self._lock:
                self._channel.sendall(preceded_by + ChannelMessage(kind, payload).encode())

    def ask(self, kind: MessageKind, answer: MessageKind, payload: bytes = b"") -> bytes:
        """Send a message to the worker, and return the payload of its answer."""
        with self._asking:
            self.send(kind, payload)
            while True:  # An earlier answer is left if a soft timeout has interrupted the wait for it.
                message = self.inbox.receive()
                if message is not None and message.kind == answer:
                    return message.payload

    @contextmanager
    def guard_connection_wait(self) -> Iterator[Callable[[], None]]:
        self.send(MessageKind.WANTS_CONNECTION)
        try:
            yield lambda: None  # The worker kills the process at a cancel or a time limit.
        finally:
            self.send(MessageKind.STOPS_WAITING)


class RemoteSlot(Slot):
    """The slot of the worker's thread that waits for this process. That thread's `ThreadSlot` decides."""

    def __init__(self, worker: WorkerLink, wait_kind: WaitKind) -> None:
        self._worker = worker
        self._wait_kind = wait_kind
        self._has_asked = False

    def leave(self) -> int:
        if self._worker.is_in_fork:
            return 0
        if self._wait_kind is WaitKind.LOCK:
            is_disconnected = close_spare_connections()
            if not is_disconnected:
                return 0
        self._has_asked = True
        return int(
            self._worker.ask(MessageKind.LEAVES_SLOT, MessageKind.WAITING_RUNS, pickle.dumps(self._wait_kind))
        )

    def come_back(self, timeout: float | None = None) -> None:
        if self._has_asked:
            self._has_asked = False
            self._worker.ask(
                MessageKind.WANTS_SLOT, MessageKind.HAS_SLOT, pickle.dumps((self._wait_kind, timeout))
            )


class ProcessReporter(Reporter):
    """Sends the reports of one isolated call to the worker, whose own `Reporter` stores them.

    A task process therefore needs no second connection. The worker doesn't listen to a fork, or to a thread
    that outlives the call. Those use the database.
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
