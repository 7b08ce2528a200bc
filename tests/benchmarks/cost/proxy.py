"""A proxy in front of PostgreSQL that records round trips, and can add latency."""

from __future__ import annotations

import socket
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from typing import NamedTuple

TERMINATE = b"X\0\0\0\4"  # the only message of a client that gets no answer
READY_FOR_QUERY = ord("Z")  # the last message of each answer


class RoundTrip(NamedTuple):
    sent_at: float
    answered_at: float


class CountingProxy:
    """Forwards unencrypted connections from a loopback port. `host` may be the folder of a Unix socket."""

    def __init__(self, host: str, port: int) -> None:
        self.latency = 0.0  # seconds each way
        self.connections = 0
        self.round_trips: list[RoundTrip] = []
        self._server = host, port
        self._listener = socket.create_server(("127.0.0.1", 0), backlog=200)
        self.port = self._listener.getsockname()[1]
        threading.Thread(target=self._accept, daemon=True).start()

    def count_between(self, start: float, end: float) -> int:
        return sum(start <= trip.sent_at < end for trip in self.round_trips)

    def count_in_a_row(self, start: float, end: float) -> int:
        """Return the length of the longest chain of round trips that lie between two instants."""
        count = 0
        for trip in sorted(self.round_trips, key=lambda trip: trip.answered_at):
            if start <= trip.sent_at and trip.answered_at <= end:
                count, start = count + 1, trip.answered_at
        return count

    def _accept(self) -> None:
        while True:
            client, _ = self._listener.accept()
            client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            self.connections += 1
            self.round_trips.append(RoundTrip(time.time(), time.time()))  # TCP's handshake
            server, session = self._connect(), Session(self.round_trips)
            for route in ((client, server, session.read_request), (server, client, session.read_answer)):
                threading.Thread(target=self._forward, args=route, daemon=True).start()

    def _connect(self) -> socket.socket:
        host, port = self._server
        if not host.startswith("/"):
            return socket.create_connection(self._server)
        server = socket.socket(socket.AF_UNIX)
        server.connect(f"{host}/.s.PGSQL.{port}")
        return server

    def _forward(self, source: socket.socket, target: socket.socket, read: Callable[[bytes], None]) -> None:
        with source, suppress(OSError):  # Either side may close the connection at any time.
            while data := source.recv(1 << 16):
                time.sleep(self.latency)
                read(data)
                target.sendall(data)
        with suppress(OSError):
            target.shutdown(socket.SHUT_RDWR)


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
