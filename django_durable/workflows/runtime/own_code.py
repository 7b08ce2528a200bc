"""Tells the project's code from that of Python and installed libraries.

The answer decides whether `event_loop` records a timer of `call_later()` or `call_at()`, so changing it
changes how stored runs are replayed. To adjust a warning, change `lines` instead.

The answer is a guess from the caller's package and path. If the project's timer is taken for a library's, it
isn't recorded, so each replay starts it again. If a library's is taken for the project's, it is recorded, and
fires in a replay before the library's deadline.
"""

import sysconfig
from functools import lru_cache
from pathlib import PurePath
from types import FrameType

from django_durable.core import compat
from django_durable.declarations.registry import workflows
from django_durable.workflows.runtime.current import run_here

NOT_THE_PROJECT = {"asgiref", "django", "django_durable"}  # even if they are installed from a checkout
PYTHON_FOLDERS = (sysconfig.get_path("stdlib"), "<frozen ")
LIBRARY_FOLDERS = {"site-packages", "dist-packages"}


def is_own_code(frame: FrameType) -> bool:
    """Return whether the frame belongs to the project, and not to Python or an installed library."""
    package = compat.get_module_name(frame).partition(".")[0]
    if package in NOT_THE_PROJECT:
        return False
    if not _is_installed(frame.f_code.co_filename):
        return True
    context = run_here.get()  # The project may have been installed too.
    if context is None or not workflows.knows(context.run.name):  # A task process may not have declared it.
        return False
    return package == workflows.get(context.run.name).origin.partition(".")[0]


@lru_cache(maxsize=1024)
def _is_installed(path: str) -> bool:
    return path.startswith(PYTHON_FOLDERS) or not LIBRARY_FOLDERS.isdisjoint(PurePath(path).parts)
