"""The first stop signal starts a graceful shutdown, and the second forces it."""

from __future__ import annotations

import ctypes
import os
import signal
import threading
from collections.abc import Iterator

import pytest

from django_durable.worker.signals import StopRequests
from tests.lifecycle.workers import until

SECONDS = 30


CODES = [(signal.SIGTERM, 143), (signal.SIGINT, 130), (signal.SIGHUP, 129)]


class TestStopRequests:
    @pytest.fixture
    def requests(self) -> Iterator[StopRequests]:
        requests = StopRequests()
        requests.install()
        yield requests
        requests.restore()

    @pytest.mark.parametrize(("number", "code"), CODES)
    def test_the_first_signal_requests_a_stop_and_the_second_forces_it(self, requests, number, code):
        os.kill(os.getpid(), number)
        assert requests.wakeup.wait(SECONDS)
        assert (requests.wants_stop, requests.wants_force, requests.exit_code) == (True, False, 0)
        os.kill(os.getpid(), number)
        assert requests.wakeup.wait(SECONDS)
        assert (requests.wants_force, requests.exit_code) == (True, code)

    def test_a_signal_that_another_thread_receives_wakes_the_main_thread(self, requests):
        sender = threading.Timer(0.05, lambda: signal.pthread_kill(threading.get_ident(), signal.SIGTERM))
        sender.start()
        assert requests.wakeup.wait(SECONDS)
        sender.join()
        assert (requests.wants_stop, requests.wants_force) == (True, False)

    def test_a_second_sigterm_forces_shutdown_even_if_both_arrive_while_c_code_holds_the_gil(self, requests):
        # Each signal is delivered before raise() returns, and no Python code runs between the two calls.
        send = getattr(ctypes.PyDLL(None), "raise")
        assert list(map(send, [int(signal.SIGTERM)] * 2)) == [0, 0]
        until(lambda: requests.wants_force, SECONDS)
        assert requests.exit_code == 143

    def test_one_sigterm_after_calling_stop_does_not_force_shutdown(self, requests):
        requests.stop()
        os.kill(os.getpid(), signal.SIGTERM)
        assert requests.wakeup.wait(SECONDS)
        assert not requests.wants_force

    def test_sigquit_requests_a_stack_dump_but_no_stop(self, requests):
        os.kill(os.getpid(), signal.SIGQUIT)
        assert requests.wakeup.wait(SECONDS)
        assert (requests.wants_stacks, requests.wants_stop) == (True, False)

    def test_restore_reinstalls_the_previous_signal_handler(self):
        former = signal.getsignal(signal.SIGTERM)
        requests = StopRequests()
        requests.install()
        requests.install()
        requests.restore()
        assert signal.getsignal(signal.SIGTERM) == former

    def test_no_signal_handler_is_installed_outside_the_main_thread(self):
        requests = StopRequests()
        former = signal.getsignal(signal.SIGTERM)
        thread = threading.Thread(target=requests.install)
        thread.start()
        thread.join(SECONDS)
        assert signal.getsignal(signal.SIGTERM) == former

    def test_an_ignored_sighup_stays_ignored(self):
        former = signal.signal(signal.SIGHUP, signal.SIG_IGN)
        requests = StopRequests()
        requests.install()
        try:
            assert signal.getsignal(signal.SIGHUP) == signal.SIG_IGN
        finally:
            requests.restore()
            signal.signal(signal.SIGHUP, former)
