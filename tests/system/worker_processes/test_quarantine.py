"""Real crashes lead to early quarantine. Shutdowns and outages don't."""

import signal

import pytest

from django_durable import Status
from django_durable.core.crashes import ALONE_AFTER, CRASHES_ALONE
from django_durable.core.headers import EXEMPT_CRASHES_HEADER
from django_durable.core.states import PARKED
from django_durable.models import Executor, WorkflowStatus
from tests.support.waiting import until
from tests.support.workers import database_url, hits, open_gate
from tests.system.worker_processes.proxy import Proxy
from tests.testapp.lifecycle_workflows import killer, only_gate
from tests.testapp.models import Probe

pytestmark = [pytest.mark.slow, pytest.mark.rotating]


def entered() -> int:
    return Probe.objects.filter(ev="enter").count()


def start_executing(start, *arguments, **environment):
    """Start a worker, and wait until it is inside the run's step."""
    before = entered()
    worker = start(*arguments, **environment)
    until(lambda: entered() > before)
    return worker


def assert_is_quarantined_after(start, run, crashes):
    for _ in range(crashes):
        start_executing(start).kill()
    start()
    until(lambda: run.status == PARKED)


@pytest.fixture
def suspect(start):
    run = only_gate.enqueue("g")
    WorkflowStatus.objects.update(claims=ALONE_AFTER)
    return run


def test_the_culprit_is_quarantined_and_the_runs_that_crashed_beside_it_succeed(start):
    culprit = killer.enqueue()
    innocents = only_gate.enqueue_many([(("g",), {})] * 3)
    while culprit.status != PARKED:
        until(lambda: not Executor.objects.alive().exists())
        worker = start()
        until(lambda worker=worker: not worker.is_running or culprit.status == PARKED)
    assert hits()[culprit.id, "kill"] == ALONE_AFTER + CRASHES_ALONE
    open_gate("g")
    until(lambda: all(run.status == Status.SUCCESS for run in innocents))


def test_shutdowns_do_not_count(start, suspect):
    start_executing(start).kill()

    assert start_executing(start, "--shutdown-timeout=0.1").stop() == 0

    forced = start_executing(start, "--shutdown-timeout=60")
    until(lambda: forced.send(signal.SIGTERM) or "released" in forced.lines)
    forced.wait()

    excused = suspect.record.headers.get(EXEMPT_CRASHES_HEADER, [])
    killed = start_executing(start, "--shutdown-timeout=60")
    killed.send(signal.SIGTERM)
    until(lambda: suspect.record.headers.get(EXEMPT_CRASHES_HEADER, []) != excused)
    killed.kill()  # as a platform does when its grace period is over

    assert_is_quarantined_after(start, suspect, CRASHES_ALONE - 1)


def test_a_lease_that_is_lost_in_an_outage_does_not_count(start, suspect, tmp_path):
    proxy = Proxy(tmp_path, database_url())
    try:
        cut_off = start_executing(start, DATABASE_URL=proxy.url)
    finally:
        proxy.close()
    successor = start_executing(start)
    (tmp_path / ".s.PGSQL.5432").unlink()
    proxy = Proxy(tmp_path, database_url())
    try:
        cut_off.says("lost its lease")
        until(lambda: EXEMPT_CRASHES_HEADER in suspect.record.headers)
        cut_off.kill()
    finally:
        proxy.close()
    successor.kill()
    assert_is_quarantined_after(start, suspect, CRASHES_ALONE - 1)
