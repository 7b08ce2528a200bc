"""The first stop signal starts a graceful shutdown, and a later one forces it."""

import ctypes
import operator
import os
import signal
import sys
import threading
import time
from collections.abc import Iterator

import pytest

from django_durable.worker.signals import StopRequests
from tests.support.waiting import until

SECONDS = 30
LATER = 0.15  # seconds after which a signal is a new request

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
        time.sleep(LATER)
        os.kill(os.getpid(), number)
        until(lambda: requests.wants_force, SECONDS)
        assert requests.exit_code == code

    @pytest.mark.parametrize("second", [signal.SIGTERM, signal.SIGHUP])
    def test_signals_that_arrive_together_count_as_one(self, requests, second):
        signal.raise_signal(signal.SIGTERM)
        signal.raise_signal(second)
        requests.restore()  # This waits until both have been counted.
        assert (requests.wants_stop, requests.wants_force, requests.exit_code) == (True, False, 0)

    def test_a_steady_stream_of_signals_forces_the_stop(self, requests):
        until(lambda: requests.wants_force or signal.raise_signal(signal.SIGINT), SECONDS)
        assert requests.exit_code == 130

    def test_a_signal_that_another_thread_receives_wakes_the_main_thread(self, requests):
        sender = threading.Timer(0.05, lambda: signal.pthread_kill(threading.get_ident(), signal.SIGTERM))
        sender.start()
        assert requests.wakeup.wait(SECONDS)
        sender.join()
        assert (requests.wants_stop, requests.wants_force) == (True, False)

    @pytest.mark.skipif(sys.platform != "linux", reason="Only Linux notes when a signal arrived.")
    @pytest.mark.parametrize(("gap", "code"), [(0, 0), (LATER, 143)])
    def test_signals_are_timed_by_their_arrival_while_c_code_holds_the_gil(self, requests, gap, code):
        libc = ctypes.PyDLL(None)
        send = getattr(libc, "raise")
        # Each signal is delivered before raise() returns, and no Python code runs between these calls.
        calls = [send, libc.usleep, send, libc.usleep]
        arguments = [int(signal.SIGTERM), int(gap * 1e6), int(signal.SIGTERM), int(LATER * 1e6)]
        assert list(map(operator.call, calls, arguments, strict=True)) == [0] * 4
        requests.restore()
        assert (requests.wants_stop, requests.exit_code) == (True, code)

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
