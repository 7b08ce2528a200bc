"""Lists what a workflow function may not call, and refuses it before it takes effect.

The functions that are written in Python are observed where they start. See `own_calls` for the others.
"""

import math
from collections.abc import Callable
from functools import partial
from types import FrameType
from typing import NamedTuple
lazy import socket

from django_durable.core import compat
from django_durable.core.observed_calls import before_calls
from django_durable.payloads.lazy_instances import seal_here
from django_durable.payloads.model_rows import is_in_run
from django_durable.workflows.runtime.free_code import walk_function_frames
from django_durable.workflows.runtime.own_code import is_own_module
from django_durable.workflows.runtime.seals import FullSeal
from django_durable.workflows.runtime.starters import find_starter


class Effect(NamedTuple):
    """What a call does, and how to repair it. In `advice`, {a} is the prefix of an awaited call."""

    action: str
    advice: str = "Move it into a @step, and return what the workflow needs."

    def refuse(self, seal: FullSeal) -> None:
        seal.check(self.action, self.advice.format(a="await a" if seal.context.is_async else ""))


MAIL = Effect("sent an email")
CACHE = Effect("used a cache")
STORAGE = Effect("used a file storage")
NETWORK = Effect("used the network")
PROCESS = Effect("started a process")
FILE = Effect("changed a file")
QUERY = Effect("queried the database")
TASK = Effect(
    "enqueued a task on ImmediateBackend", "Use DurableBackend, which records the enqueue, or a @step."
)
CELERY_TASK = Effect("sent a Celery task")
CLOCK = Effect(
    "read the clock",
    "Get the time from this package's {a}now(), which records it, or from a @step. Pass it to a field whose "
    "default is the time. To time something for a log or a metric, use time.monotonic().",
)
CHANCE = Effect(
    "used a random value",
    "Get it from this package's {a}uuid4() or {a}random(), which record it, or from a @step. Pass it to a "
    "field whose default is random.",
)
TIME_LIMIT = Effect(
    "set a library's time limit",
    "Limit the attempts instead, for example with the step's max_attempts, or use asyncio.timeout() in an "
    "async workflow.",
)

# These are refused wherever the call comes from.
ANY_CALLER = {
    MAIL: (
        "django.core.mail.message:EmailMessage.send",
        "django.core.mail.backends.console:EmailBackend.send_messages",
        "django.core.mail.backends.locmem:EmailBackend.send_messages",
        "smtplib:SMTP.send",
    ),
    CACHE: (
        "django.core.cache.backends.base:BaseCache.make_key",
        "django.core.cache.backends.locmem:LocMemCache.clear",
    ),
    STORAGE: (
        "django.core.files.storage.base:Storage.open",
        "django.core.files.storage.base:Storage.save",
        *(
            f"django.core.files.storage.{storage}.{method}"
            for storage in ("filesystem:FileSystemStorage", "memory:InMemoryStorage")
            for method in ("delete", "exists", "listdir", "size")
        ),
    ),
    # A client may have a connection already, or a test's substitute for one.
    NETWORK: (
        "socket:socket.__init__",
        "http.client:HTTPConnection.putrequest",
        "urllib.request:OpenerDirector.open",
        "requests.sessions:Session.send",
        *(
            f"{name}._client:{client}.send"
            for name in ("httpx", "httpx2")
            for client in ("Client", "AsyncClient")
        ),
        "aiohttp.client:ClientSession._request",
        "botocore.client:BaseClient._make_api_call",
        "grpc._channel:_UnaryUnaryMultiCallable._prepare",
        "redis.connection:AbstractConnection.send_packed_command",
        "redis.asyncio.connection:AbstractConnection.send_packed_command",
    ),
    PROCESS: ("subprocess:Popen.__init__", "multiprocessing.process:BaseProcess.start"),
    QUERY: ("django.db.backends.utils:CursorWrapper.callproc",),
    TASK: (
        "django.tasks.backends.immediate:ImmediateBackend.enqueue",
        "django_durable.tasks.backend:ImmediateBackend.enqueue",
    ),
    CELERY_TASK: ("celery.app.base:Celery.send_task",),
    CLOCK: ("django.core.signing:TimestampSigner.timestamp", "django.template.defaulttags:NowNode.render"),
    TIME_LIMIT: ("tenacity:BaseRetrying.begin", "backoff._common:_init_wait_gen"),
}

