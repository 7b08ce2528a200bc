"""A console log handler that can write many lines at once.

Each write releases the GIL, and a busy worker's thread then has to wait for it again.
"""

from __future__ import annotations

import logging
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from typing import TextIO

# Linux keeps a write of this many bytes to a pipe in one piece, so the lines of processes aren't mixed up.
ATOMIC_WRITE = 4096


class _ThreadState(threading.local):
    held: dict[Console, Lines] | None = None


_here = _ThreadState()


class Lines:
    """Formatted records that are to be written together."""

    def __init__(self, first: logging.LogRecord) -> None:
        self.first = first
        self.texts: list[str] = []
        self.size = 0  # in bytes


class Console(logging.StreamHandler[TextIO]):
    """A `StreamHandler` that holds back a thread's routine lines during `writing_lines_together()`."""

    def emit(self, record: logging.LogRecord) -> None:
        if (held := _here.held) is None:
            return super().emit(record)
        try:
            text = self.format(record) + self.terminator
        except Exception:
            return self.handleError(record)
        size = len(text.encode(errors="backslashreplace"))
        if self in held and held[self].size + size > ATOMIC_WRITE:
            self.write(held.pop(self))
        lines = held.get(self) or held.setdefault(self, Lines(record))
        lines.texts.append(text)
        lines.size += size
        if record.levelno >= logging.WARNING:  # The next handler may hang, as when it sends a mail.
            self.write(held.pop(self))

    def write(self, lines: Lines) -> None:
        self.acquire()
        try:
            self.stream.write("".join(lines.texts))
            self.flush()
        except Exception:
            self.handleError(lines.first)
        finally:
            self.release()


@contextmanager
def writing_lines_together() -> Iterator[None]:
    """Write this thread's console lines by the end of the block. Other handlers get each record at once."""
    outer = _here.held
    held = _here.held = {} if outer is None else outer
    try:
        yield
    finally:
        _here.held = outer
        while held:
            console, lines = held.popitem()
            console.write(lines)
