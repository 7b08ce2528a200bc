"""Simulates a network between a benchmark and its server, for the option --round-trip.

A proxy delays all data by half the round trip. It has its own process, so that it doesn't compete for the GIL
of the code that is measured. It doesn't delay TCP's handshake, and there is no TLS.
"""

import multiprocessing
import time
from collections.abc import Iterator
from contextlib import contextmanager
from multiprocessing.connection import Connection
from statistics import median

import psycopg

from tests.benchmarks.proxy import Proxy


@contextmanager
def delayed_port(host: str, port: int, round_trip: float) -> Iterator[int]:
    """Yield a loopback port that reaches the server with a round trip of that many milliseconds."""
    ours, theirs = multiprocessing.Pipe()
    proxy = multiprocessing.get_context("spawn").Process(target=_serve, args=(host, port, round_trip, theirs))
    proxy.start()
    theirs.close()
    try:
        yield ours.recv()
    finally:
        ours.close()
        proxy.join()


def _serve(host: str, port: int, round_trip: float, parent: Connection) -> None:
    proxy = Proxy(host, port)
    proxy.latency = round_trip / 2000
    parent.send(proxy.port)
    parent.poll(None)  # This returns when the parent closes the pipe, or dies.


@contextmanager
def distant_database(url: str, round_trip: float) -> Iterator[str]:
    """Yield the URL of the same database behind a proxy, or `url` itself if there is no round trip."""
    if not round_trip:
        yield url
        return
    with psycopg.connect(url) as direct:
        host, port, user, name = direct.info.host, direct.info.port, direct.info.user, direct.info.dbname
    with delayed_port(host, port, round_trip) as delayed:
        yield f"postgresql://{user}@127.0.0.1:{delayed}/{name}?sslmode=disable"


def measure_round_trip(url: str) -> float:
    """Return the milliseconds that `SELECT 1` takes. The proxy's sleeps last longer than it asks for."""
    times = []
    with psycopg.connect(url, autocommit=True) as connection:
        for _ in range(200):
            began = time.perf_counter()
            connection.execute("SELECT 1")
            times.append(time.perf_counter() - began)
    return median(times) * 1000
