"""Reports each finished operation, as a span, to logs, metrics and tests."""

from __future__ import annotations

import logging
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

logger = logging.getLogger("django_durable")


@dataclass(slots=True)
class Span:
    """A finished operation: its name, the facts collected about it, and its duration in seconds."""

    name: str
    facts: dict[str, Any] = field(default_factory=dict)
    seconds: float = 0.0
    error: BaseException | None = None


Handler = Callable[[Span], None]
_handlers: list[Handler] = []


def subscribe(handler: Handler) -> Callable[[], None]:
    """Call `handler` with each finished span, logging its errors. Return a function that unsubscribes it."""
    _handlers.append(handler)
    return lambda: _handlers.remove(handler) if handler in _handlers else None


@contextmanager
def instrument(name: str, **facts: Any) -> Iterator[dict[str, Any]]:
    """Report the block as one span. The block may add facts to the yielded dict."""
    span = Span(name, facts)
    started = time.monotonic()
    try:
        yield span.facts
    except BaseException as error:
        span.error = error
        raise
    finally:
        span.seconds = time.monotonic() - started
        report(span)


def report(span: Span) -> None:
    for handler in tuple(_handlers):
        try:
            handler(span)
        except Exception:
            logger.exception("Error calling handler %r for span %s", handler, span.name)
