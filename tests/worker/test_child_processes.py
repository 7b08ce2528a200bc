"""The pipe through which a parent stops its child processes."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from contextlib import suppress

import pytest

from django_durable.worker import child_processes
from django_durable.worker.stop_signals import StopRequests

SECONDS = 30


class TestParentPipe:
    @pytest.fixture
    def ends(self) -> Iterator[tuple[StopRequests, int]]:
        requests = StopRequests()
        read, write = os.pipe()
        child_processes.watch_parent(requests, read)
        yield requests, write
        for end in (read, write):
            with suppress(OSError):
                os.close(end)

    def test_the_parent_can_request_a_stop_and_then_force_it(self, ends):
        requests, write = ends
        os.write(write, child_processes.STOP)
        assert requests.wakeup.wait(SECONDS)
        assert (requests.wants_stop, requests.wants_force) == (True, False)
        os.write(write, child_processes.FORCE)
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
        child_processes.pull(child, child_processes.STOP)
        assert child.stdin is not None
        child.stdin.close()
        child_processes.pull(child, child_processes.STOP)
