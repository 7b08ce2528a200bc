"""The fork server, a process that keeps the project loaded and forks a worker's task processes.

    worker -> fork server -> supervisor -> task process -> programs that it starts

Forking a running worker would copy its locks and connections, so the server is forked at startup or, failing
that, started as a new interpreter. The fork server of `multiprocessing` isn't used, because the project may
need it, and it doesn't work in the daemon processes of some web servers.

These processes survive SIGTERM, so that calls can finish during a shutdown. They exit with the worker.

Whether a forked process needs one of the project's threads is a guess from their names and stacks. If a
thread is missed, work that is handed to it is lost without a warning. A false match costs a warning and a new
interpreter.
"""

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
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from functools import cache, partial
from importlib import import_module
from types import FrameType
from typing import Any, NoReturn

import django
from django.conf import settings
from django.core.cache import caches
from django.utils import translation

from django_durable.core import compat, observed_calls
from django_durable.core.command_line import find_main_module
from django_durable.core.os_signals import SIGNALS
from django_durable.core.stacks import log_stacks
from django_durable.database.connections import close_before_fork
from django_durable.declarations import discovery
from django_durable.workflows.processes.supervision import fork_process, supervise
from django_durable.workflows.state.stop import CHECK_INTERVAL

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
SERVER_LOOP = "BaseServer.serve_forever"  # No fork needs its thread, because the parent answers on the port.
LOG_LOOP = "QueueListener._monitor"  # Task processes don't need its thread, because the worker logs for them.
LOAD_TIMEOUT = 60.0  # seconds after which a worker starts although its fork server is still loading
UNSAFE_ON_MACOS = (
    "Isolated code runs in forked processes, which can crash in the system libraries of macOS. Start the "
    "worker with OBJC_DISABLE_INITIALIZE_FORK_SAFETY=YES, PGGSSENCMODE=disable and no_proxy='*' in its "
    "environment, or develop without isolation, as with CELERY_WORKER_POOL = 'threads'."
)
LOST_THREADS = (
    "The project starts these threads while it loads: %s. The processes that are forked afterwards "
    "don't have them, so work that they hand to these threads is lost. Start the threads in a receiver of "
    "django_durable.signals.process_started instead."
)

logger = logging.getLogger("django_durable.worker")

_is_loading = threading.Event()


def is_supported() -> bool:
    return all(hasattr(os, name) for name in ("fork", "setsid", "killpg"))


def list_lost_threads(*, for_workers: bool = False) -> list[str]:
    """Return the names of the threads that a forked task process or worker would lack, but might need."""
    stacks = compat.get_thread_stacks()
    names = []
    for thread in threading.enumerate():
        if thread is threading.current_thread() or thread.name.lower().startswith(FORK_SAFE_THREADS):
            continue
        stack = stacks.get(thread.ident or 0, [])
        functions = {frame.f_code.co_qualname for frame in stack}
        if LOG_LOOP in functions:
            if for_workers:
                names.append("the QueueListener that writes the log")
        elif SERVER_LOOP not in functions and not _belongs_to_sentry(stack):
            names.append(thread.name)
    return names


def _belongs_to_sentry(stack: list[FrameType]) -> bool:
    """Return whether this is the stack of one of Sentry's own threads, some of which have no name."""
    modules = [name for name in map(compat.get_module_name, stack) if not name.endswith("threading")]
    return bool(modules) and modules[-1].startswith("sentry_sdk.")


@cache
def warn_on_macos() -> None:
    if sys.platform == "darwin" and "OBJC_DISABLE_INITIALIZE_FORK_SAFETY" not in os.environ:
        logger.warning(UNSAFE_ON_MACOS, extra={"event": "unsafe_forks"})


class ForkServer:
    """The worker's handle on its fork server. The server exits when the request socket is closed.

    If no server has been started, or if it has died, a new interpreter starts on demand.
    """

    def __init__(self) -> None:
        self.command_line: list[str] | None = None  # one that reaches `take_over()`
        self._lock = threading.Lock()
        self._requests: socket.socket | None = None

    @property
    def is_started(self) -> bool:
        return self._requests is not None

    def fork(self, sockets: Sequence[socket.socket]) -> None:
        """Ask the server to fork a task process, and return without waiting.

        `sockets` are the three sockets to pass on: one for the process's supervisor, one for its calls and
        results, and one for its log records.
        """
        descriptors = [each.fileno() for each in sockets]
        with self._lock:
            if self._requests is not None:
                with suppress(ConnectionError):  # The server has died.
                    socket.send_fds(self._requests, [b"."], descriptors)
                    return
                self._requests.close()
                self._requests = None
            warn_on_macos()
            self._requests = self._start()
            with suppress(ConnectionError):  # The caller sees that the sockets close without a reply.
                socket.send_fds(self._requests, [b"."], descriptors)

    def start_as_fork(self) -> None:
        """Start the server by forking this process.

        Call `prepare_for_forks()` first, before starting any threads.
        """
        ours, theirs = socket.socketpair()

        def serve_requests() -> None:
            with open(os.devnull) as nothing:  # Standard input belongs to the worker.
                os.dup2(nothing.fileno(), 0)
            _fork_on_request(theirs.detach())

        with theirs, blocking_signals():
            pid = fork_process(serve_requests, closing=ours)
        atexit.register(_stop, ours, lambda: os.waitpid(pid, os.WNOHANG)[0] == pid)
        self._requests = ours

    def start_as_interpreter(self, is_cancelled: Callable[[], bool]) -> None:
        """Start the server in a new Python interpreter, and wait for it to load the project.

        If the interpreter exits instead, `is_started` stays False.
        """
        requests = self._start()
        requests.settimeout(CHECK_INTERVAL)
        deadline = time.monotonic() + LOAD_TIMEOUT
        reply = None
        while reply is None and time.monotonic() < deadline and not is_cancelled():
            with suppress(TimeoutError):
                reply = requests.recv(1)
        requests.setblocking(True)
        if reply != b"":
            self._requests = requests

    def _start(self) -> socket.socket:
        if _is_loading.is_set():
            raise RuntimeError(UNGUARDED)
        ours, theirs = socket.socketpair()
        parent = _describe_this_process() | {"requests": theirs.fileno()}
        program = [sys.executable, *compat.get_interpreter_flags(), "-c", PROGRAM]
        with theirs, blocking_signals():
            process = subprocess.Popen(
                self.command_line or program,
                stdin=subprocess.PIPE,
                env=None if self.command_line is None else os.environ | {SERVES: "1"},
                pass_fds=[theirs.fileno()],
                start_new_session=True,  # Ctrl-C drains the worker, and must not reach isolated code.
            )
        atexit.register(_stop, ours, lambda: process.poll() is not None)
        assert process.stdin is not None
        with suppress(BrokenPipeError), process.stdin as stdin:  # The caller will notice that it has died.
            pickle.dump(parent, stdin)
        return ours


