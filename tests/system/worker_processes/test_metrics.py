"""A worker serves Prometheus metrics on its metrics port."""

import socket
from typing import Any
from urllib.error import URLError
from urllib.request import urlopen

import pytest

from tests.support.waiting import until
from tests.support.workers import are_all
from tests.testapp.lifecycle_workflows import six_steps

pytestmark = pytest.mark.slow

pytest.importorskip("prometheus_client")


def test_the_metrics_port_reports_the_number_of_completed_runs(start: Any) -> None:
    with socket.socket() as found:
        found.bind(("127.0.0.1", 0))
        port = found.getsockname()[1]
    six_steps.enqueue_many([((), {})] * 4)
    start(f"--metrics-port={port}")
    until(are_all("SUCCESS"))

    def read() -> bytes:
        try:
            with urlopen(f"http://127.0.0.1:{port}/metrics") as answer:
                return bytes(answer.read())
        except URLError:
            return b""

    told = b'durable_runs_total{outcome="completed",queue="default",workflow="lifecycle.six_steps"} 4.0'
    until(lambda: told in read())
