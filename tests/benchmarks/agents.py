"""A thousand async runs on one worker with default options. Each has three steps that await 5 s in total.

This resembles runs that call language models. With BENCH_ORM=1, each step also queries the database. With
--scripted, the runs are pydantic-ai agents that make three requests to a scripted model and call two tools.
If dbos is installed, the same agents then run on its integration.
"""

import os
import subprocess
import sys
from collections.abc import Callable, Sequence
from datetime import datetime
from importlib.util import find_spec
from typing import Any
from urllib.parse import urlsplit

from django.db import connection

from django_durable.models import Queue
from tests.benchmarks.bodies import agent
from tests.benchmarks.crew import ROOT, rss_mb, threads, workers
from tests.benchmarks.report import Report
from tests.support.waiting import until

RUNS = 1_000
LONGEST = 200.0
GLANCE = 0.1
UNITS = {"seconds": "s", "threads": "threads", "connections": "connections", "rss_mb": "MiB"}


def run(quick: bool, only: Sequence[str], *, scripted: bool = False) -> Report:
    report = Report("agents --scripted" if scripted else "agents")
    body = _scripted() if scripted else agent
    runs = RUNS // (10 if quick else 1)
    Queue.objects.get_or_create(name="default")
    for measure, value in _on_a_worker(body, runs).items():
        report.add(measure, value, UNITS[measure], runs=runs)
    if scripted:
        from tests.benchmarks.scripted_agents import run_without_durability

        report.add("seconds_without_durability", run_without_durability(runs), "s", runs=runs)
        if find_spec("dbos"):
            for how, prefix in (("started", "dbos"), ("queued", "dbos_queued")):
                for measure, value in _on_dbos(runs, how).items():
                    report.add(f"{prefix}_{measure}", value, UNITS[measure], runs=runs)
    return report


def _on_a_worker(body: Any, runs: int) -> dict[str, float]:
    before = _ended()
    with workers(1) as (worker,):
        until(lambda: _ask("SELECT count(*) FROM durable_executor WHERE lease_expires_at > now()") == 1, 60)
        began: datetime = _ask("SELECT clock_timestamp()")
        body.enqueue_many([((), {})] * runs)
        most = _most_used(worker, lambda: _ended() == before + runs)
    ended: datetime = _ask("SELECT max(completed_at) FROM durable_workflow_status")
    return {"seconds": (ended - began).total_seconds(), **most}


def _scripted() -> Any:
    os.environ["BENCH_SCRIPTED"] = "1"  # for the worker, which declares them too
    from tests.benchmarks.scripted_agents import scripted_agent

    return scripted_agent


def _on_dbos(runs: int, how: str) -> dict[str, float]:
    """The same agents on DBOS's integration, on the same server, in a database of their own."""
    url = urlsplit(os.environ["DATABASE_URL"])._replace(path=f"/dbos_{how}").geturl()
    command = [sys.executable, "-m", "tests.benchmarks.dbos_agents", str(runs), how]
    env = {**os.environ, "DBOS_DATABASE_URL": url}
    with subprocess.Popen(command, env=env, stdout=subprocess.PIPE, cwd=ROOT) as worker:
        try:
            most = _most_used(worker, lambda: worker.poll() is not None)
        finally:
            worker.kill()
        if worker.returncode:
            raise subprocess.CalledProcessError(worker.returncode, command)
        seconds = float(worker.communicate()[0].splitlines()[-1])
    return {"seconds": seconds, "threads": most["threads"], "rss_mb": most["rss_mb"]}


def _most_used(worker: subprocess.Popen[bytes], fact: Callable[[], bool]) -> dict[str, float]:
    """The most that the worker had at a time until the fact."""
    most = {"threads": 0.0, "connections": 0.0, "rss_mb": 0.0}

    def look() -> bool:
        now = {"threads": threads(worker.pid), "connections": _connections(), "rss_mb": rss_mb(worker.pid)}
        most.update({name: max(value, now[name]) for name, value in most.items()})
        return fact()

    until(look, LONGEST, GLANCE)
    return most


def _connections() -> int:
    """Of the worker: all but this process's own."""
    return int(
        _ask(
            "SELECT count(*) FROM pg_stat_activity WHERE datname = current_database()"
            " AND backend_type = 'client backend' AND pid <> pg_backend_pid()"
        )
    )


def _ended() -> int:
    return int(_ask("SELECT count(*) FROM durable_workflow_status WHERE status = 'SUCCESS'"))


def _ask(question: str) -> Any:
    with connection.cursor() as cursor:
        cursor.execute(question)
        return cursor.fetchone()[0]
