"""A process that loads Django once and forks the task processes of a worker.

Forking the worker itself would copy its threads' locks and its connections. The fork server of
`multiprocessing` belongs to the project, and cannot be used from the daemon processes of some web servers.

    worker -> fork server -> supervisor -> task process -> programs that it starts

A platform may send TERM to all of these processes at once. They survive it, so that a call can finish while
the worker drains, and they end when the worker does.
"""

from __future__ import annotations

import atexit
import gc
import logging
import os
import pickle
import signal
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import partial
from importlib import import_module
from typing import Any, NoReturn

import django
from django.conf import settings
from django.core.cache import caches
from django.utils import translation

from django_durable import compat, discovery
from django_durable.core.os_signals import STOP_SIGNALS
from django_durable.database.connections import close_before_fork
from django_durable.workflows.processes.supervision import fork, supervise

PROGRAM = (
    "import pickle, sys; parent = pickle.load(sys.stdin.buffer); sys.path[:] = parent['sys_path']; "
    f"from {__name__} import serve; serve(parent)"
)
SERVES = "DURABLE_FORK_SERVER"  # This environment variable makes `run_queues` the fork server of its parent.
UNGUARDED = (
    "The main module called isolated code while the fork server was importing it. "
    'Move its code under `if __name__ == "__main__":`.'
)
PRELOADED = ("django_durable.runs.", "django_durable.tasks.", "django_durable.workflows.")
FORK_SAFE_THREADS = ("sentry", "otel", "durable-signals")  # These are started again after a fork.
LOST_THREADS = (
    "The project starts these threads while it loads: %s. The processes that are forked afterwards "
    "don't have them, so work that they hand to these threads is lost. Start the threads in a receiver of "
    "django_durable.signals.process_started instead."
)

logger = logging.getLogger("django_durable.worker")

_is_loading = threading.Event()
_is_run_queues = threading.Event()  # whether running the command line again would reach `take_over()`


def is_supported() -> bool:
    return all(hasattr(os, name) for name in ("fork", "setsid", "killpg"))


class ForkServer:
    """The worker's handle on its fork server, which starts on demand and exits when `_requests` closes."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._requests: socket.socket | None = None

    def fork(self, sockets: Sequence[socket.socket]) -> None:
        """Request a process with this lifeline, channel and log socket, without waiting for it."""
        descriptors = [each.fileno() for each in sockets]
        with self._lock:
            if self._requests is not None:
                with suppress(ConnectionError):  # The server has died.
                    socket.send_fds(self._requests, [b"."], descriptors)
                    return
                self._requests.close()
                self._requests = None
            self._requests = self._start()
            with suppress(ConnectionError):  # The caller sees that the sockets close without a reply.
                socket.send_fds(self._requests, [b"."], descriptors)

    def start_as_fork(self) -> None:
        """Start the server as a fork of this process, which must be prepared for that and have no threads."""
        ours, theirs = socket.socketpair()

        def serve_requests() -> None:
            with open(os.devnull) as nothing:  # The worker's standard input has its parent's requests.
                os.dup2(nothing.fileno(), 0)
            _fork_on_request(theirs.detach())

        with theirs, _blocking_stop_signals():
            fork(serve_requests, closing=ours)
        self._requests = ours

    def _start(self) -> socket.socket:
        if _is_loading.is_set():
            raise RuntimeError(UNGUARDED)
        ours, theirs = socket.socketpair()
        parent = _describe_this_process() | {"requests": theirs.fileno()}
        main = _find_main_module() if _is_run_queues.is_set() else None
        arguments = ["-c", PROGRAM] if main is None else [*main, *sys.argv[1:]]
        with theirs, _blocking_stop_signals():
            process = subprocess.Popen(
                [sys.executable, *compat.get_interpreter_flags(), *arguments],
                stdin=subprocess.PIPE,
                env=None if main is None else os.environ | {SERVES: "1"},
                pass_fds=[theirs.fileno()],
                start_new_session=True,  # Ctrl-C drains the worker, and must not reach isolated code.
            )
        atexit.register(_stop, process, ours)
        assert process.stdin is not None
        with process.stdin as stdin:
            pickle.dump(parent, stdin)
        return ours


@contextmanager
def _blocking_stop_signals() -> Iterator[None]:
    """Block the stop signals for good in the processes that the block starts."""
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, STOP_SIGNALS)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _stop(process: subprocess.Popen[bytes], requests: socket.socket) -> None:
    """Let a fork server exit, and reap it. One that is still loading the project exits later by itself."""
    requests.close()
    with suppress(subprocess.TimeoutExpired):
        process.wait(1)


def _find_main_module() -> list[str] | None:
    """Return the arguments with which Python runs this process's main module, if it has one."""
    module = sys.modules["__main__"]
    if spec := getattr(module, "__spec__", None):
        return ["-m", spec.name]
    path = getattr(module, "__file__", "")
    return [os.path.abspath(path)] if os.path.isfile(path) else None


