"""Carries each statement to the server when it is its sender's turn, and loses connections and answers.

A statement that needs a lock really waits in the server while others act. Two such statements would race when
the lock is released, so only one waits at a time. Another fails with a deadlock or a lock timeout.
"""

import json
import math
import re
import select
from collections.abc import Callable
from functools import lru_cache
from itertools import product
from typing import Any
from weakref import proxy

import psycopg
from psycopg import errors, pq
from psycopg.adapt import AdaptersMap
from psycopg.waiting import Wait

from django_durable.database import prepared
from tests.system.races.stage import statement_names
from tests.system.simulation.scheduler import Killed, Process, Scheduler
from tests.system.simulation.server import AlwaysRepeated, Server, Session

CLOCK_LAG = 0.002  # seconds by which the server's clock may be behind
LOCK_TIMEOUT = 10.0
READS = ("select_", "set_", "notify_", "SELECT", "SAVEPOINT", "RELEASE", "COMMIT", "commit", "ROLLBACK")
ROLES = ("heartbeat", "poller", "maintenance")
LEASES = ("INSERT durable_executor", "UPDATE durable_executor")
BLOCKERS = """
    SELECT json_build_array(
        blockers, (SELECT application_name FROM pg_stat_get_activity({pid}))
    ) FROM pg_blocking_pids({pid}) AS blockers WHERE blockers <> '{{}}'
"""
NO_SESSION = pq.PGconn.connect_start(b"invalid")
NO_SESSION.finish()


@lru_cache(maxsize=1000)
def describe(query: str) -> tuple[str, bool]:
    """Return a short name for a query, and whether it may write more than a lease."""
    names = statement_names(query)
    if names == [query]:  # not from the package's SQL files
        names = [" ".join([query.split()[0], *re.findall(r'(?:FROM|INTO|UPDATE) "?(\w+)', query)[:1]])]
    return " + ".join(names), not all(name.startswith(READS) or name in LEASES for name in names)


class Connection(psycopg.Connection):
    """A connection of the engine, on a session that it has borrowed."""

    def __init__(self, network: Network, session: Session, params: dict[str, Any]) -> None:
        super().__init__(session.pgconn)
        self._adapters = AdaptersMap(params["context"].adapters)
        self.cursor_factory = params["cursor_factory"]
        self.prepare_threshold = None
        self.network = network
        self.session = session
        self.process = network.scheduler.current.process
        self.is_cut = False  # the engine notices that at its next statement
        self.has_written = False
        self.cancelled_for: tuple[type[psycopg.Error], float] = errors.QueryCanceled, 0.0
        self.notices: list[str] = []
        self.outbox: list[str] = []  # the notifications of its open transaction
        self.inbox: list[str] | None = None  # those that it has received, if it listens
        self.add_notice_handler(lambda notice: self.notices.append(notice.message_primary))
        if session.plans is None:
            session.plans = prepared.PreparedStatements(self)
            session.plans._since = AlwaysRepeated()
        session.plans._raw = proxy(self)
        prepared._by_connection[self] = session.plans

    def send(self, query: str, execute: Callable[[], Any]) -> Any:
        return self.network.send(self, query, execute)

    def commit(self) -> None:
        self.send("COMMIT", super().commit)

    def rollback(self) -> None:
        self.send("ROLLBACK", super().rollback)

    def close(self) -> None:
        self._closed = True
        self.network.disconnect(self)

    def wait(self, gen, *args: Any, **kwargs: Any) -> Any:
        is_alone = all(other is self or other.session.is_idle for other in self.network.connections)
        if is_alone or self.closed:  # psycopg raises OperationalError for a closed connection here
            return super().wait(gen, *args, **kwargs)
        try:
            wanted = next(gen)
            while True:
                if wanted == Wait.R:
                    self.network.await_answer(self)
                wanted = gen.send(wanted)
        except StopIteration as end:
            return end.value

    def __del__(self) -> None:
        """The session outlives this object."""


