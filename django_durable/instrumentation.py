"""Reports finished operations, such as runs and claims, to subscribers like logging, metrics and tests.

This module also carries the Sentry scope and the OpenTelemetry trace along when a run's work moves to another
thread or process. Both libraries are optional, and are used only if the project has imported them.
"""

import logging
import sys
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from dataclasses import dataclass, field
from functools import cache
from typing import Any

lazy import sentry_sdk
lazy from opentelemetry import context, propagate
lazy from opentelemetry.propagate import inject

FLUSH_TIMEOUT = 2  # seconds

logger = logging.getLogger("django_durable")


@dataclass(slots=True)
class Span:
    """A finished operation: its `name`, a dict of `facts`, its duration in `seconds`, and any `error`."""

    name: str
    facts: dict[str, Any] = field(default_factory=dict)
    seconds: float = 0.0
    error: BaseException | None = None


Handler = Callable[[Span], None]
_handlers: list[Handler] = []


def subscribe(handler: Handler) -> Callable[[], None]:
    """Call `handler` with a `Span` for each finished operation. Return a function that unsubscribes it.

    Exceptions from the handler are logged, not raised.

    Example::

        unsubscribe = subscribe(lambda span: print(span.name, span.seconds))
        unsubscribe()
    """
    _handlers.append(handler)
    return lambda: _handlers.remove(handler) if handler in _handlers else None


@contextmanager
def instrument(name: str, **facts: Any) -> Iterator[dict[str, Any]]:
    """Time the block, and report it to all subscribers as a `Span`.

    Yield the span's `facts` dict, to which the block can add details.
    """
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


def mark_as_expected(error: BaseException) -> None:
    """Mark an error so that the failure it causes is logged at INFO level, without a traceback."""
    vars(error)["_is_expected"] = True


def is_expected(error: BaseException | None) -> bool:
    return error is not None and "_is_expected" in vars(error)


def get_sentry_scope() -> Any:
    """Return Sentry's current isolation scope, creating it if necessary, or None if Sentry isn't in use.

    Call this before a workflow function starts, so that its steps share their tags and breadcrumbs.
    """
    get_scope = getattr(sys.modules.get("sentry_sdk"), "get_isolation_scope", None)
    return None if get_scope is None else get_scope()


@contextmanager
def use_sentry_scope(scope: Any) -> Iterator[None]:
    """Within the block, attach the tags, breadcrumbs and other data of `scope` to all Sentry events."""
    if scope is None or scope is get_sentry_scope():
        yield
        return
    with sentry_sdk.isolation_scope() as merged:
        merged.update_from_scope(scope)
        yield


@contextmanager
def without_sentry_spans() -> Iterator[None]:
    """Keep Sentry from sending each query as a trace, here and on the threads that the block starts.

    Runs aren't affected, because each has its own context.
    """
    unsampled = getattr(sys.modules.get("sentry_sdk.traces"), "NoOpSpan", None)
    with nullcontext() if unsampled is None else unsampled(scope=sentry_sdk.get_current_scope()):
        yield


def resume_sentry_spans() -> None:
    """In a forked process, end the effect of the parent's `without_sentry_spans()`."""
    if "sentry_sdk" in sys.modules:
        sentry_sdk.get_current_scope().span = None


def capture_trace() -> dict[str, str]:
    """Return the current OpenTelemetry context as headers, for `continue_trace()` in another process."""
    carrier: dict[str, str] = {}
    if "opentelemetry.trace" in sys.modules:
        inject(carrier)
    return carrier


def continue_trace(carrier: dict[str, str]) -> None:
    """Continue another process's OpenTelemetry trace, given the headers from its `capture_trace()`."""
    if carrier:
        context.attach(propagate.extract(carrier))


def renew_sentry_transport() -> None:
    """In a forked process, give Sentry's client a new queue and new connections for sending events.

    If the parent has sent anything, the inherited queue wakes a thread that no longer exists instead of
    sending the first event. The parent's unsent events and its open connection would be shared too.
    """
    get_client = getattr(sys.modules.get("sentry_sdk"), "get_client", None)
    if get_client is None:
        return
    try:
        _replace_transport(get_client())
    except Exception as error:  # Any release of Sentry may change these undocumented names.
        _warn_about_sentry(repr(error))


@cache  # Further forks inherit the cache, so there is no warning for each isolated task.
def _warn_about_sentry(error: str) -> None:
    logger.warning(
        "Could not renew Sentry's transport in a forked process (%s), so its events may be lost. "
        "Upgrade django_durable, or go back to an earlier release of sentry-sdk.",
        error,
    )


def _replace_transport(client: Any) -> None:
    if client.transport is None:
        return
    transport = sys.modules["sentry_sdk.transport"].make_transport(client.options)
    if type(transport) is type(client.transport):  # Otherwise, the project has replaced it.
        client.transport = transport
        if client.monitor is not None:
            client.monitor.transport = transport


def flush_telemetry() -> None:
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
