"""A process that loads Django once and forks a process for each call of an isolated step or task.

Forking the worker itself would copy its threads' locks and its connections. The fork server of
`multiprocessing` belongs to the project, and cannot be used from the daemon processes of some web servers.

    worker -> fork server -> supervisor (one for each call) -> isolated process -> programs that it starts

The supervisor shares a socket with the worker, the lifeline. When the isolated process exits, or when the
worker's end of the lifeline closes, the supervisor kills the remaining processes and replies with the exit
code.
"""

from __future__ import annotations

import atexit
import gc
import os
import pickle
import signal
import socket
import subprocess
import sys
import threading
import traceback
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from importlib import import_module
from pathlib import Path
from typing import Any

import django
from django.conf import settings
from django.core.cache import caches
from django.db import connections
from django.utils import translation

from django_durable import compat
from django_durable.workflows.steps.process import main

PROGRAM = (
    "import pickle, sys; parent = pickle.load(sys.stdin.buffer); sys.path[:] = parent['sys_path']; "
    f"from {__name__} import serve; serve(int(sys.argv[1]), parent)"
)
UNGUARDED = (
    "The main module called isolated code while the fork server was importing it. "
    'Move its code under `if __name__ == "__main__":`.'
)
PRELOADED = ("django_durable.runs.", "django_durable.tasks.", "django_durable.workflows.")
PR_SET_CHILD_SUBREAPER = 36  # from <linux/prctl.h>

_is_loading = threading.Event()


def is_supported() -> bool:
    return all(hasattr(os, name) for name in ("fork", "setsid", "killpg"))


class ForkServer:
    """The worker's handle on its fork server, which starts on demand and exits when `_requests` closes."""

    def __init__(self) -> None:
        self._lock = threading.Lock()
        self._process: subprocess.Popen[bytes] | None = None
        self._requests: socket.socket

    def fork(self, lifeline: socket.socket, channel: socket.socket, logs: socket.socket) -> None:
        """Request a process that uses these sockets, without waiting for it."""
        with self._lock:
            if self._process is None or self._process.poll() is not None:
                self._start()
            socket.send_fds(self._requests, [b"."], [lifeline.fileno(), channel.fileno(), logs.fileno()])

    def _start(self) -> None:
        if _is_loading.is_set():
            raise RuntimeError(UNGUARDED)
        if self._process is not None:
            self._requests.close()
        self._requests, theirs = socket.socketpair()
        atexit.register(self._requests.close)
        flags = compat.get_interpreter_flags()
        with theirs:
            self._process = subprocess.Popen(
                [sys.executable, *flags, "-c", PROGRAM, str(theirs.fileno())],
                stdin=subprocess.PIPE,
                pass_fds=[theirs.fileno()],
                start_new_session=True,  # Ctrl-C drains the worker, and must not reach isolated code.
            )
        assert self._process.stdin is not None
        with self._process.stdin as stdin:
            pickle.dump(_describe_this_process(), stdin)


def _describe_this_process() -> dict[str, Any]:
    """Return what the fork server has to load. The main module may configure settings or declare steps."""
    description: dict[str, Any] = {"sys_path": sys.path, "sys_argv": sys.argv}
    description["modules"] = [name for name in sys.modules.copy() if name.startswith(PRELOADED)]
    module = sys.modules["__main__"]
    if spec := getattr(module, "__spec__", None):
        description["init_main_from_name"] = spec.name
    elif os.path.isfile(path := getattr(module, "__file__", "")):
        description["init_main_from_path"] = os.path.abspath(path)
    return description


def serve(descriptor: int, parent: dict[str, Any]) -> None:
    """Load the project, then fork a supervisor for each request until the worker is gone."""
    _load_project(parent)
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)  # The kernel reaps the supervisors.
    with _open_socket(descriptor) as requests:
        while descriptors := socket.recv_fds(requests, 1, 3)[1]:
            sockets = [_open_socket(each) for each in descriptors]
            _fork(partial(_supervise, *sockets), closing=requests)
            for each in sockets:
                each.close()
    os._exit(0)  # A thread that an app has started must not keep this process alive.


def _open_socket(descriptor: int) -> socket.socket:
    opened = socket.socket(fileno=descriptor)
    opened.setblocking(True)  # The project may have set a default timeout.
    opened.set_inheritable(False)
    return opened


def _load_project(parent: dict[str, Any]) -> None:
    _is_loading.set()
    compat.imitate_parent(parent)
    django.setup()
    _is_loading.clear()
    _warm_up(parent["modules"])
    # An app may have connected in ready(), and all processes would share that socket.
    caches.close_all()
    for connection in connections.all(initialized_only=True):
        connection.close()
        if hasattr(connection, "close_pool"):
            connection.close_pool()
    for stream in (sys.stdout, sys.stderr):
        if hasattr(stream, "reconfigure"):
            stream.reconfigure(line_buffering=True)  # A process may be killed at any moment.


def _warm_up(modules: list[str]) -> None:
    """Load once what every process would otherwise load before it can call the code."""
    for name in modules:
        import_module(name)
    with translation.override(settings.LANGUAGE_CODE):  # This reads the catalogs of all apps.
        pass
    gc.freeze()  # A collection in a forked process would copy the pages of all the objects that it visits.


def _fork(function: Callable[[], None], *, closing: socket.socket) -> int:
    """Call `function` in a new process that leads its own session, and return the process id."""
    if pid := os.fork():
        return pid
    try:
        closing.close()
        os.setsid()
        function()
    except BaseException:
        traceback.print_exc()
        os._exit(1)
    os._exit(0)


def _supervise(lifeline: socket.socket, channel: socket.socket, logs: socket.socket) -> None:
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    _adopt_orphans()
    child = _fork(partial(main, channel, logs), closing=lifeline)
    channel.close()
    logs.close()
    threading.Thread(target=_kill_when_closed, args=(lifeline, child), daemon=True).start()
    pid, status = os.wait()
    while pid != child:
        pid, status = os.wait()
    _kill_descendants(child, spare_daemons=status == 0)
    with suppress(ConnectionError):  # The worker is gone.
        lifeline.sendall(b"%d" % os.waitstatus_to_exitcode(status))


def _adopt_orphans() -> None:
    """On Linux, become the parent of every descendant whose own parent exits."""
    if sys.platform == "linux":
        import ctypes

        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def _kill_when_closed(lifeline: socket.socket, child: int) -> None:
    with suppress(ConnectionError):
        lifeline.recv(1)  # The worker never writes.
    with suppress(ProcessLookupError):
        os.kill(child, signal.SIGKILL)


def _kill_descendants(child: int, *, spare_daemons: bool) -> None:
    """Kill and reap the descendants of `child`. A daemon is a process that has left its session."""
    with suppress(ProcessLookupError, PermissionError):
        os.killpg(child, signal.SIGKILL)
    has_killed = True
    while has_killed:  # Killing a child makes its children ours.
        has_killed = False
        for pid, session in _find_children():
            if session == child or not spare_daemons:
                with suppress(PermissionError):  # It runs as another user.
                    os.kill(pid, signal.SIGKILL)
                    os.waitpid(pid, 0)
                    has_killed = True


def _find_children() -> list[tuple[int, int]]:
    """Return the process id and the session of each child of this process."""
    try:
        os.waitpid(-1, os.WNOHANG)
    except ChildProcessError:
        return []  # The usual case needs no scan.
    children = []
    for file in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):  # The process has just exited.
            _state, parent, _group, session, *_ = file.read_bytes().rpartition(b")")[2].split()
            if int(parent) == os.getpid():
                children.append((int(file.parent.name), int(session)))
    return children
