"""Registering, renewing and losing a worker's lease."""

import logging
from datetime import timedelta

import psycopg
import pytest
from django.db import OperationalError, connection
from django.db.models.functions import Now

from django_durable.models import AppVersion, Executor, WorkflowStatus
from django_durable.signals import executor_lost
from django_durable.worker.services.heartbeat import Heartbeat, Registration
from tests.support.worker_jobs import claim_ready, recover_lost
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db


def registration(lease: float = 30.0, **more: object) -> Registration:
    return Registration(using="default", lease=lease, **more)


@pytest.fixture
def heartbeat() -> Heartbeat:
    return Heartbeat(registration(lease=3000.0))


def lease_left() -> timedelta:
    ends, now = Executor.objects.values_list("lease_expires_at", Now()).get()
    left: timedelta = ends - now
    return left


def test_the_first_heartbeat_registers_the_worker_with_a_full_lease(heartbeat):
    changes = []
    heartbeat.on_change = lambda: changes.append(heartbeat.executor)
    assert heartbeat.executor is None
    heartbeat.tick()
    assert heartbeat.executor == Executor.objects.get().id
    assert changes == [heartbeat.executor]
    assert timedelta(seconds=2990) < lease_left() <= timedelta(seconds=3000)


def test_the_worker_row_stores_the_hostname_version_and_queues(db):
    Heartbeat(registration(name="here", app_version="v1", queues=("a", "b"))).tick()
    row = Executor.objects.get()
    assert (row.hostname, row.app_version, row.queues) == ("here", "v1", ["a", "b"])
    assert row.started_at <= row.heartbeat_at


def test_an_app_version_keeps_its_promoted_at_time_when_a_second_worker_registers_with_it(db):
    Heartbeat(registration(app_version="v1")).tick()
    first = AppVersion.objects.get()
    Heartbeat(registration(app_version="v1")).tick()
    assert AppVersion.objects.get().promoted_at == first.promoted_at


def test_each_start_registers_a_new_worker_row(db):
    one, other = Heartbeat(registration()), Heartbeat(registration())
    one.tick()
    other.tick()
    assert one.executor != other.executor


def test_the_first_lease_renewal_comes_after_half_the_usual_interval(heartbeat):
    assert 490 < heartbeat.tick() <= 500
    assert 990 < heartbeat.tick() <= 1000


def test_a_renewal_extends_the_lease_from_now(heartbeat):
    heartbeat.tick()
    Executor.objects.update(lease_expires_at=Now() + timedelta(seconds=1))
    heartbeat.tick()
    assert lease_left() > timedelta(seconds=2990)


def test_a_lapsed_lease_allows_no_claims_and_each_lapse_is_logged_once(caplog):
    heartbeat = Heartbeat(registration(lease=1e-9))
    with caplog.at_level(logging.INFO, "django_durable"):
        heartbeat.tick()
        assert heartbeat.executor is None
        Executor.objects.update(lease_expires_at=Now() + timedelta(seconds=60))
        heartbeat.tick()
        heartbeat.tick()
    events = [record.event for record in caplog.records]
    assert events == ["registered", "lease_lapsed", "lease_renewed", "lease_lapsed", "lease_renewed"]


def test_a_worker_can_renew_an_expired_lease_if_its_row_still_exists(heartbeat):
    heartbeat.tick()
    executor = heartbeat.executor
    Executor.objects.update(lease_expires_at=Now() - timedelta(seconds=60))
    heartbeat.tick()
    assert heartbeat.executor == executor
    assert lease_left() > timedelta(seconds=2990)


def test_a_worker_whose_row_was_deleted_registers_again_and_reports_it_once(heartbeat, caplog):
    heard = []

    def hear(sender: object, **facts: object) -> None:
        heard.append((facts["executor"], facts["successor"]))

    heartbeat.tick()
    former = heartbeat.executor
    Executor.objects.all().delete()
    executor_lost.connect(hear)
    try:
        with caplog.at_level(logging.ERROR, "django_durable"):
            heartbeat.tick()
            heartbeat.tick()
    finally:
        executor_lost.disconnect(hear)
    assert heartbeat.executor == Executor.objects.get().id != former
    assert heard == [(former, heartbeat.executor)]
    assert [record.event for record in caplog.records] == ["executor_lost"]


def miss_a_renewal(heartbeat):
    def refuse(*_):
        raise OperationalError from psycopg.OperationalError("connection refused")

    with connection.execute_wrapper(refuse), pytest.raises(OperationalError):
        heartbeat.tick()


def told_when_lost(heartbeat, caplog):
    Executor.objects.all().delete()
    heartbeat.tick()
    return next(record.message for record in caplog.records if record.event == "executor_lost")


@pytest.mark.django_db(transaction=True)
class TestLeaseLossReason:
    def test_a_lease_lost_in_an_outage_is_blamed_on_the_database(self, heartbeat, caplog):
        heartbeat.tick()
        miss_a_renewal(heartbeat)
        told = told_when_lost(heartbeat, caplog)
        assert "database was unavailable" in told
        assert "starved" not in told

    def test_an_earlier_outage_is_not_blamed_for_a_lost_lease(self, heartbeat, caplog):
        heartbeat.tick()
        miss_a_renewal(heartbeat)
        heartbeat.tick()
        assert "starved" in told_when_lost(heartbeat, caplog)

    def test_a_lost_lease_is_not_blamed_on_a_connection_error_that_occurred_after_it_expired(self, caplog):
        heartbeat = Heartbeat(registration(lease=1e-9))
        heartbeat.tick()
        miss_a_renewal(heartbeat)
        assert "starved" in told_when_lost(heartbeat, caplog)


def test_shutdown_deletes_the_row_of_a_worker_without_runs(heartbeat):
    heartbeat.tick()
    heartbeat.finish()
    assert heartbeat.executor is None
    assert not Executor.objects.exists()


def test_runs_left_at_shutdown_can_be_recovered_immediately(heartbeat):
    echo.enqueue(1)
    heartbeat.tick()
    executor = heartbeat.executor
    assert executor is not None
    claim_ready(1, executor=executor)
    heartbeat.finish()
    assert recover_lost() == 1
    assert WorkflowStatus.objects.get().executor_id is None


def test_shutdown_before_the_first_heartbeat_does_nothing(heartbeat):
    heartbeat.finish()
    assert not Executor.objects.exists()


def test_the_heartbeat_file_is_touched_on_each_lease_renewal(tmp_path):
    file = tmp_path / "beat"
    heartbeat = Heartbeat(registration(), file)
    assert not file.exists()
    heartbeat.tick()
    assert file.exists()
    file.unlink()
    heartbeat.tick()
    assert file.exists()


def test_an_unwritable_heartbeat_file_does_not_stop_the_heartbeat(tmp_path):
    heartbeat = Heartbeat(registration(), tmp_path / "no such folder" / "beat")
    heartbeat.tick()
    assert heartbeat.executor is not None
