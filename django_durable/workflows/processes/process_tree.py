"""Finds the descendants of a process and measures their memory, by reading Linux's /proc."""

import os
import sys
from collections.abc import Iterator
from typing import NamedTuple
lazy import resource

# Memory that is in use and that the kernel can't drop. Neither reserved addresses nor mapped files count.
RESIDENT = (b"RssAnon:", b"RssShmem:")
PROPORTIONAL = (b"Pss_Anon:", b"Pss_Shmem:")  # the same, with each shared page divided among its processes


class ProcessInfo(NamedTuple):
    pid: int
    session: int
    has_run: bool  # whether it has used a clock tick of CPU time


def list_children(parent: int) -> Iterator[ProcessInfo]:
    for thread in _list_threads(parent):
        for pid in map(int, _read(f"/proc/{parent}/task/{thread}/children").split()):
            if fields := _read(f"/proc/{pid}/stat").rpartition(b")")[2].split():
                session, user_time, system_time = (int(fields[index]) for index in (3, 11, 12))
                yield ProcessInfo(pid, session, user_time + system_time > 0)


def list_descendants(parent: int) -> list[ProcessInfo]:
    found = list(list_children(parent))
    for process in found:
        found.extend(list_children(process.pid))
    return found


def measure_memory(pids: list[int], limit: int) -> int:
    """Return the total memory of these processes in bytes.

    An exact measurement is slow, so return a quick upper bound if that is within `limit` bytes.
    """
    sizes = [_sum_fields(f"/proc/{pid}/status", RESIDENT) for pid in pids]
    if sum(sizes) <= limit:
        return sum(sizes)
    # Forked processes share pages, which must count once. Dividing them up is slow, and is done twice because
    # the shares grow if a process exits in the meantime.
    totals = [sum(_sum_fields(f"/proc/{pid}/smaps_rollup", PROPORTIONAL) for pid in pids) for _ in range(2)]
    return max(min(totals), *sizes)


def measure_resident_memory(pid: int) -> int:
    """Return the resident bytes of a process.

    Outside Linux, return the peak size for the current process, and 0 for any other.
    """
    size = _sum_fields(f"/proc/{pid}/status", (b"VmRSS:",))
    if size or pid != os.getpid():
        return size
    peak = resource.getrusage(resource.RUSAGE_SELF).ru_maxrss
    return peak if sys.platform == "darwin" else peak << 10


def _list_threads(pid: int) -> list[str]:
    try:
        return os.listdir(f"/proc/{pid}/task")
    except OSError:
        return []


def _sum_fields(file: str, names: tuple[bytes, ...]) -> int:
    return sum(int(line.split()[1]) << 10 for line in _read(file).splitlines() if line.startswith(names))


def _read(path: str) -> bytes:
    try:
        with open(path, "rb", buffering=0) as file:  # In a new fork, pathlib costs most of a millisecond.
            return file.read()
    except OSError:  # The process has just exited, or belongs to another user.
        return b""
