"""Forks worker processes, and starts the fork server, which creates the processes for isolated tasks.

Forking lets all of these processes share the memory of the loaded Django project.
"""

import logging
import os
import signal
import sys
import traceback
import warnings
from collections.abc import Callable
from typing import NoReturn

from django_durable.core.os_signals import fork_signals
from django_durable.database.connections import close_before_fork
from django_durable.declarations.registry import isolated_steps
from django_durable.instrumentation import flush_telemetry, renew_sentry_transport
from django_durable.worker.options import WorkerOptions, pin_to_core
from django_durable.worker.signals import StopRequests
from django_durable.workflows.processes import fork_server
from django_durable.workflows.processes.process_pool import pool

NOT_LOADED = "A new interpreter could not load the project, so isolated code runs in forks of this worker."

logger = logging.getLogger("django_durable.worker")


def expects_isolated_code(options: WorkerOptions) -> bool:
    return options.prefork is not None or bool(isolated_steps)


def start_fork_server(options: WorkerOptions, requests: StopRequests) -> None:
    """Start the fork server, a helper process that forks a child for each task that needs its own process.

    Call this before the worker starts its threads.
    """
    server = pool.fork_server
    if server.is_started or not fork_server.is_supported():
        return
    if options.core is not None:
        pin_to_core(options.core)
    close_before_fork()  # The threads of a connection pool end with it.
    # In a new interpreter, the project's threads keep running, so later processes see what they have
    # refreshed. On macOS, the worker's first connection has started libraries that crash after a fork.
    if sys.platform == "darwin" or fork_server.list_lost_threads():
        if not expects_isolated_code(options):
            return
        server.start_as_interpreter(lambda: requests.wants_stop)
        if server.is_started:
            return
        logger.warning(NOT_LOADED, extra={"event": "fork_server_not_loaded"})  # A port may be in use.
    # Forking is cheap, so do it even if no task is declared as isolated. A run may still be enqueued with a
    # time limit that requires a separate process.
    fork_server.prepare_for_forks([])
    with fork_server.blocking_signals():
        requests.restore()  # This stops the thread that counts signals.
        server.start_as_fork()
        requests.install()


class ForkedProcess:
    """Calls a function in a forked process, and controls that process as `subprocess.Popen` would."""

    def __init__(self, function: Callable[[], object], stdin: int) -> None:
        self.returncode: int | None = None
        _flush_streams()
        with fork_signals.enabled():  # The child starts with the default signal handlers.
            with warnings.catch_warnings():
                # The thread that counts signals is harmless here, and other threads get their own warning.
                warnings.filterwarnings("ignore", "This process .* is multi-threaded", DeprecationWarning)
                self.pid = os.fork()
            if not self.pid:
                _run_child(function, stdin)

    def poll(self) -> int | None:
        return self._reap(os.WNOHANG)

    def wait(self) -> int:
        returncode = self._reap(0)
        return returncode or 0

    def kill(self) -> None:
        os.kill(self.pid, signal.SIGKILL)

    def _reap(self, options: int) -> int | None:
        if self.returncode is None:
            pid, status = os.waitpid(self.pid, options)
            self.returncode = os.waitstatus_to_exitcode(status) if pid else None
        return self.returncode


def _run_child(function: Callable[[], object], stdin: int) -> NoReturn:
    """In a forked process, call `function` and exit, so that no exception reaches the parent's code."""
    code = 1
    try:
        os.dup2(stdin, 0)
        os.close(stdin)
        renew_sentry_transport()
        function()
        code = 0
    except SystemExit as ended:
        code = ended.code if isinstance(ended.code, int) else int(ended.code is not None)
    except BaseException:
        traceback.print_exc()
    finally:
        exit_now(code)


def exit_now(code: int) -> NoReturn:
    """Flush telemetry, logs and output, and exit without waiting for threads or running `atexit` hooks."""
    try:
        flush_telemetry()
        logging.shutdown()
        _flush_streams()
    finally:
        os._exit(code)


def _flush_streams() -> None:
    sys.stdout.flush()
    sys.stderr.flush()
