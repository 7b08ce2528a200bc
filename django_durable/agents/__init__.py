"""Runs pydantic-ai agents in workflows, recording their model requests and tool calls as steps.

This package requires the `pydantic-ai` extra. Without it, the package appears empty to tools that import
every module.
"""

import logging
import re
from importlib.util import find_spec
from pkgutil import resolve_name
from typing import TYPE_CHECKING, NoReturn

OLDEST_VERSION = (2, 86)  # of pydantic-ai, as in the extra
TESTED_VERSION = (2, 86)  # the newest one that .ci/run tests
# The private names that this package uses. An override of a renamed method would silently have no effect.
PRIVATE_NAMES = (
    "pydantic_ai._run_context:get_current_run_context",
    "pydantic_ai._utils:_thread_executor",
    "pydantic_ai.durable_exec:BaseDurabilityCapability._patched",
    "pydantic_ai.durable_exec:BaseDurabilityCapability._replay_stable_token",
    "pydantic_ai.durable_exec:BaseDurabilityCapability._rolls_up_child_workflow_usage",
    "pydantic_ai.durable_exec:DurabilityEngineSpec._records_unit_failures",
    "pydantic_ai.durable_exec._toolset:_ToolReturn.usage_delta",
)


def _check_version() -> None:
    """Raise ImportError if pydantic-ai is too old or lacks a private name. Warn if it is untested."""
    import pydantic_ai

    installed = pydantic_ai.__version__
    release = tuple(map(int, re.findall(r"\d+", installed)[:2]))
    oldest = ".".join(map(str, OLDEST_VERSION))
    tested = ".".join(map(str, TESTED_VERSION))
    remedy = f"Install a tested version with: pip install 'pydantic-ai-slim=={tested}.*'"
    if release < OLDEST_VERSION:
        raise ImportError(
            f"django_durable.agents requires pydantic-ai {oldest} or newer, not {installed}. {remedy}"
        )
    for name in PRIVATE_NAMES:
        try:
            resolve_name(name)
        except (AttributeError, ImportError) as error:
            raise ImportError(
                f"django_durable.agents needs {name}, which pydantic-ai {installed} doesn't have. {remedy}"
            ) from error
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