@contextmanager
def blocking_signals() -> Iterator[None]:
    """Defer the stop signals and SIGQUIT until the `with` statement ends.

    Processes that are started inside it begin with those signals blocked.
    """
    mask = signal.pthread_sigmask(signal.SIG_BLOCK, SIGNALS)
    try:
        yield
    finally:
        signal.pthread_sigmask(signal.SIG_SETMASK, mask)


def _stop(requests: socket.socket, try_to_reap: Callable[[], bool]) -> None:
    """Tell a fork server to exit by closing its request socket, and wait up to a second for it.

    A server that is still loading the project exits later by itself.
    """
    requests.close()
    deadline = time.monotonic() + 1
    with suppress(ChildProcessError):  # The project's code has reaped it.
        while True:
            has_exited = try_to_reap()
            if has_exited or time.monotonic() >= deadline:
                return
            time.sleep(0.005)


def _describe_this_process() -> dict[str, Any]:
    """Describe this process's import path and modules, so that a fork server can load the same code."""
    description: dict[str, Any] = {"sys_path": sys.path, "sys_argv": sys.argv}
    description["modules"] = [name for name in sys.modules.copy() if name.startswith(PRELOADED)]
    description["task_modules"] = discovery.list_task_modules()
    importer = sys.modules.get("configurations.importer")
    description["has_configurations"] = getattr(importer, "installed", False)
    match find_main_module():
        case ["-m", name]:
            description["init_main_from_name"] = name
        case [path]:
            description["init_main_from_path"] = path
    return description


def take_over() -> None:
    """If a worker launched this process as its fork server, serve requests until exit. Otherwise do nothing.

    `run_queues` calls this, so the server gets whatever `manage.py` sets up under its `__main__` guard.
    """
    is_server = os.environ.pop(SERVES, None)
    if is_server:
        parent = pickle.load(sys.stdin.buffer)
        sys.path[:] = parent["sys_path"]
        _load_and_serve(parent)


def serve(parent: dict[str, Any]) -> NoReturn:
    """Load the project and run the fork server for a parent that isn't a worker, such as a test."""
    _is_loading.set()
    if parent["has_configurations"]:  # django-configurations can't load the settings without its importer.
        import_module("configurations.importer").install()
    compat.imitate_parent(parent)
    django.setup()
    _is_loading.clear()
    _load_and_serve(parent)


def _load_and_serve(parent: dict[str, Any]) -> NoReturn:
    discovery.postpone(parent["task_modules"])
    prepare_for_forks(parent["modules"])
    _fork_on_request(parent["requests"])


def _fork_on_request(descriptor: int) -> NoReturn:
    """Fork a supervisor for each request until the worker is gone."""
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # The kernel reaps the supervisors.
    signal.signal(signal.SIGQUIT, log_stacks)  # They inherit this handler.
    signal.pthread_sigmask(signal.SIG_UNBLOCK, [signal.SIGQUIT])
    with _open_socket(descriptor) as requests, suppress(ConnectionError):
        requests.send(b".")  # The project has loaded.
        while descriptors := socket.recv_fds(requests, 1, 3)[1]:
            sockets = [_open_socket(each) for each in descriptors]
            fork_process(partial(supervise, *sockets), closing=requests)
            for each in sockets:
                each.close()
    os._exit(0)  # A thread that an app has started must not keep this process alive.


def _open_socket(descriptor: int) -> socket.socket:
    opened = socket.socket(fileno=descriptor)
    opened.setblocking(True)  # The project may have set a default timeout.
    opened.set_inheritable(False)
    return opened


def prepare_for_forks(modules: list[str], *, for_workers: bool = False) -> None:
    """Load the project and these modules, and close what forked processes must not share."""
    _warm_up(modules)
    # An app may have connected in ready(), and all processes would share that socket.
    caches.close_all()
    close_before_fork()
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(line_buffering=True)  # A process may be killed at any moment.
    if lost := list_lost_threads(for_workers=for_workers):
        logger.warning(LOST_THREADS, ", ".join(lost), extra={"event": "threads_not_forked"})


def _warm_up(modules: list[str]) -> None:
    """Import modules and translations before forking, so that the task processes don't have to."""
    discovery.import_all()
    for name in modules:
        import_module(name)
    with translation.override(settings.LANGUAGE_CODE):  # This reads the catalogs of all apps.
        pass
    observed_calls.start()
    gc.freeze()  # A collection in a forked process would copy the pages of all the objects that it visits.
