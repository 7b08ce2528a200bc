"""Keeps Sentry and OpenTelemetry informed when the work of a run moves to another thread or process.

Neither is a dependency, so each is used only if the project has imported it.
"""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

FLUSH_TIMEOUT = 2  # seconds


def get_sentry_scope() -> Any:
    """Return the scope that collects this context's tags and breadcrumbs, or None without Sentry.

    Sentry creates the scope on first use. Call this before the body, so that all its steps share one.
    """
    get_scope = getattr(sys.modules.get("sentry_sdk"), "get_isolation_scope", None)
    return None if get_scope is None else get_scope()


@contextmanager
def use_sentry_scope(scope: Any) -> Iterator[None]:
    """Add the data of a scope from `get_sentry_scope()` to the events of the block."""
    if scope is None or scope is get_sentry_scope():
        yield
        return
    with sys.modules["sentry_sdk"].isolation_scope() as merged:
        merged.update_from_scope(scope)
        yield


def capture_trace() -> dict[str, str]:
    """Return the current span and baggage as headers for `continue_trace()`."""
    carrier: dict[str, str] = {}
    if "opentelemetry.trace" in sys.modules:
        from opentelemetry.propagate import inject

        inject(carrier)
    return carrier


def continue_trace(carrier: dict[str, str]) -> None:
    """Make a span of another process the parent of the spans that follow in this context."""
    if carrier:
        from opentelemetry import context, propagate

        context.attach(propagate.extract(carrier))


def flush() -> None:
    """Send the events, spans and metrics that are still buffered."""
    if sentry := sys.modules.get("sentry_sdk"):
        sentry.flush(FLUSH_TIMEOUT)
    providers = []
    if trace := sys.modules.get("opentelemetry.trace"):
        providers.append(trace.get_tracer_provider())
    if metrics := sys.modules.get("opentelemetry.metrics"):
        providers.append(metrics.get_meter_provider())
    for provider in providers:
        if hasattr(provider, "force_flush"):  # The default providers record nothing.
            provider.force_flush(FLUSH_TIMEOUT * 1000)
