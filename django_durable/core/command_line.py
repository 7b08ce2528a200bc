"""Finds the command line with which this process can be started again.

This is a guess from `sys.argv`, `sys.orig_argv` and the main module. If it is wrong, a child process misses
what the project's own script sets up, and may fail to start.
"""

import os
import sys

from django_durable.core import compat


def find_main_module() -> list[str] | None:
    """Return the interpreter arguments that start this process's main module, or None if there is none.

    They are either ["-m", module name] or [script path].
    """
    module = sys.modules["__main__"]
    if spec := getattr(module, "__spec__", None):
        return ["-m", spec.name]
    path = getattr(module, "__file__", "")
    return [os.path.abspath(path)] if os.path.isfile(path) else None


def find_command_line(argv: list[str]) -> list[str] | None:
    """Return the command line that restarts the management command in `argv`, or None if it is unknown."""
    main = find_main_module()
    if main is None:
        return None
    name = os.path.basename(main[-1]).removesuffix(".__main__")
    path = getattr(sys.modules["__main__"], "__file__", "")
    if os.path.basename(sys.argv[0]) not in (name, os.path.basename(path)):
        return None  # The main module is a profiler, for example.
    typed = [os.path.basename(each).removeprefix("-m").removesuffix(".__main__") for each in sys.orig_argv]
    if name not in typed[1:]:
        return None
    arguments = sys.orig_argv[typed.index(name, 1) + 1 :]
    _, command, *options = argv
    # A project's own script may remove options or add the command's name, so a partial match is enough.
    if command in arguments or (options and set(options) <= set(arguments)):
        return [sys.executable, *compat.get_interpreter_flags(), *main, *arguments]
    return None  # A test or a launcher may have made up `argv`.
