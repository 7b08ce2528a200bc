"""Take the database away from workers: python -m tests.system.stress.outages [SECONDS ...]

Three workers are at work, all slots taken: by steps that outlast the outage, and by runs of many short steps.
Then the database refuses every connection for so many seconds. Afterwards a step that was alive must not have
begun again, each run must have ended well within a lease, and all slots must work at the same time.
"""

import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from tests.system.stress.server_and_record import begun, failed, left, server_and_record

WORKERS = 3
SLOTS = 4
OUTAGES = (1.0, 10.0, 25.0, 40.0, 90.0)
LEASE = 30.0
BEYOND = 5.0  # seconds by which a long step outlasts its outage
SHORT = 0.5
BEFORE = 3.0  # seconds at work until the database goes
HOLD = 5.0  # seconds of a step that shows that its slot works


def main(outages: list[float]) -> int:
    with server_and_record() as record:
        from tests.benchmarks.crew import workers

        print(
            "| outage | last end after the return | steps | begun again | slots at work |\n|-:|-:|-:|-:|-:|"
        )
        with workers(WORKERS, f"--slots={SLOTS}", settings="tests.system.stress.worker_settings"):
            return sum([not survives(seconds, record) for seconds in outages])


def survives(outage: float, record: Path) -> bool:
    """Go through one outage and print what it did."""
    from tests.benchmarks.crew import rest
    from tests.support.waiting import until
    from tests.system.stress.bodies import works

    record.write_text("")
    long = WORKERS * SLOTS // 2
    works.enqueue_many([((f"long{n}", 1, BEFORE + outage + BEYOND), {}) for n in range(long)])
    until(lambda: len(begun(record)) == long, 60)
    steps = int((BEFORE + BEYOND) / SHORT)
    works.enqueue_many([((f"short{n}", steps, SHORT), {}) for n in range(long)])
    until(lambda: len(begun(record)) >= long * 2, 30)
    rest(BEFORE)
    with away():
        rest(outage)
    back = time.monotonic()
    until(lambda: left() == 0, LEASE * 2 + outage, 0.1)
    seconds = time.monotonic() - back
    times = begun(record)
    again = sum(times.values()) - len(times)
    at_once = slots_at_work(record)
    print(f"| {outage:g} s | {seconds:.1f} s | {len(times)} | {again} | {at_once} |", flush=True)
    return seconds <= LEASE and again == 0 and at_once == WORKERS * SLOTS and failed() == 0


def slots_at_work(record: Path) -> int:
    """How many steps run at the same time, of as many as there are slots."""
    from tests.support.waiting import until
    from tests.system.stress.bodies import works

    record.write_text("")
    works.enqueue_many([((f"hold{n}", 1, HOLD), {}) for n in range(WORKERS * SLOTS)])
    until(lambda: left() == 0, 60, 0.1)
    most = now = 0
    for line in record.read_text().splitlines():
        now += 1 if line.startswith("begins") else -1
        most = max(most, now)
    return most


@contextmanager
def away() -> Iterator[None]:
    """The database ends all connections and takes none."""
    import psycopg
    from django.db import connection, connections

    name = connection.settings_dict["NAME"]
    parameters = connection.get_connection_params()
    connections.close_all()
    server = {key: value for key, value in parameters.items() if key in ("host", "port", "user", "password")}
    with psycopg.connect(dbname="postgres", autocommit=True, **server) as outside:
        outside.execute(f'ALTER DATABASE "{name}" ALLOW_CONNECTIONS false')
        outside.execute("SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = %s", [name])
        try:
            yield
        finally:
            outside.execute(f'ALTER DATABASE "{name}" ALLOW_CONNECTIONS true')


if __name__ == "__main__":
    sys.exit(main([float(seconds) for seconds in sys.argv[1:]] or list(OUTAGES)))
