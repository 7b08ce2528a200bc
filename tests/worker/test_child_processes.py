"""The pipe through which a parent stops its child processes."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress

import pytest

from django_durable.worker import supervisor
from django_durable.worker.signals import StopRequests

SECONDS = 30


class TestParentPipe:
    @pytest.fixture
    def ends(self) -> Iterator[tuple[StopRequests, int]]:
        requests = StopRequests()
        read, write = os.pipe()
        supervisor.watch_parent(requests, read)
        yield requests, write
        for end in (read, write):
            with suppress(OSError):
                os.close(end)

    def test_the_parent_can_request_a_stop_and_then_force_it(self, ends):
        requests, write = ends
        os.write(write, supervisor.STOP)
        assert requests.wakeup.wait(SECONDS)
        assert (requests.wants_stop, requests.wants_force) == (True, False)
        os.write(write, supervisor.FORCE)
        assert requests.wakeup.wait(SECONDS)
        assert requests.wants_force

    def test_closing_the_pipe_requests_a_stop(self, ends):
        requests, write = ends
        os.close(write)
        assert requests.wakeup.wait(SECONDS)
        assert (requests.wants_stop, requests.wants_force) == (True, False)

    def test_sending_stop_to_an_ended_child_raises_nothing(self):
        child = subprocess.Popen([sys.executable, "-c", ""], stdin=subprocess.PIPE)
        child.wait(SECONDS)
        supervisor.pull(child, supervisor.STOP)
        assert child.stdin is not None
        child.stdin.close()
        supervisor.pull(child, supervisor.STOP)
