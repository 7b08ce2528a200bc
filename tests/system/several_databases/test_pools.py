"""A connection pool timeout is attributed to that pool's database."""

import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, suppress

import pytest
from django.db import OperationalError, connections
from psycopg_pool import PoolTimeout

from django_durable import health, step, workflow
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.waiting import until

pytestmark = [
    pytest.mark.slow,
    pytest.mark.django_db(databases=["default", "second"], transaction=True),
    pytest.mark.rotating,
]


@pytest.fixture
def unreachable(monkeypatch):
    """Give both databases a pool, and point the second at a port that refuses connections."""
    default, second = connections["default"], connections["second"]
    connections.close_all()
    with socket.socket() as closed, monkeypatch.context() as patch:
        closed.bind(("127.0.0.1", 0))
        for connection, pool in (default, {"max_size": 22}), (second, {"timeout": 0.2}):
            patch.setitem(connection.settings_dict, "OPTIONS", {"pool": pool})
            patch.setitem(connection.settings_dict, "CONN_MAX_AGE", 0)
        patch.setitem(second.settings_dict, "HOST", "127.0.0.1")
        patch.setitem(second.settings_dict, "PORT", closed.getsockname()[1])
        yield "second"
        connections.close_all()
        default.close_pool()
        second.close_pool()


def test_a_timeout_of_another_databases_pool_does_not_repeat_a_step(unreachable):
    mails = []

    @step
    def send():
        mails.append("sent")
        connections[unreachable].ensure_connection()

    @workflow
    def notify():
        send()

    worker = BackgroundWorker(slots=1)
    worker.start()
    try:
        with pytest.raises(OperationalError):
            notify.enqueue().result(timeout=30)
    finally:
        worker.stop()
    assert mails == ["sent"]


def test_a_step_whose_thread_found_the_pool_empty_is_repeated_once_a_connection_is_free(unreachable):
    connections["default"].settings_dict["OPTIONS"]["pool"] = {"max_size": 10, "timeout": 2}
    pool = connections["default"].pool
    calls = []
    taken = []

    def connect():
        with closing(connections["default"]) as connection:
            connection.ensure_connection()

    @step
    def use_thread():
        calls.append(1)
        connections["default"].ensure_connection()
        with suppress(PoolTimeout):
            while len(calls) == 1:
                taken.append(pool.getconn())
        with ThreadPoolExecutor(1) as thread:
            thread.submit(connect).result()

    @workflow
    def report():
        use_thread()

    worker = BackgroundWorker(slots=1, no_maintenance=True, no_listen=True)
    run = report.enqueue()
    worker.start()
    try:
        until(lambda: "database connection" in str(health.problems(max_age=0.5)), 60)
        assert len(calls) == 1
        while taken:
            pool.putconn(taken.pop())
        run.result(timeout=30)
    finally:
        worker.stop()
    assert len(calls) == 2
