"""Formats tables and progress bars for the terminal, and handles a closed pipe, as in `… | head`."""

import os
import sys
import time
import unicodedata
from collections.abc import Iterable, Iterator, Sequence
from contextlib import contextmanager
from typing import Any

from django_durable.runs.stats import Tally

GAP = "  "

WIDTH = 30
SHOWN_AFTER = 1.0  # seconds
READER_GONE = 128 + 13  # the shell's exit code for a process that SIGPIPE killed


def table(heads: Sequence[str], rows: Iterable[Sequence[object]]) -> list[str]:
    """Return the lines of a table, header first. Numbers are right-aligned, and None is a dash."""
    given = [list(row) for row in rows]
    cells = [[printable(head) for head in heads], *[[_text(value) for value in row] for row in given]]
    widths = [max(map(_width, column)) for column in zip(*cells, strict=True)]
    numeric = [
        all(value is None or type(value) in (int, float, Tally) for value in column)
        for column in zip(*given, strict=True)
    ] or [False] * len(heads)
    return [_line(line, widths, numeric) for line in cells]


def pluralize(count: int, noun: str) -> str:
    return f"{count:,} {noun}{'' if count == 1 else 's'}"


def printable(text: str) -> str:
    """Escape characters that are invisible or could move the terminal's cursor."""
    return "".join(char if char.isprintable() else char.encode("unicode_escape").decode() for char in text)


def _text(value: object) -> str:
    return "-" if value is None else printable(str(value))


def _line(cells: Sequence[str], widths: Sequence[int], numeric: Sequence[bool]) -> str:
    padded = []
    for cell, width, is_number in zip(cells, widths, numeric, strict=True):
        space = " " * (width - _width(cell))
        padded.append(space + cell if is_number else cell + space)
    return GAP.join(padded).rstrip()


def _width(text: str) -> int:
    """Return the text's width in a terminal, where a character takes zero, one or two columns."""
    spacing = (char for char in text if not unicodedata.combining(char))
    return sum(2 if unicodedata.east_asian_width(char) in "WF" else 1 for char in spacing)


class ProgressBar:
    """A progress bar that redraws one line of the terminal, and clears the line at the end."""

    def __init__(self, total: int, out: Any) -> None:
        self.total = total
        self.done = 0
        self._out = out
        self._starts_at = time.monotonic() + SHOWN_AFTER
        self._is_shown = False

    def __enter__(self) -> ProgressBar:
        return self

    def __exit__(self, *_: object) -> None:
        if self._is_shown:
            self._write("\r\x1b[K")

    def advance(self, count: int) -> None:
        self.done += count
        if self._out.isatty() and time.monotonic() >= self._starts_at:
            self._is_shown = True
            self._write(f"\r{self}")

    def __str__(self) -> str:
        part = min(self.done / max(self.total, 1), 1.0)
        filled = int(part * WIDTH)
        return f"[{'#' * filled}{'.' * (WIDTH - filled)}] {part:4.0%}  {self.done:,} of {self.total:,}"

    def _write(self, text: str) -> None:
        # Pass the text as `ending` so that it is not escaped, and `str` as the style function so that it does
        # not get stderr's error colour.
        self._out.write("", str, ending=text)
        self._out.flush()


@contextmanager
def exit_on_broken_pipe() -> Iterator[None]:
    """Exit silently on a broken pipe, after the block has cleaned up."""
    try:
        yield
        sys.stdout.flush()
    except BrokenPipeError:
        # Redirect stdout to the null device, so that the flush at exit doesn't fail too.
        with open(os.devnull, "wb") as nowhere:
            os.dup2(nowhere.fileno(), sys.stdout.fileno())
        sys.exit(READER_GONE)
