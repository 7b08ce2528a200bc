"""Proxies that add latency to the connections to a server, and that record PostgreSQL's round trips."""

import socket
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

TERMINATE = b"X\0\0\0\4"  # the only message of a client that gets no answer
READY_FOR_QUERY = ord("Z")  # the last message of each answer

Reader = Callable[[bytes], None]


class RoundTrip(NamedTuple):
    sent_at: float
    answered_at: float


class Proxy:
    """Forwards connections from a loopback port. `host` may be the folder of PostgreSQL's Unix socket."""

    def __init__(self, host: str, port: int) -> None:
        self.latency = 0.0  # seconds each way
        self._server = host, port
        self._listener = socket.create_server(("127.0.0.1", 0), backlog=200)
        self.port = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def _accept(self) -> None:
        while True:
            client, _ = self._listener.accept()
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            server = self._connect()
            read_request, read_answer = self._watch_connection()
            for route in ((client, server, read_request), (server, client, read_answer)):
                threading.Thread(target=self._forward, args=route, daemon=True).start()

    def _watch_connection(self) -> tuple[Reader | None, Reader | None]:
        """Return the functions that get a new connection's requests and its answers, if any."""
        return None, None

    def _connect(self) -> socket.socket:
        host, port = self._server
        if not host.startswith("/"):
            server = socket.create_connection(self._server)
            server.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            return server
        server = socket.socket(socket.AF_UNIX)
        server.connect(f"{host}/.s.PGSQL.{port}")
        return server

    def _forward(self, source: socket.socket, target: socket.socket, read: Reader | None) -> None:
        with source, suppress(OSError):  # Either side may close the connection at any time.
            while data := source.recv(1 << 16):
                time.sleep(self.latency)
                if read is not None:
                    read(data)
                target.sendall(data)
        with suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


class CountingProxy(Proxy):
    """Records the round trips of unencrypted connections to PostgreSQL."""

    def __init__(self, host: str, port: int) -> None:
        self.connections = 0
        self.round_trips: list[RoundTrip] = []
        super().__init__(host, port)

    def count_between(self, start: float, end: float) -> int:
        return sum(start <= trip.sent_at < end for trip in self.round_trips)

    def count_in_a_row(self, start: float, end: float) -> int:
        """Return the length of the longest chain of round trips that lie between two instants."""
        count = 0
        for trip in sorted(self.round_trips, key=lambda trip: trip.answered_at):
            if start <= trip.sent_at and trip.answered_at <= end:
                count, start = count + 1, trip.answered_at
        return count

    def _watch_connection(self) -> tuple[Reader, Reader]:
        self.connections += 1
        self.round_trips.append(RoundTrip(time.time(), time.time()))  # TCP's handshake
        session = Session(self.round_trips)
        return session.read_request, session.read_answer


class Session:
    """Reads just enough of one connection's protocol to match requests with their answers."""

    def __init__(self, round_trips: list[RoundTrip]) -> None:
        self._round_trips = round_trips
        self._sent_at: float | None = None
        self._unread = bytearray()

    def read_request(self, data: bytes) -> None:
        if self._sent_at is None and data != TERMINATE:
            self._sent_at = time.time()

    def read_answer(self, data: bytes) -> None:
        unread = self._unread
        unread += data
        # A message has one byte for its type, and four for its length without that byte.
        while len(unread) >= 5 and len(unread) > (length := int.from_bytes(unread[1:5])):
            if unread[0] == READY_FOR_QUERY and self._sent_at is not None:
                self._round_trips.append(RoundTrip(self._sent_at, time.time()))
                self._sent_at = None
            del unread[: length + 1]
