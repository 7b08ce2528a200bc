"""Listens for PostgreSQL notifications of new work, and notifies other workers of freed capacity."""

import logging
import math
import selectors
import socket
import time
from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Any
from uuid import uuid4

import psycopg
from django.db import OperationalError, connections

from django_durable.core import compat
from django_durable.core.conf import settings
from django_durable.core.run import Run
from django_durable.database import notifications, sql, statements
from django_durable.database.connections import discard_connection, extra_connection, get_driver_connection
from django_durable.database.notifications import Call
from django_durable.database.prepared import is_behind_pooler, server_process
from django_durable.database.shortages import is_connection_wanted
from django_durable.worker.services.base import Service
from django_durable.worker.services.team import ALONE, ResponseRole, Team

PROBE_TIMEOUT = 3.0  # seconds for a probe to come back
MAX_WAIT = 4.0  # seconds per wait, because a longer tick would count as stuck
PROBE_AFTER = 20.0  # seconds without a notification, after which the connection is probed again
RETRY_IF_UNSUPPORTED = 600.0
RETRY_WHEN_FULL = 10.0  # seconds to stop listening when a run is waiting for a connection
IDLE_NOTIFIER_PAUSE = 0.1  # seconds between attempts to notify while nobody needs the notifications
NO_NOTIFICATIONS = (
    "Notifications don't arrive from database %r, so this worker finds new work only by polling. If you use "
    "a transaction pooler, set DURABLE['LISTEN_DATABASE'] to a direct connection or pass --no-listen."
)

logger = logging.getLogger("django_durable.worker")


class Listener(Service):
    """Listens for PostgreSQL notifications, so that the worker learns of new work without polling.

    It calls `on_notification()` with what to check, such as a queue, when this worker is to answer.
    """

    name = "listener"

    def __init__(
        self,
        using: str,
        on_notification: Callable[[str, ResponseRole], None] = lambda subject, role: None,
        team: Team | None = None,
    ) -> None:
        self.using = using
        self.on_notification = on_notification
        self.team = team or Team(using)
        self._received: list[str] = []
        self._interrupt_reader: socket.socket | None = None
        self._interrupt_writer: socket.socket | None = None
        self._selector: selectors.BaseSelector | None = None  # lasts as long as the connection
        self._last_received = 0.0
        self._has_warned = False
        self._unreliable_until = -math.inf
        # When to check each subject, unless another notification about it arrives first.
        self._check_at: dict[str, float] = {}

    @property
    def is_listening(self) -> bool:
        return self.team.is_listening

    @is_listening.setter
    def is_listening(self, value: bool) -> None:
        self.team.is_listening = value
        self.team.notify()

    @property
    def is_reliable(self) -> bool:
        """Whether the worker can count on being notified of all new work.

        This is False if the listener is disconnected, or if a sender may be dropping notifications.
        """
        return self.is_listening and time.monotonic() >= self._unreliable_until

    def interrupt(self) -> None:
        with suppress(OSError, AttributeError):  # The sockets may not be open yet, or may be closed already.
            self._interrupt_writer.send(b".")  # type: ignore[union-attr]

    def tick(self) -> float:
        try:
            return self._listen()
        except BaseException:
            self._disconnect()
            raise

    def finish(self) -> None:
        self._disconnect()

    def _listen(self) -> float:
        if is_connection_wanted():
            self._disconnect()
            return RETRY_WHEN_FULL
        if not self.is_listening:
            return self._connect()
        first = min(self._check_at, key=self._check_at.__getitem__, default="")
        until_check = self._check_at.get(first, math.inf) - time.monotonic()
        if until_check <= 0:
            del self._check_at[first]
            self.on_notification(first, ALONE)
            return 0.0
        has_notifications = bool(self._received)
        if not has_notifications:
            has_notifications = self._wait(min(until_check, MAX_WAIT))
        if has_notifications:
            self._pass_on()
        elif time.monotonic() - self._last_received > PROBE_AFTER:
            has_arrived = self._probe(self._send)
            if not has_arrived:
                raise OperationalError("Notifications have stopped arriving") from psycopg.OperationalError()
        return 0.0

    def _connect(self) -> float:
        self._disconnect()
        self._open_interrupt_pair()
        if not self._shares_sessions():
            statements.fetch("listen", {}, self.using)
            self._raw.add_notify_handler(self._receive)
            self.is_listening = self._probe(self._send_from_elsewhere)
        # Notifications may have been missed while disconnected, and a sender may still be dropping them.
        self._handle(notifications.ANYTHING, Call(may_drop_next=True))
        if self.is_listening:
            return 0.0
        if not self._has_warned:
            self._has_warned = True
            logger.warning(NO_NOTIFICATIONS, self.using, extra={"event": "deaf", "database": self.using})
        self._disconnect()
        return RETRY_IF_UNSUPPORTED

    def _shares_sessions(self) -> bool:
        """Return whether the connection goes through a pooler in transaction mode.

        Such a pooler either gives our session to another client or gives us another session. A LISTEN would
        stay behind on one of its sessions.
        """
        own = connections[self.using]
        if not is_behind_pooler(own):
            return False
        with extra_connection(self.using) as other:
            first = server_process(own)
            second = server_process(own)
            others = server_process(other)
        return first != second or others == first

    def _receive(self, notification: Any) -> None:
        self._received.append(notification.payload)

    @property
    def _raw(self) -> Any:
        return get_driver_connection(self.using)

    def _disconnect(self) -> None:
        """Stop listening and close the connection.

        It isn't returned to a connection pool, because its next user would inherit the LISTEN.
        """
        self.is_listening = False
        discard_connection(self.using)
        self._received.clear()
        for resource in (self._selector, self._interrupt_writer, self._interrupt_reader):
            if resource is not None:
                resource.close()
        self._selector = None
        self._interrupt_writer = None
        self._interrupt_reader = None

    def _probe(self, send: Callable[[str], None]) -> bool:
        """Send a test notification with `send`, and return whether it arrives within PROBE_TIMEOUT."""
        probe = uuid4().hex
        send(probe)
        until = time.monotonic() + PROBE_TIMEOUT
        while probe not in self._received:
            left = until - time.monotonic()
            if left <= 0:
                return False
            self._wait(left)
        self._received = [payload for payload in self._received if payload != probe]
        self._pass_on()
        return True

    def _send(self, probe: str) -> None:
        statements.fetch("notify_test", {"probe": probe}, self.using)

    def _send_from_elsewhere(self, probe: str) -> None:
        """Send the test notification `probe` from a second, temporary connection.

        The listener's own connection would make a poor test: it receives its own notifications even through a
        pooler that loses everyone else's.
        """
        with extra_connection(self.using) as other, compat.wrap_database_errors(other):
            other.connection.execute(sql.load("notify_test"), {"probe": probe})

    def _pass_on(self) -> None:
        """Handle the notifications that have arrived, once for each distinct subject."""
        self._last_received = time.monotonic()
        received = self._received
        self._received = []
        for subject, call in notifications.parse_calls(received).items():
            self._handle(subject, call)

    def _handle(self, subject: str, call: Call) -> None:
        """Answer a notification now if this worker is called, and plan a later check if one is needed."""
        now = time.monotonic()
        if call.may_drop_next:
            self._unreliable_until = now + notifications.MAX_SILENCE
        role = ALONE if subject in notifications.FOR_EVERYONE else self.team.answer(call)
        if role is None:
            check_at = now + self.team.get_backup_delay(call)
            if not call.number:  # The same workers were called last time, so this is no second chance.
                check_at = min(check_at, self._check_at.get(subject, math.inf))
            self._check_at[subject] = check_at
            return
        if now < self._unreliable_until:
            self._check_at[subject] = self._unreliable_until
        else:
            self._check_at.pop(subject, None)
        self.on_notification(subject, role)

    def _wait(self, seconds: float) -> bool:
        """Collect notifications. Return False if none arrived before the timeout or an interrupt."""
        raw = self._raw
        interrupt = self._open_interrupt_pair()
        with compat.wrap_database_errors(connections[self.using]):
            if self._selector is None:
                self._selector = selectors.DefaultSelector()
                self._selector.register(raw.fileno(), selectors.EVENT_READ)
                self._selector.register(interrupt, selectors.EVENT_READ)
            for key, _ in self._selector.select(seconds):
                if key.fileobj is interrupt:
                    interrupt.recv(64)
            arrived = list(_read_notifications(raw.pgconn))
        self._received += arrived
        return bool(arrived)

    def _open_interrupt_pair(self) -> socket.socket:
        """Return the socket that becomes readable when `interrupt()` is called, creating it if necessary."""
        if self._interrupt_reader is None:
            self._interrupt_reader, self._interrupt_writer = socket.socketpair()
            self._interrupt_reader.setblocking(False)
            self._interrupt_writer.setblocking(False)
        return self._interrupt_reader


