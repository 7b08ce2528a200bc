"""Tools for testing a project's workflows. They work inside Django's plain TestCase.

Each tool is imported on first use, because pytest loads this package's plugin before the settings are
configured.
"""

from __future__ import annotations

from importlib import import_module
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from django_durable.testing.assertions import (
        aassert_survives,
        assert_enqueued,
        assert_not_enqueued,
        assert_survives,
        enqueued,
    )
    from django_durable.testing.clock import Clock, freeze, shift
    from django_durable.testing.draining import aadvance, adrain, advance, drain
    from django_durable.testing.eager_mode import eager
    from django_durable.testing.faults import crash_at, fail_step

__all__ = [
    "Clock",
    "aadvance",
    "aassert_survives",
    "adrain",
    "advance",
    "assert_enqueued",
    "assert_not_enqueued",
    "assert_survives",
    "crash_at",
    "drain",
    "eager",
    "enqueued",
    "fail_step",
    "freeze",
    "shift",
]

MODULES = ("clock", "draining", "eager_mode", "faults", "assertions")


def __getattr__(name: str) -> Any:
    if name not in __all__:
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")
    modules = (import_module(f"{__name__}.{module}") for module in MODULES)
    return next(getattr(module, name) for module in modules if hasattr(module, name))
