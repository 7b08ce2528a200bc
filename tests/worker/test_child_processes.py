"""The pipe through which a parent stops its child processes."""

import os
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
        supervisor.watch_parent(requests, read, requests.stop)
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
        child = supervisor.ChildProcess(supervisor.Program([sys.executable, "-c", ""]))
        child.spawn()
        child.process.wait(SECONDS)
        child.send(supervisor.STOP)
        assert child.reap() == 0
        child.send(supervisor.STOP)
