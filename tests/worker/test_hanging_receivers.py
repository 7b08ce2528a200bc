"""A worker whose writer hangs in the application's code does not look healthy."""

import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
from django.db import transaction

from django_durable.models import Executor, WorkflowStatus
from django_durable.signals import transition
from django_durable.worker import worker
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.worker.options import parse_keywords
from django_durable.worker.services import monitors
from django_durable.worker.signals import StopRequests
from tests.support.waiting import until
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture
def may_return(transactional_db, settings, monkeypatch):
    """Make the callback of a receiver hang until this event is set."""
    settings.DURABLE = {"LEASE": 1.5, "POLL_INTERVAL": 0.05}
    monkeypatch.setattr(monitors, "MIN_STUCK_AFTER", 0)
    monkeypatch.setattr(worker, "CHECK_INTERVAL", 0.05)
    event = threading.Event()

    def send_alert():
        event.wait(60)

    def on_transition(**_):
        transaction.on_commit(send_alert)

    transition.connect(on_transition, WorkflowStatus)
    yield event
    transition.disconnect(on_transition, WorkflowStatus)
    event.set()
    until(lambda: "durable-poller" not in {thread.name for thread in threading.enumerate()})


def test_a_worker_with_a_hanging_receiver_logs_the_stack_and_exits(may_return, caplog):
    echo.enqueue(1)
    stuck = worker.Worker(parse_keywords({}), StopRequests(), has_own_process=True)
    with ThreadPoolExecutor(1) as thread:
        assert thread.submit(stuck.run).result(20) == (75, True)
    assert "in send_alert" in caplog.text
    assert not Executor.objects.alive().exists()


def test_a_background_worker_is_considered_dead_while_a_signal_receiver_hangs(may_return, caplog):
    background = BackgroundWorker()
    echo.enqueue(1)
    background.start()
    try:
        until(lambda: "in send_alert" in caplog.text and not Executor.objects.alive().exists())
        may_return.set()
        assert echo.enqueue(2).result(timeout=20) == 2
    finally:
        may_return.set()
        background.stop()
