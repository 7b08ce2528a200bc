"""An audit hook that blocks and reports what a reader must never do, and classes that report calls."""

import os
import sys
import zoneinfo
from contextlib import contextmanager
from dataclasses import dataclass

import tzdata

# Modules that the inputs name and that are not loaded at the start. Importing a script is a fault.
SCRIPTS = {
    "fuzz_script.py": "print('running')\n",
    "fuzz_tool/__init__.py": "print('running')\n",
    "fuzz_tool/__main__.py": "class Colour: ...\n",
    "fuzz_tool/types.py": "class Colour: ...\n",
}
LIBRARY = {"fuzz_colours.py": "import enum\nclass Colour(enum.Enum):\n    RED = 1\n"}
UNLOADED = ["fuzz_script", "fuzz_tool", "fuzz_tool.__main__", "fuzz_tool.types", "fuzz_colours", "this"]
# Since Python 3.15, `traceback` imports `_colorize` on first use.
MAY_LOAD = ("fuzz_colours", "encodings.", "tzdata.", "cronsim.", "_colorize")

FORBIDDEN = ("os.", "subprocess.", "socket.", "shutil.", "ctypes.", "tempfile.", "pty.", "webbrowser.")
HARMLESS = {"os.listdir"}  # the import system looks for modules
ZONES = tuple(os.path.join(folder, "") for folder in (*zoneinfo.TZPATH, *tzdata.__path__))

faults: list[str] = []
_is_watching = False


class Blocked(BaseException):
    """Stops a forbidden operation. It is no Exception, so that a reader does not take it for bad input."""


def _audit(event, arguments):
    if not _is_watching:
        return
    if event == "open":
        path, _, flags = arguments
        name = os.path.normpath(os.fsdecode(path)) if isinstance(path, str | bytes | os.PathLike) else ""
        is_code_or_zone = name.endswith((".py", ".pyc")) or f"{name}/".startswith(ZONES)
        if is_code_or_zone and not flags & (os.O_WRONLY | os.O_RDWR):
            return
    elif event == "exec":
        name = getattr(arguments[0], "co_filename", "")
        if not name.endswith((*SCRIPTS, "/this.py")):
            return
    elif event in HARMLESS or not event.startswith(FORBIDDEN):
        return
    faults.append(f"{event} {arguments[0]!r}" if arguments else event)
    raise Blocked


@contextmanager
def watching():
    global _is_watching
    before = len(sys.modules)
    _is_watching = True
    try:
        yield
    finally:
        _is_watching = False
        loaded = list(sys.modules)[before:] if len(sys.modules) > before else []
        faults.extend(f"import {name}" for name in loaded if not name.startswith(MAY_LOAD))


def install():
    sys.dont_write_bytecode = True
    sys.addaudithook(_audit)


def _reports(name):
    def method(*args, **kwargs):
        if _is_watching:
            faults.append(f"call of {name}")

    return method


class Canary:
    __init__, __setstate__ = _reports("a constructor"), _reports("__setstate__")
    __setitem__, append = _reports("__setitem__"), _reports("append")
    hook = property(fset=_reports("a property"))

    def __reduce__(self):
        return Canary, ()


class CanaryError(Exception):
    __init__, __setstate__ = _reports("an error's constructor"), _reports("an error's __setstate__")
    hook = property(fset=_reports("an error's property"))


@dataclass
class CanaryData:
    __post_init__, __call__ = _reports("__post_init__"), _reports("__call__")
    __iter__, __float__ = _reports("__iter__"), _reports("__float__")
    hook = property(fset=_reports("a dataclass's property"))