def _read_notifications(pgconn: Any) -> Iterator[str]:
    pgconn.consume_input()
    while notification := pgconn.notifies():
        yield notification.extra.decode(errors="replace")


class CapacityNotifier(Service):
    """Notifies other workers when this one makes it possible for runs to start, but doesn't claim them.

    For example, a run that ends frees capacity under a concurrency limit. Everything that was freed since the
    last tick is announced in one notification.
    """

    name = "Notifying other workers"

    def __init__(self, using: str) -> None:
        self.using = using
        self._keys: set[str] = set()
        self._unfilled: Counter[str] = Counter()  # capacity freed since the last tick, by queue
        self._calls: dict[str, int] = {}  # how many workers to call, by queue
        self._paused_until = 0.0

    def call(self, queue: str, workers: int) -> None:
        """Ask this many workers to claim from a queue, because it has more runs than this one can take."""
        self._calls[queue] = workers
        self.wake()

    def limit_freed(self, limit_key: str) -> None:
        """Notify other workers that this limit has capacity, since their queues may be waiting for it."""
        if settings().notify:
            self._keys.add(limit_key)
            self.wake()

    def queue_freed(self, queue: str) -> None:
        """Notify other workers that a run of this queue can start, unless this worker claims one first."""
        if settings().notify:
            self._unfilled[queue] += 1
            self.wake()

    def record_claimed(self, runs: Sequence[Run]) -> None:
        """Note that this worker has claimed these runs, so other workers needn't be notified about them."""
        if self._unfilled:
            self._unfilled.subtract(run.queue for run in runs)

    def tick(self) -> float:
        while self._calls:
            queue, workers = self._calls.popitem()
            call = notifications.build_params(notifications.READY + queue, workers)
            statements.fetch("notify_workers", call, self.using)
        pause = self._paused_until - time.monotonic()
        if pause > 0:
            return pause
        keys = self._keys
        self._keys = set()
        unfilled = self._unfilled
        self._unfilled = Counter()
        params = {"keys": list(keys), "of_queue": any(count > 0 for count in unfilled.copy().values())}
        if not any(params.values()):
            return math.inf
        call = notifications.build_params(notifications.RUNS)
        sent = statements.fetch("notify_of_capacity", {**params, **call}, self.using)
        if not sent:
            self._paused_until = time.monotonic() + IDLE_NOTIFIER_PAUSE
        return math.inf

    def finish(self) -> None:
        self._paused_until = 0.0
        self.tick()
