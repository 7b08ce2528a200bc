"""A task process's end of the channel to its worker."""

import os
import pickle
import socket
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager

from django_durable.database.locks import Slot, WaitKind
from django_durable.database.reuse import close_spare_connections
from django_durable.workflows.processes.channel import ChannelMessage, Inbox, MessageKind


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