class Network:
    """The connections of one seed. `on_commit` gets the processes that may just have committed a write."""

    active: Network | None = None

    def __init__(
        self, scheduler: Scheduler, server: Server, on_commit: Callable[[list[Process]], None]
    ) -> None:
        Network.active = self
        self.scheduler = scheduler
        self.server = server
        self.on_commit = on_commit
        self.connections: list[Connection] = []
        self.statements = 0
        self.down_until = 0.0
        self.answers_to_lose = 0
        self.loses_notification: Callable[[str], bool] = lambda payload: False
        self.delays = scheduler.rng.choice([0.0, 0.02, 0.08])  # the chance that a statement is held up
        self._clock = 0.0
        self._waiter: Connection | None = None  # the one whose statement waits for a lock
        self._blockers: list[int] = []

    def connect(self, params: dict[str, Any]) -> Connection:
        if self.scheduler.current.process.is_dead:
            raise Killed
        if self.scheduler.now < self.down_until:
            self.scheduler.log("cannot connect")
            raise psycopg.OperationalError("connection refused")
        role = self.scheduler.current.name.partition(" ")[2]
        session = self.server.take_session(role if role in ROLES else "")
        self.connections.append(Connection(self, session, params))
        return self.connections[-1]

    def cut(self, connections: list[Connection]) -> None:
        """Roll back these connections' transactions, and fail their next statements."""
        if self._waiter in connections:
            session = self._waiter.session
            self._cancel(self._waiter, psycopg.OperationalError)
            while session.pgconn.get_result() is not None:
                pass
        for connection in connections:
            if connection.pgconn is NO_SESSION:
                continue
            connection.is_cut, connection.has_written = True, False
            if not connection.session.is_idle:
                connection.session.ask("ROLLBACK")
                self._settle(connection)

    def disconnect(self, connection: Connection) -> None:
        if connection.pgconn is not NO_SESSION:
            self.cut([connection])
            self.connections.remove(connection)
            self.server.return_session(connection.session)
            connection.pgconn = NO_SESSION
            del prepared._by_connection[connection]  # Its plans now belong to the session's next borrower.

    def close(self) -> None:
        self.on_commit = lambda processes: None
        self.cut(self.connections)
        for connection in list(self.connections):
            self.disconnect(connection)

    def send(self, connection: Connection, query: str, execute: Callable[[], Any]) -> Any:
        scheduler, rng = self.scheduler, self.scheduler.rng
        name, may_write = describe(query)
        is_held_up = rng.random() < self.delays * (3 if name.upper() == "COMMIT" else 1)
        scheduler.sleep(rng.choice([0.002, 0.03, 0.2]) if is_held_up else 0)
        self._raise_if_cut(connection, name)
        if scheduler.now > self._clock + CLOCK_LAG:
            self._clock = scheduler.now
            self.server.set_clock(scheduler.now)
        self.statements += 1
        if connection.session.is_idle:
            scheduler.current.transaction_began_at = scheduler.now
        scheduler.log(name)
        connection.has_written = (connection.has_written or may_write) and name != "ROLLBACK"
        if connection.session.is_idle or name == "ROLLBACK":
            connection.outbox.clear()
            connection.notices.clear()
        if name == "listen":
            connection.inbox = []
        try:
            result = execute()
        except errors.QueryCanceled:
            raise self._gave_up_waiting(connection) from None
        except psycopg.Error as error:
            if not connection.is_cut:
                scheduler.log(f"{name} fails: {type(error).__name__}")
                self._settle(connection)
            self._raise_if_cut(connection, name)
            raise
        has_committed = self._settle(connection)
        self._act_on_notices(connection)
        if has_committed and self.answers_to_lose:
            self.answers_to_lose -= 1
            scheduler.log("FAULT: the answer is lost")
            self.cut([connection])
        if rng.random() < 0.2:
            scheduler.sleep(0)
        self._raise_if_cut(connection, name)
        return result

    def await_answer(self, connection: Connection) -> None:
        """Wait for the server's answer. Others act only while the statement is blocked by a lock."""
        while blocked := self._blocked(connection):
            blockers, timeout = blocked
            if self._waiter is not None:
                if self._waiter.session.pid in blockers and connection.session.pid in self._blockers:
                    self._cancel(connection, errors.DeadlockDetected)
                else:
                    self._cancel(connection, errors.LockNotAvailable, pause=min(timeout, LOCK_TIMEOUT))
                return
            self.scheduler.log("waits for a lock")
            self._waiter, self._blockers = connection, blockers
            if not self.scheduler.wait(lambda: self._waiter is not connection, timeout):
                self._cancel(connection, errors.LockNotAvailable)
            if connection.is_cut:
                raise psycopg.OperationalError("the connection is lost")

    def _act_on_notices(self, connection: Connection) -> None:
        """Do what the functions in schema.sql have left to the simulation."""
        notices, connection.notices = connection.notices, []
        if notices:
            self.cut([each for each in self.connections if f"terminate {each.session.pid}" in notices])
            connection.outbox += [
                each.removeprefix("notify ") for each in notices if each.startswith("notify ")
            ]
        if connection.outbox and connection.session.is_idle and not connection.is_cut:
            for listener, payload in product(self.connections, dict.fromkeys(connection.outbox)):
                if listener.inbox is not None and not self.loses_notification(payload):
                    listener.inbox.append(payload)

    def _gave_up_waiting(self, connection: Connection) -> psycopg.Error:
        error, pause = connection.cancelled_for
        self.scheduler.log(f"stops waiting for a lock: {error.__name__}")
        self._settle(connection)
        self.scheduler.wait(lambda: self._waiter is None, pause)  # an immediate retry would fail again
        return error("gave up waiting for a lock")

    def _blocked(self, connection: Connection) -> tuple[list[int], float] | None:
        """Wait until a statement is answered or blocked. If blocked, return its blockers and lock timeout."""
        session = connection.session
        while not select.select([session.pgconn.socket], [], [], 0.002)[0]:
            if found := self.server.control.ask(BLOCKERS.format(pid=session.pid)):
                blockers, timeout = json.loads(found)
                number, unit = re.fullmatch(r"([\d.]*) ?(\w*)", timeout).groups()
                return blockers, float(number or 0) / (1 if unit == "s" else 1000) or math.inf
        return None

    def _cancel(self, connection: Connection, error: type[psycopg.Error], pause: float = 0.0) -> None:
        """Cancel a blocked statement. Its sender gets `error`, after up to `pause` seconds."""
        connection.cancelled_for = error, pause
        if self._waiter is connection:
            self._waiter = None
        self.server.control.ask(f"SELECT pg_cancel_backend({connection.session.pid})")
        select.select([connection.session.pgconn.socket], [], [])

    def _settle(self, connection: Connection) -> bool:
        """Let a statement that waited for this connection end, and report commits.

        Returns whether this connection has committed a write.
        """
        has_committed = connection.has_written and connection.session.is_idle
        writers = [connection.process] * has_committed
        connection.has_written &= not has_committed
        waiter = self._waiter
        if waiter is not None and connection.session.pid in self._blockers:
            if blocked := self._blocked(waiter):
                self._blockers = blocked[0]
            else:
                self._waiter = None
                writers.append(waiter.process)
        if writers:
            self.on_commit(writers)
        return has_committed

    def _raise_if_cut(self, connection: Connection, name: str) -> None:
        if connection.is_cut:
            self.scheduler.log(f"{name} fails: the connection is lost")
            self.disconnect(connection)
            raise psycopg.OperationalError("the connection is lost")
