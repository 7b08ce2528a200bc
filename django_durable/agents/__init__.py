"""Runs pydantic-ai agents in workflows, recording their model requests and tool calls as steps.

This package requires the `pydantic-ai` extra. Without it, the package appears empty to tools that import
every module.
"""

from __future__ import annotations

import logging
import re
from importlib.util import find_spec
from typing import TYPE_CHECKING, NoReturn

TESTED_VERSION = (2, 82)  # of pydantic-ai; the extra in pyproject.toml has the same


def _check_version() -> None:
    """Raise ImportError if pydantic-ai is older than the tested version, and log a warning if it is newer.

    This package relies on private APIs of pydantic-ai, which may change in any release.
    """
    import pydantic_ai

    installed, tested = pydantic_ai.__version__, ".".join(map(str, TESTED_VERSION))
    release = tuple(map(int, re.findall(r"\d+", installed)[:2]))
    remedy = f"Install it with: pip install 'pydantic-ai-slim=={tested}.*'"
    if release < TESTED_VERSION:
        raise ImportError(f"django_durable.agents requires pydantic-ai {tested}, not {installed}. {remedy}")
    if release > TESTED_VERSION:
        message = "django_durable.agents was tested with pydantic-ai %s, and may not work with %s. %s"
        logging.getLogger("django_durable.worker").warning(message, tested, installed, remedy)


if TYPE_CHECKING or find_spec("pydantic_ai"):
    _check_version()

    from django_durable.agents.approvals import Approvals
    from django_durable.agents.durability import DjangoDurability
    from django_durable.agents.external_events import aanswer, adecline, answer, decline
    from django_durable.agents.live_events import write_to
    from django_durable.agents.operations import StepOptions

    __all__ = [
        "Approvals",
        "DjangoDurability",
        "StepOptions",
        "aanswer",
        "adecline",
        "answer",
        "decline",
        "write_to",
    ]
else:
    __path__ = []

    def __getattr__(name: str) -> NoReturn:
        if name.startswith("__"):
            raise AttributeError(name)
        raise ImportError(
            f"django_durable.agents.{name} requires the pydantic-ai extra, or pydantic-ai-slim."
        )
