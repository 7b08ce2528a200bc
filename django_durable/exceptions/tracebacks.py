"""Shows the original traceback of an error that was raised in another process or at another time.

When a recorded error is raised again, its traceback contains only the package's own frames. The recorded
traceback is therefore attached as a note, so that any tool that prints the error also prints the original.
"""

from __future__ import annotations

import os
import sysconfig
from types import TracebackType

from django_durable.exceptions.errors import DurableError

PACKAGE = os.path.dirname(os.path.dirname(os.path.abspath(__file__))) + os.sep
TESTING = os.path.join(PACKAGE, "testing", "")
LIBRARIES = tuple(
    os.path.join(sysconfig.get_path(name), "") for name in ("stdlib", "platstdlib", "purelib", "platlib")
)


class TracebackNote(str):
    """A note that shows a recorded traceback. It is not recorded with the error again."""

    __slots__ = ()


def show_traceback(error: BaseException, where: str) -> None:
    """Add the recorded traceback of `error` as a note, if it has one and does not show it yet."""
    recorded = getattr(error, "__durable_traceback__", None) or getattr(error, "traceback", None)
    notes = getattr(error, "__notes__", None) or []
    if not isinstance(recorded, str) or not recorded or not isinstance(notes, list):
        return
    if not any(isinstance(note, TracebackNote) for note in notes):
        error.__notes__ = [*notes, TracebackNote(f"\nIt was raised in {where}:\n\n{recorded.rstrip()}")]


def leave_out_package(error: BaseException) -> None:
    """Remove this package's frames from the tracebacks of an error and its causes.

    Keep the frames that follow the project's last frame, because they may reveal a bug in the package. Remove
    those too for a DurableError or an error injected by a test, since both are raised deliberately.
    """
    left: list[BaseException | None] = [error]
    met: set[int] = set()
    while left:
        each = left.pop()
        if each is not None and id(each) not in met:
            met.add(id(each))
            each.__traceback__ = _without_package(
                each.__traceback__, keeps_end=not (isinstance(each, DurableError) or _is_from_a_test(each))
            )
            left += [each.__cause__, each.__context__]
            left += each.exceptions if isinstance(each, BaseExceptionGroup) else ()


def _without_package(trace: TracebackType | None, *, keeps_end: bool) -> TracebackType | None:
    steps = []
    while trace is not None:
        steps.append(trace)
        trace = trace.tb_next
    last = max((place for place, step in enumerate(steps) if not _is_ours(step)), default=-1)
    kept: TracebackType | None = None
    for place, step in reversed(list(enumerate(steps))):
        if not _is_ours(step) or (place > last and (keeps_end or last < 0)):
            kept = TracebackType(kept, step.tb_frame, step.tb_lasti, step.tb_lineno)
    return kept


def _is_from_a_test(error: BaseException) -> bool:
    last = error.__traceback__
    while last is not None and last.tb_next is not None:
        last = last.tb_next
    return last is not None and last.tb_frame.f_code.co_filename.startswith(TESTING)


def line_of(error: BaseException) -> str:
    """Locate the innermost frame, preferably in the project's code: `shop/workflows.py:12 in charge`."""
    found = own = ""
    step: TracebackType | None = error.__traceback__
    while step is not None:
        code = step.tb_frame.f_code
        if not _is_ours(step):
            found = f"{_short(code.co_filename)}:{step.tb_lineno} in {code.co_name}"
            own = own if code.co_filename.startswith(LIBRARIES) else found
        step = step.tb_next
    return own or found


def _is_ours(step: TracebackType) -> bool:
    return step.tb_frame.f_code.co_filename.startswith(PACKAGE)


def _short(path: str) -> str:
    """Make the path relative to the working directory if the file is inside it."""
    here = os.path.join(os.getcwd(), "")
    return path.removeprefix(here)
