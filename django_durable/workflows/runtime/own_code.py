"""Tells the project's code from that of Python and installed libraries.

The answer decides whether `event_loop` records a timer of `call_later()` or `call_at()`, so changing it
changes how stored runs are replayed. To adjust a message, change `lines` instead.

The answer is a guess from the caller's package and path. If the project's timer is taken for a library's, it
isn't recorded, so each replay starts it again. If a library's is taken for the project's, it is recorded, and
fires in a replay before the library's deadline.
"""

import sys
import sysconfig
from functools import lru_cache
from pathlib import PurePath
from types import FrameType
from typing import Any

from django_durable.core import compat
from django_durable.declarations.registry import workflows
from django_durable.workflows.runtime.current import run_here

NOT_THE_PROJECT = {"asgiref", "django", "django_durable"}  # even if they are installed from a checkout
PYTHON_FOLDERS = (sysconfig.get_path("stdlib"), "<frozen ")
LIBRARY_FOLDERS = {"site-packages", "dist-packages"}


def is_own_code(frame: FrameType) -> bool:
    """Return whether the frame belongs to the project, and not to Python or an installed library."""
    context = run_here.get()
    return _is_own(compat.get_module_name(frame), frame.f_code.co_filename, context and context.run.name)


def is_own_module(namespace: dict[str, Any], workflow: str) -> bool:
    """Like `is_own_code()`, for a module's globals. Generated code, such as a dataclass's, shares those."""
    return _is_own(namespace.get("__name__") or "", namespace.get("__file__") or "", workflow)


def is_own_class(kind: type, workflow: str) -> bool:
    return is_own_module(getattr(sys.modules.get(kind.__module__), "__dict__", {}), workflow)


def _is_own(module: str, path: str, workflow: str | None) -> bool:
    package = module.partition(".")[0]
    if package in NOT_THE_PROJECT:
        return False
    if not _is_installed(path):
        return True
    # The project may have been installed too. A task process may not have declared the workflow.
    is_known = workflow is not None and workflows.knows(workflow)
    return is_known and package == workflows.get(str(workflow)).origin.partition(".")[0]


@lru_cache(maxsize=1024)
def _is_installed(path: str) -> bool:
    return path.startswith(PYTHON_FOLDERS) or not LIBRARY_FOLDERS.isdisjoint(PurePath(path).parts)
