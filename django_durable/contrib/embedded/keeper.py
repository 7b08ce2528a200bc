"""A script that runs the embedded server, and stops it when no process uses it any more.

    python keeper.py [OPTION]... -- ROOT COMMAND...

`server` describes the lock files in ROOT. The keeper holds them open and is the server's parent, so it stops
the right server even if ROOT has been deleted and created again.
"""

import argparse
import ctypes
import fcntl
import os
import shutil
import signal
import subprocess
import sys
import threading
import time
from contextlib import suppress
from pathlib import Path

LINGER = 3  # seconds before an unused server stops, so that consecutive commands start it only once
FAST_SHUTDOWN = signal.SIGINT
PR_SET_PDEATHSIG = 1  # from <linux/prctl.h>


def main() -> None:
    parser = argparse.ArgumentParser()
    parser.add_argument("root", type=Path)
    parser.add_argument("--user", type=int)
    parser.add_argument("--group", type=int)
    parser.add_argument("--delete", action="append", default=[], help="a folder to delete after the last use")
    parser.add_argument("command", nargs="+")
    options = parser.parse_args()

    users_lock = os.open(options.root / "users.lock", os.O_RDWR)
    server_lock = os.open(options.root / "server.lock", os.O_RDWR)
    fcntl.flock(server_lock, fcntl.LOCK_EX)
    os.set_inheritable(server_lock, True)
    # Detach from the caller, which waits for this exit and then knows that the lock is held.
    if os.fork():
        os._exit(0)

    server = subprocess.Popen(
        options.command,
        user=options.user,
        group=options.group,
        extra_groups=None if options.user is None else [],
        close_fds=False,
        preexec_fn=_stop_with_parent,
    )
    unused = threading.Event()

    def stop_when_unused() -> None:
        _wait_until_unused(users_lock)
        unused.set()
        server.send_signal(FAST_SHUTDOWN)

    signal.signal(signal.SIGTERM, lambda *_: server.send_signal(FAST_SHUTDOWN))
    threading.Thread(target=stop_when_unused, daemon=True).start()
    server.wait()
    if unused.is_set():
        for folder in options.delete:
            shutil.rmtree(folder, ignore_errors=True)


def _stop_with_parent() -> None:
    """Have the kernel stop the server if the keeper is killed, for example by `pkill -9 python`."""
    if sys.platform == "linux":
        ctypes.CDLL(None).prctl(PR_SET_PDEATHSIG, FAST_SHUTDOWN, 0, 0, 0)


def _wait_until_unused(users_lock: int) -> None:
    """Return with the exclusive lock held, so that a new user waits until the server has stopped."""
    while True:
        fcntl.flock(users_lock, fcntl.LOCK_EX)
        fcntl.flock(users_lock, fcntl.LOCK_UN)
        time.sleep(LINGER)
        with suppress(BlockingIOError):
            fcntl.flock(users_lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
            return


if __name__ == "__main__":
    main()