# Libraries use these for their own purposes, so they are refused only if the project has made the call.
OWN_CALLER = {
    CLOCK: ("django.utils.timezone:now", "arrow.arrow:Arrow.now", "arrow.arrow:Arrow.utcnow", "pendulum:now"),
    CHANCE: (
        *(f"uuid:uuid{version}" for version in (1, 4, 6, 7)),
        *("secrets:randbelow", "secrets:token_bytes", "django.utils.crypto:get_random_string"),
    ),
    FILE: (
        *(
            f"pathlib:Path.{name}"
            for name in ("open", "touch", "mkdir", "unlink", "rmdir", "rename", "replace")
        ),
        *("os:makedirs", "shutil:copyfile", "shutil:move", "shutil:rmtree"),
        *("tempfile:mkdtemp", "tempfile:mkstemp", "tempfile:NamedTemporaryFile"),
    ),
    TIME_LIMIT: ("anyio._backends._asyncio:CancelScope.__init__",),
}
# These only pass the project's call on, as `timezone.localdate()` or the default of a model's field does.
INTERMEDIARIES = (
    *("django.utils.timezone.", "django.db.models.", "pydantic.", "arrow.", "pendulum.", "secrets."),
    *("pathlib.", "os.", "shutil.", "tempfile.", "anyio.", "contextlib."),
)


def is_mode_for_writing(mode: object) -> bool:
    return (
        type(mode) is str and len(mode) <= 3 and set(mode) <= set("rwaxbt+") and not set(mode) <= set("rbt")
    )


def _opens_connection(frame: FrameType) -> bool:
    # An event loop wraps a pair of sockets that exists, and metrics are sent as datagrams.
    return frame.f_locals["fileno"] is None and frame.f_locals["type"] != socket.SOCK_DGRAM


def _has_delay(stop: object) -> bool:
    return hasattr(stop, "max_delay") or any(map(_has_delay, getattr(stop, "stops", ())))


# The other calls of these functions are harmless.
CONDITIONS: dict[str, Callable[[FrameType], bool]] = {
    "socket:socket.__init__": _opens_connection,
    "pathlib:Path.open": lambda frame: is_mode_for_writing(frame.f_locals["mode"]),
    "tenacity:BaseRetrying.begin": lambda frame: _has_delay(frame.f_locals["self"].stop),
    "backoff._common:_init_wait_gen": lambda frame: bool(
        frame.f_back and frame.f_back.f_locals.get("max_time")
    ),
    "anyio._backends._asyncio:CancelScope.__init__": lambda frame: frame.f_locals["deadline"] != math.inf,
}


def find_seal() -> FullSeal | None:
    """Return the seal of the workflow function that is executing the caller, itself or through a thread."""
    seal: object = seal_here.get()
    if seal is None and not is_in_run.get() and (starter := find_starter()) is not None:
        seal = starter[0].seal
    return seal if type(seal) is FullSeal and not seal.is_closed else None


def _check_call(name: str, effect: Effect, needs_own_caller: bool, frame: FrameType) -> None:
    if (seal := find_seal()) is None or (name in CONDITIONS and not CONDITIONS[name](frame)):
        return
    if not needs_own_caller or _is_called_by_project(frame, seal):
        effect.refuse(seal)


def _is_called_by_project(frame: FrameType, seal: FullSeal) -> bool:
    for caller in walk_function_frames(frame.f_back):
        if not f"{compat.get_module_name(caller)}.".startswith(INTERMEDIARIES):
            return is_own_module(caller.f_globals, seal.context.run.name)
    return False


def _observe(functions: dict[Effect, tuple[str, ...]], *, needs_own_caller: bool) -> None:
    for effect, names in functions.items():
        for name in names:
            before_calls(name, partial(_check_call, name, effect, needs_own_caller), is_optional=True)


_observe(ANY_CALLER, needs_own_caller=False)
_observe(OWN_CALLER, needs_own_caller=True)
