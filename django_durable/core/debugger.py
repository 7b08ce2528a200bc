"""Makes `breakpoint()` log a warning instead of starting pdb in a process that has no standard input."""

import logging
import os
import sys

HOW_TO_DEBUG = (
    "To get a prompt, start run_queues in a terminal, without --processes or --preload (and on Windows, with "
    "--no-reload). The code must not be isolated; a Celery task needs CELERY_WORKER_POOL = 'threads' and no "
    "time limit."
)
SKIPPED = f"breakpoint() was skipped, because this process has no input. {HOW_TO_DEBUG}"

logger = logging.getLogger("django_durable.worker")


def has_input() -> bool:
    """Return False if standard input is closed or is the null device."""
    if sys.stdin is None:
        return False
    return os.isatty(0) or not os.path.samestat(os.fstat(0), os.stat(os.devnull))


def skip_breakpoints() -> None:
    """Make `breakpoint()` log a warning. Without standard input, pdb would quit at once and fail the run.

    Another debugger that the user has chosen is left alone, since it may not need standard input.
    """
    if sys.breakpointhook is sys.__breakpointhook__ and not os.environ.get("PYTHONBREAKPOINT"):
        sys.breakpointhook = _warn


def _warn(*args: object, **kwargs: object) -> None:
    logger.warning(SKIPPED, extra={"event": "breakpoint_skipped"}, stacklevel=2)
