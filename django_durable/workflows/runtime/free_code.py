"""Recognizes the code that may have effects in a workflow function, because no replay depends on them.

This is a guess from the modules on the stack. So what logging or an import does for the project isn't
refused, but a log handler that bypasses `logging` is.
"""

from collections.abc import Iterator
from itertools import takewhile
from types import FrameType

from django_durable.core import compat

FREE_CALLERS = (
    "importlib._bootstrap:",
    *("logging:", "loguru._handler:", "structlog._base:"),
    # These are only the parts that collect and deliver telemetry. Its integrations are left out, because they
    # are on the stack of the project's own requests, threads and asyncio tasks.
    *("sentry_sdk.client:", "sentry_sdk.scope:", "sentry_sdk.transport:", "sentry_sdk.worker:"),
    *("opentelemetry.sdk.", "prometheus_client.exposition:", "statsd.client.", "datadog.dogstatsd.base:"),
    # These act only while their cache is empty, which no test could be relied on to meet.
    "django.contrib.contenttypes.models:ContentTypeManager.",
    "django.contrib.sites.models:SiteManager.",
    *("django.contrib.staticfiles.", "platform:", "ctypes.util:", "uuid:getnode"),
)
# The frames beyond these modules aren't the function's. Under drain(), they are those of the test.
CALLERS_OF_FUNCTIONS = ("django_durable.workflows.bodies.base", "asgiref.sync")


def walk_function_frames(frame: FrameType | None) -> Iterator[FrameType]:
    """Yield a frame and its callers, up to the workflow function or the beginning of its thread."""
    frames = compat.walk_stack(frame)
    return takewhile(lambda each: compat.get_module_name(each) not in CALLERS_OF_FUNCTIONS, frames)


def is_free(frame: FrameType | None) -> bool:
    return any(
        f"{compat.get_module_name(each)}:{each.f_code.co_qualname}".startswith(FREE_CALLERS)
        for each in walk_function_frames(frame)
    )
