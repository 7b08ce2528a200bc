"""Runs pydantic-ai agents in workflows, recording their model requests and tool calls as steps.

This package requires the `pydantic-ai` extra. Without it, the package appears empty to tools that import
every module.
"""

from __future__ import annotations

from importlib.util import find_spec
from typing import TYPE_CHECKING, NoReturn

if TYPE_CHECKING or find_spec("pydantic_ai"):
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
