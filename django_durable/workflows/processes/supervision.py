"""The supervisor of a task process, which enforces its memory limit and cleans up after it.

The supervisor shares a socket with the worker, the lifeline. When the task process exits, or when the
worker's end of the lifeline closes, it kills the remaining processes and replies with an `Exit`.
"""

import mmap
import os
import pickle
import shutil
import signal
import socket
import sys
import threading
import time
import traceback
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import NamedTuple
lazy import ctypes

from django_durable.core.observed_calls import after_calls
from django_durable.core.os_signals import STOP_SIGNALS
from django_durable.core.own_threads import OwnThread
from django_durable.instrumentation import renew_sentry_transport
from django_durable.workflows.processes.channel import Inbox
from django_durable.workflows.processes.process import main
from django_durable.workflows.processes.process_tree import list_children, list_descendants, measure_memory

PR_SET_CHILD_SUBREAPER = 36  # from <linux/prctl.h>
FASTEST_GROWTH = 4 << 30  # bytes per second. The closer the memory is to its limit, the sooner it's measured.
MEASURING_SHARE = 0.05  # the most of a core that measuring may take
GRACE = 1.0  # seconds that the programs of an ended task process have to exit before they are killed
PATH_MAX = 4096


class Exit(NamedTuple):
    """How an isolated process ended."""

    code: int
    is_out_of_memory: bool = False
    # Whether a stop signal reached the supervisor, which means that it was sent to every process.
    was_signalled: bool = False


def fork_process(function: Callable[[], None], *, closing: socket.socket) -> int:
    """Call `function` in a new process that leads its own session, and return the process id.

    The new process first closes its copy of the socket `closing`.
    """
    pid = os.fork()
    if pid:
        return pid
    try:
        closing.close()
        os.setsid()
        renew_sentry_transport()
        function()
    except BaseException:
        traceback.print_exc()
        os._exit(1)
    os._exit(0)


def supervise(lifeline: socket.socket, channel: socket.socket, logs: socket.socket) -> None:
    """Fork a task process, wait for it to exit, kill its descendants, and report how it ended."""
    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
    _adopt_orphans()
    folder = mmap.mmap(-1, PATH_MAX)  # This memory is shared with the task process.
    child = fork_process(partial(_serve, channel, logs, folder), closing=lifeline)
    channel.close()
    logs.close()
    out_of_memory = threading.Event()
    OwnThread(target=_guard, args=(lifeline, child, out_of_memory), daemon=True).start()
    pid, status = os.wait()
    while pid != child:
        pid, status = os.wait()
    _terminate_group(child)
    _kill_descendants(child, spare_daemons=status == 0)
    if path := folder.read().rstrip(b"\0"):
        shutil.rmtree(path, ignore_errors=True)
    was_signalled = not signal.sigpending().isdisjoint(STOP_SIGNALS)  # The fork server has blocked them.
    ended = Exit(os.waitstatus_to_exitcode(status), out_of_memory.is_set(), was_signalled)
    with suppress(ConnectionError):  # The worker is gone.
        lifeline.sendall(pickle.dumps(ended))


def _serve(channel: socket.socket, logs: socket.socket, folder: mmap.mmap) -> None:
    """Run the task process, and note the folder that `multiprocessing` removes only at a normal exit."""
    pid = os.getpid()

    def note_folder(_: object, path: str | bytes) -> None:
        if os.getpid() == pid and os.path.basename(encoded := os.fsencode(path)).startswith(b"pymp-"):
            folder[:] = encoded.ljust(PATH_MAX, b"\0")

    after_calls("tempfile:mkdtemp", note_folder)
    main(channel, logs)


def _adopt_orphans() -> None:
    """On Linux, become the parent of every descendant whose own parent exits."""
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)


def _guard(lifeline: socket.socket, child: int, out_of_memory: threading.Event) -> None:
    """Kill the task process if it exceeds its memory limit, or if the worker closes the socket `lifeline`."""
    inbox = Inbox(lifeline)
    limit = 0
    pause = 0.0
    with suppress(EOFError):
        while not out_of_memory.is_set():
            message = inbox.receive(pause if limit else None)
            if message is not None:
                limit = int(message.payload) << 20
                pause = 0.0
                continue
            began = time.thread_time()
            # A process that hasn't run has no memory of its own. After vfork(), it even shows its parent's.
            pids = {child, *(each.pid for each in list_descendants(os.getpid()) if each.has_run)}
            left = limit - measure_memory(list(pids), limit)
            if left < 0:
                out_of_memory.set()
            time_to_limit = min(left / FASTEST_GROWTH, 60)
            measuring_time = time.thread_time() - began
            pause = max(time_to_limit, measuring_time / MEASURING_SHARE)
    with suppress(ProcessLookupError):
        os.kill(child, signal.SIGKILL)


def _terminate_group(child: int) -> None:
    """Ask the processes in the group of `child` to exit, and wait briefly until they have.

    The resource tracker of `multiprocessing` outlives the others, and then removes their semaphores.
    """
    deadline = time.monotonic() + GRACE
    with suppress(ProcessLookupError, PermissionError):
        os.killpg(child, signal.SIGTERM)
        while time.monotonic() < deadline:
            time.sleep(0.002)
            with suppress(ChildProcessError):
                while os.waitpid(-child, os.WNOHANG)[0]:
                    pass
            os.killpg(child, 0)  # This raises once the group is empty.


def _kill_descendants(child: int, *, spare_daemons: bool) -> None:
    """Kill and reap the descendants of `child`.

    With `spare_daemons`, keep those that have left its session.
    """
    with suppress(ProcessLookupError, PermissionError):
        os.killpg(child, signal.SIGKILL)
    has_killed = True
    while has_killed:  # Killing a child makes its children ours.
        has_killed = False
        for process in list(list_children(os.getpid())):
            if process.session == child or not spare_daemons:
                with suppress(PermissionError):  # It runs as another user.
                    os.kill(process.pid, signal.SIGKILL)
                    os.waitpid(process.pid, 0)
                    has_killed = True
