"""A pool's timeout belongs to the database whose pool it is."""

from __future__ import annotations

import socket

import pytest
from django.db import OperationalError, connections

from django_durable import step, workflow
from django_durable.worker.in_web_server import BackgroundWorker

pytestmark = pytest.mark.django_db(databases=["default", "second"], transaction=True)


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