def _describe_this_process() -> dict[str, Any]:
    """Return what the fork server has to load. The main module may configure settings or declare steps."""
    description: dict[str, Any] = {"sys_path": sys.path, "sys_argv": sys.argv}
    description["modules"] = [name for name in sys.modules.copy() if name.startswith(PRELOADED)]
    description["has_configurations"] = getattr(
        sys.modules.get("configurations.importer"), "installed", False
    )
    match _find_main_module():
        case ["-m", name]:
            description["init_main_from_name"] = name
        case [path]:
            description["init_main_from_path"] = path
    return description


def take_over(argv: list[str]) -> None:
    """Become the fork server if a worker has started this process for that. Otherwise return.

    `run_queues` calls this with its arguments. If they are the process's command line, the fork server starts
    with the same one, and so gets whatever `manage.py` sets up under its `__main__` guard.
    """
    if os.environ.pop(SERVES, None):
        parent = pickle.load(sys.stdin.buffer)
        sys.path[:] = parent["sys_path"]
        prepare_for_forks(parent["modules"])
        _fork_on_request(parent["requests"])
    # A launcher or a profiler may have made up the arguments, and its main module must not run again.
    is_main = os.path.abspath(argv[0]) == os.path.abspath(getattr(sys.modules["__main__"], "__file__", ""))
    if is_main and argv == sys.argv and sys.orig_argv[1 - len(argv) :] == argv[1:]:
        _is_run_queues.set()


def serve(parent: dict[str, Any]) -> NoReturn:
    """Be the fork server of a web server, a test or a script, whose main module must not run again."""
    _is_loading.set()
    if parent["has_configurations"]:  # django-configurations can't load the settings without its importer.
        import_module("configurations.importer").install()
    compat.imitate_parent(parent)
    django.setup()
    _is_loading.clear()
    prepare_for_forks(parent["modules"])
    _fork_on_request(parent["requests"])


def _fork_on_request(descriptor: int) -> NoReturn:
    """Fork a supervisor for each request until the worker is gone."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # The kernel reaps the supervisors.
    with _open_socket(descriptor) as requests:
        while True:
            descriptors = socket.recv_fds(requests, 1, 3)[1]
            if not descriptors:
                os._exit(0)  # A thread that an app has started must not keep this process alive.
            sockets = [_open_socket(each) for each in descriptors]
            fork(partial(supervise, *sockets), closing=requests)
            for each in sockets:
                each.close()


def _open_socket(descriptor: int) -> socket.socket:
    opened = socket.socket(fileno=descriptor)
    opened.setblocking(True)  # The project may have set a default timeout.
    opened.set_inheritable(False)
    return opened


def prepare_for_forks(modules: list[str]) -> None:
    """Load the project and these modules, and close what forked processes must not share."""
    _warm_up(modules)
    # An app may have connected in ready(), and all processes would share that socket.
    caches.close_all()
    close_before_fork()
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(line_buffering=True)  # A process may be killed at any moment.
    others = [each.name for each in threading.enumerate() if each is not threading.current_thread()]
    if lost := [name for name in others if not name.lower().startswith(FORK_SAFE_THREADS)]:
        logger.warning(LOST_THREADS, ", ".join(lost), extra={"event": "threads_not_forked"})


def _warm_up(modules: list[str]) -> None:
    """Load once what every process would otherwise load before it can call the code."""
    discovery.import_all()
    for name in modules:
        import_module(name)
    with translation.override(settings.LANGUAGE_CODE):  # This reads the catalogs of all apps.
        pass
    gc.freeze()  # A collection in a forked process would copy the pages of all the objects that it visits.
