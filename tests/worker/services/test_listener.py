"""The listener receives notifications, and detects when they aren't being delivered."""

import logging
import threading
from collections.abc import Iterator

import pytest
from django.db import connection

from django_durable.database import notifications, statements
from django_durable.worker.services import listener as listener_module
from django_durable.worker.services.base import ServiceThread
from django_durable.worker.services.listener import Listener
from tests.support.throttles import allow_notifications
from tests.support.waiting import until
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db(transaction=True)
LONGEST = 30


class Ear:
    """A listener at work, and what it heard."""

    def __init__(self) -> None:
        self.listener = Listener("default")
        self.notifications = threading.Semaphore(0)
        self.listener.on_notification = lambda subject, turn: self.notifications.release()
        self.service_thread = ServiceThread(
            "listener", self.listener, using="default", interrupt=self.listener.interrupt
        )

    def hears(self) -> bool:
        return self.notifications.acquire(timeout=LONGEST)

    def hears_connect(self) -> bool:
        return self.hears() and self.hears()

    @property
    def hears_nothing(self) -> bool:
        return not self.notifications.acquire(blocking=False)


@pytest.fixture
def ear(monkeypatch: pytest.MonkeyPatch) -> Iterator[Ear]:
    allow_notifications(monkeypatch, 1_000)
    ear = Ear()
    ear.service_thread.start()
    assert ear.hears_connect()
    yield ear
    assert ear.service_thread.stop(LONGEST)


def cut_listeners() -> int:
    others = (
        "FROM pg_stat_activity"
        " WHERE datname = current_database() AND backend_type = 'client backend' AND pid <> pg_backend_pid()"
    )
    with connection.cursor() as cursor:
        # the server takes a moment to see that the session which sent the probe has left
        until(lambda: cursor.execute(f"SELECT count(*) {others}").fetchone() == (1,))
        cursor.execute(f"SELECT count(pg_terminate_backend(pid)) {others}")
        return int(cursor.fetchone()[0])


def test_the_listener_is_notified_when_an_enqueue_commits(ear):
    echo.enqueue(1)
    assert ear.hears()


def test_the_listener_is_not_notified_of_a_rolled_back_enqueue(ear):
    from django.db import transaction

    with transaction.atomic():
        echo.enqueue(1)
        transaction.set_rollback(True)
    echo.enqueue(2)
    assert ear.hears()
    assert ear.hears_nothing


def test_the_listener_triggers_an_extra_poll_after_a_burst_of_notifications():
    """Its sender may have dropped the notifications of later enqueues."""
    calls = []
    listener = Listener("default", lambda subject, turn: calls.append("poll"))
    listener.tick()
    until(lambda: listener.tick() == 0 and len(calls) == 2)  # as after connecting
    calls.clear()
    statements.fetch("notify_workers", notifications.build_params("runs", may_drop_next=True), "default")
    until(lambda: listener.tick() == 0 and len(calls) == 2)
    listener.finish()


def test_the_listener_triggers_an_extra_poll_shortly_after_it_connects():
    """A sender may still be dropping notifications after a burst that the listener didn't hear."""
    calls = []
    listener = Listener("default", lambda subject, turn: calls.append("poll"))
    until(lambda: listener.tick() == 0 and len(calls) == 2)
    listener.finish()


def test_the_listener_ignores_the_probe_notification_of_another_worker(ear):
    other = Ear()
    other.service_thread.start()
    assert other.hears()
    assert other.service_thread.stop(LONGEST)
    assert ear.hears_nothing


def test_the_listener_reconnects_after_a_lost_connection_and_triggers_a_poll(ear, caplog):
    with caplog.at_level(logging.INFO, "django_durable"):
        assert cut_listeners() == 1
        assert ear.hears_connect()
        echo.enqueue(1)
        assert ear.hears()
    assert [record.event for record in caplog.records] == ["outage", "outage_over"]


def test_the_listener_stops_at_once_while_it_waits(ear):
    assert ear.service_thread.stop(5)


def test_the_listener_warns_once_and_disconnects_if_its_test_notification_never_arrives(monkeypatch, caplog):
    """As behind a transaction pooler: the statement succeeds, and the server's notification goes nowhere."""
    monkeypatch.setattr(listener_module, "PROBE_TIMEOUT", 0.05)
    monkeypatch.setattr(listener_module, "_read_notifications", lambda pgconn: iter(()))
    monkeypatch.setattr(Listener, "_receive", lambda self, notification: None)
    listener = Listener("default")
    with caplog.at_level(logging.INFO, "django_durable"):
        assert listener.tick() == listener_module.RETRY_IF_UNSUPPORTED
        assert listener.tick() == listener_module.RETRY_IF_UNSUPPORTED
    assert not listener.is_listening
    assert connection.connection is None
    assert [(record.event, record.levelname) for record in caplog.records] == [("deaf", "WARNING")]
    assert "LISTEN_DATABASE" in caplog.text


def test_the_listener_sends_its_test_notification_from_a_separate_connection(monkeypatch):
    """Through a transaction pooler a session hears what it sends itself, and nothing else."""
    senders, arrived = [], listener_module._read_notifications

    class Noting:
        def __init__(self, pgconn):
            self.pgconn = pgconn

        def consume_input(self):
            self.pgconn.consume_input()

        def notifies(self):
            notification = self.pgconn.notifies()
            if notification:
                senders.append(notification.be_pid)
            return notification

    monkeypatch.setattr(listener_module, "_read_notifications", lambda pgconn: arrived(Noting(pgconn)))
    listener = Listener("default")
    listener.tick()
    own = connection.connection.info.backend_pid
    listener.finish()
    assert len(senders) == 1
    assert senders != [own]


def test_the_listener_tests_its_connection_again_after_a_period_without_notifications(monkeypatch):
    monkeypatch.setattr(listener_module, "MAX_WAIT", 0.01)
    monkeypatch.setattr(listener_module, "PROBE_AFTER", 0.0)
    listener = Listener("default")
    listener.tick()
    assert listener.is_listening
    probes = []
    monkeypatch.setattr(listener, "_probe", lambda send: bool(probes.append(send)) or True)
    listener.tick()
    assert probes == [listener._send]
    listener.finish()
