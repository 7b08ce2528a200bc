"""Builds a run's headers, which are its JSON metadata, and restores the caller's context from them.

That context consists of the language, the time zone and the values of the DURABLE["CONTEXT"] hooks.
"""

from __future__ import annotations

import json
import logging
import re
from collections.abc import Iterator, Mapping
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from contextvars import Context, ContextVar
from datetime import timedelta, tzinfo
from datetime import timezone as fixed
from functools import lru_cache
from typing import Any, Protocol
from zoneinfo import ZoneInfo

from django.conf import settings as django_settings
from django.utils import timezone, translation
from django.utils.module_loading import import_string

from django_durable.conf import settings
from django_durable.core.durations import LONGEST_DURATION, in_seconds
from django_durable.core.header_keys import (
    ABOUT_HEADER,
    FORMAT_HEADER,
    HANDLER_HEADER,
    KEEP_HEADER,
    LANGUAGE_HEADER,
    TIMEZONE_HEADER,
)
from django_durable.core.options import CreatedVia, Options, Storage, list_options
from django_durable.core.run import Run
from django_durable.core.validators import is_number
from django_durable.database import tenants
from django_durable.database.reuse import expire_set_up
from django_durable.database.routing import DatabaseScope, require_queue_in, routed
from django_durable.database.schemas import is_public, run_tenant
from django_durable.database.wrappers import hiding_own_queries
from django_durable.exceptions.messages import quoted
from django_durable.models.workflow import WorkflowStatus
from django_durable.payloads import serializer
from django_durable.payloads.configured import covers_errors
from django_durable.payloads.row_keys import RowKey, build_row_keys, expand_row_keys
from django_durable.registry import Call, WorkflowDeclaration, find_row_keys, workflows

FOLLOW_UP_FORMAT = 3  # Older workers would neither store undos nor pass a handler its argument.
ABOUT_FORMAT = 4  # Older workers would not copy a run's `about=` links to its children.
SEALED_ERRORS_FORMAT = 4  # Older workers would store errors in plain form, and misread sealed ones.
TENANT_FORMAT = 6  # Older workers lack the hook, and would execute the run in the public schema.
SAME_DATABASE = "A failure handler is enqueued in the database of its run, so give it a queue in that one."
TENANT_HOOK = "django_durable.tenants.TenantContext"
UNCHANGED = nullcontext()
LANGUAGE_CODE = re.compile(r"[A-Za-z0-9_@-]{1,100}")
UNKNOWN_ZONE = (
    "The time zone %s of run %r is not installed on this machine, so the run executes in the default "
    "time zone. Install the missing zones, for example with the tzdata package"
)

logger = logging.getLogger("django_durable.surroundings")

_has_defaults: ContextVar[bool] = ContextVar("durable_has_default_context", default=False)
_inherited: ContextVar[dict[str, Any] | None] = ContextVar("durable_inherited_context", default=None)


class ContextHook(Protocol):
    """The interface of a class listed in DURABLE['CONTEXT']. One instance serves the whole process."""

    def capture(self) -> Any:
        """Return a plain JSON value to store with the run, or None. This is called at enqueue."""

    def restored(self, value: Any) -> AbstractContextManager[Any]:
        """Return a context manager that restores the value that `capture()` returned.

        It is entered each time the workflow function is called or replayed. For an isolated step, it is also
        entered in the step's own process.
        """


def capture() -> dict[str, Any]:
    """Return headers for a new run with the current language, time zone and DURABLE["CONTEXT"] values."""
    if (inherited := _inherited.get()) is not None:
        return inherited
    headers: dict[str, Any] = {}
    language = translation.get_language()
    zone = timezone.get_current_timezone()
    if language is not None and language != django_settings.LANGUAGE_CODE:
        headers[LANGUAGE_HEADER] = language
    default = timezone.get_default_timezone()
    if zone is not default and _dump_zone(zone) != _dump_zone(default):
        headers[TIMEZONE_HEADER] = _dump_zone(zone)
    return headers | _capture_hooks()


def capture_without_locale() -> dict[str, Any]:
    """Return headers for a new run with the DURABLE["CONTEXT"] values, but no language or time zone."""
    inherited = _inherited.get()
    if inherited is None:
        return _capture_hooks()
    return {key: value for key, value in inherited.items() if key not in (LANGUAGE_HEADER, TIMEZONE_HEADER)}


def _capture_hooks() -> dict[str, Any]:
    headers = {}
    for path in settings().context:
        value = _load_hook(path).capture()
        if value is not None:
            headers[path] = value
    return headers


@contextmanager
def inheriting_context(headers: Mapping[str, Any]) -> Iterator[None]:
    """Give runs enqueued in the block the language, time zone and DURABLE["CONTEXT"] values in `headers`."""
    # The keys of hooks are dotted paths.
    context = {
        key: value
        for key, value in headers.items()
        if key in (LANGUAGE_HEADER, TIMEZONE_HEADER) or "." in key
    }
    context.pop(ABOUT_HEADER, None)
    token = _inherited.set(context)
    try:
        yield
    finally:
        _inherited.reset(token)


def omitting_locale() -> AbstractContextManager[None]:
    """Enqueue the block's runs without the caller's language and time zone."""
    return inheriting_context(capture_without_locale())


def build_option_headers(options: Options, via: CreatedVia = CreatedVia.ENQUEUE) -> dict[str, Any]:
    """Return the options that are stored in a run's headers, such as `keep`, as {name: JSON value}."""
    return {
        name: round(value.total_seconds()) if isinstance(value, timedelta) else value
        for name in list_options(via, Storage.HEADER)
        if (value := getattr(options, name)) is not None
    }


def read_keep(headers: Mapping[str, Any]) -> timedelta | None:
    """Return the run's `keep` option, or None if it is missing or invalid, as it may be after an import."""
    seconds = headers.get(KEEP_HEADER)
    if is_number(seconds) and 0 < seconds <= LONGEST_DURATION.total_seconds():
        return timedelta(seconds=seconds)
    return None


def build_about_headers(options: Options) -> dict[str, Any]:
    keys = build_row_keys(options.about)
    return {ABOUT_HEADER: keys, FORMAT_HEADER: ABOUT_FORMAT} if keys else {}


def build_serializer_headers() -> dict[str, Any]:
    return {FORMAT_HEADER: SEALED_ERRORS_FORMAT} if covers_errors() else {}


def merge_headers(*parts: Mapping[str, Any]) -> dict[str, Any]:
    """Merge several dicts of headers into one for a new run. Later values override earlier ones.

    The exception is `min_format`, which keeps older workers from claiming the run: its highest value wins.
    """
    headers = {key: value for part in parts for key, value in part.items()}
    formats = [part[FORMAT_HEADER] for part in parts if part.get(FORMAT_HEADER)]
    if TENANT_HOOK in headers:
        formats.append(TENANT_FORMAT)
    if formats:
        headers[FORMAT_HEADER] = max(formats)
    return headers


def read_row_keys(headers: str | Mapping[str, Any]) -> tuple[RowKey, ...]:
    """Return the rows that a run is linked to with `about=`, as keys such as "shop.order:7"."""
    if ABOUT_HEADER not in headers:
        return ()
    given = json.loads(headers) if isinstance(headers, str) else headers
    return tuple(map(RowKey, given.get(ABOUT_HEADER, ())))


def replace_row_keys(run: Run | WorkflowStatus, call: Call) -> tuple[RowKey, ...]:
    """Return the keys of the rows that `about=` would link a run to, if `call` replaced its arguments."""
    keys = read_row_keys(run.headers)
    if not workflows.knows(run.name):
        return keys
    known = workflows.get(run.name)
    if not known.about:
        return keys
    if keys:
        # Keep only the links that didn't come from the old arguments.
        stored = serializer.decode_call(run.input, run.serialization)
        replaced = expand_row_keys(find_row_keys(known.about, known.arguments(*stored)))
        keys = tuple(key for key in keys if key not in replaced)
    return build_row_keys([*find_row_keys(known.about, known.arguments(*call)), *keys])


def build_restart_headers(run: Run, args: tuple[Any, ...], kwargs: dict[str, Any]) -> str:
    """Return, as JSON, the headers to update when a run calls `continue_as_new()` with these arguments."""
    keys = replace_row_keys(run, (args, kwargs))
    about = {ABOUT_HEADER: keys, FORMAT_HEADER: ABOUT_FORMAT} if keys != read_row_keys(run.headers) else {}
    return json.dumps(about | build_serializer_headers())


def build_follow_up(header: str, name: str, **columns: Any) -> dict[str, Any]:
    """Build the headers that name the undo or `on_failure` workflow to enqueue if a run doesn't succeed."""
    # The new run gets its argument from its own headers. Its input only selects the project's serializer.
    empty = {"input": serializer.encode_call((), {}), "serialization": serializer.own().tag}
    given = {column: value for column, value in columns.items() if value}  # such as the new run's queue
    return {header: {"name": name, **empty, **given}, FORMAT_HEADER: FOLLOW_UP_FORMAT}


def build_handler_headers(handler: WorkflowDeclaration | None, queue: str | None) -> dict[str, Any]:
    """Build the headers that name `handler` as the `on_failure` workflow of a run in `queue`.

    Return an empty dict if `handler` is None.
    """
    if handler is None:
        return {}
    options = handler.options
    if options.queue is not None and (using := routed(queue)) is not None:
        require_queue_in(using, options.queue, SAME_DATABASE)
    columns = {
        name: in_seconds(getattr(options, name)) for name in list_options(CreatedVia.HANDLER, Storage.COLUMN)
    }
    headers = build_option_headers(options, CreatedVia.HANDLER)
    headers |= build_handler_headers(handler.on_failure, options.queue or queue)
    return build_follow_up(HANDLER_HEADER, handler.name, headers=headers, **columns)


def default_context(using: str) -> Context:
    """Return a new `contextvars.Context` in which to execute a run from the database `using`."""
    context = Context()
    # This lets restored() skip activating the default language and time zone, which would take a lock in
    # Django that all threads share.
    context.run(_has_defaults.set, True)
    context.run(DatabaseScope(using).__enter__)
    return context


def restored(
    headers: str | dict[str, Any], workflow_id: str, tenant: Any = None
) -> AbstractContextManager[None]:
    """Return a context manager that activates a run's language, time zone and DURABLE["CONTEXT"] values.

    `tenant` is the run's tenant, if the caller has already loaded it.
    """
    has_defaults = _has_defaults.get()
    if has_defaults:
        # The workflow function may change the defaults and then be executed again in this context.
        _has_defaults.set(False)
        may_have_locale = LANGUAGE_HEADER in headers or TIMEZONE_HEADER in headers
        if not (may_have_locale or settings().context or tenants.is_installed()):
            return UNCHANGED
    given = json.loads(headers) if isinstance(headers, str) else headers
    return _overridden(given, workflow_id, tenant, has_defaults=has_defaults)


@contextmanager
def _overridden(
    given: dict[str, Any], workflow_id: str, tenant: Any, *, has_defaults: bool
) -> Iterator[None]:
    with ExitStack() as stack:
        if not has_defaults or LANGUAGE_HEADER in given:
            stack.enter_context(translation.override(_load_language(given.get(LANGUAGE_HEADER))))
        if not has_defaults or TIMEZONE_HEADER in given:
            # None selects the default zone. The override also undoes any zone that the workflow activates.
            stack.enter_context(timezone.override(_load_zone(given.get(TIMEZONE_HEADER), workflow_id)))
        if tenants.is_installed():
            stack.enter_context(tenants.override({}))  # A run is in the public schema until a hook moves it.
            stack.callback(run_tenant.reset, run_tenant.set(tenant))
        hooks = _list_hooks(given)
        if hooks:
            expire_set_up()
        for hook, value in hooks:
            stack.enter_context(hiding_own_queries(hook.restored(value)))
        yield


def read_tenant_schema(headers: str) -> str | None:
    """Return the name of the schema that TenantContext activates for a run, or None for the public one."""
    if not tenants.is_installed():
        return None
    for hook, value in _list_hooks(json.loads(headers)):
        if hasattr(hook, "activates_tenant") and not is_public(value):
            return str(value)
    return None


def _list_hooks(headers: dict[str, Any]) -> list[tuple[ContextHook, Any]]:
    """Return the hooks that apply to a run, each with its stored value. The first is the outermost."""
    paths = settings().context
    if tenants.is_installed():
        if TENANT_HOOK in headers and TENANT_HOOK not in paths:  # A deploy is switching to this hook.
            paths = (TENANT_HOOK, *paths)
        headers = _rename_old_tenant_hook(headers)
    return [(_load_hook(path), headers[path]) for path in paths if path in headers]


def _rename_old_tenant_hook(headers: dict[str, Any]) -> dict[str, Any]:
    """Convert the header of a project's former Tenant hook for TenantContext, and return the headers."""
    # Up to version 0.5.0, projects copied a DURABLE["CONTEXT"] hook named Tenant from the manual. Their runs
    # must keep the tenant after the project switches to the built-in hook.
    for path, value in headers.items():
        if path.endswith(".Tenant") and isinstance(value, str) and path not in settings().context:
            return {TENANT_HOOK: value, **headers}
    return headers


@lru_cache(maxsize=32)
def _load_hook(path: str) -> ContextHook:
    hook: ContextHook = import_string(path)()
    return hook


def _load_language(stored: Any) -> str:
    """Return the stored language code, or the default language if the value isn't a valid code.

    The value must be checked because gettext builds a file path from it.
    """
    is_code = isinstance(stored, str) and LANGUAGE_CODE.fullmatch(stored)
    return str(stored if is_code else django_settings.LANGUAGE_CODE)


def _dump_zone(zone: tzinfo) -> Any:
    """Serialize a time zone for `_load_zone`."""
    name = getattr(zone, "key", None) or getattr(zone, "zone", None)  # zoneinfo and pytz, respectively
    if name is not None:
        return name
    offset = zone.utcoffset(None)
    if offset is None:
        return zone.tzname(None) or str(zone)
    return {"offset": offset.total_seconds(), "name": zone.tzname(None) or ""}


def _load_zone(given: Any, workflow_id: str) -> tzinfo | None:
    """Deserialize a time zone. Log a warning and return None if this machine doesn't know it."""
    if given is None:
        return None
    try:
        return _build_fixed_zone(**given) if isinstance(given, dict) else ZoneInfo(given)
    except (LookupError, OSError, TypeError, ValueError):
        logger.warning(UNKNOWN_ZONE, quoted(given), workflow_id, extra={"event": "unknown_zone"})
        return None


def _build_fixed_zone(offset: float, name: str) -> tzinfo:
    length = timedelta(seconds=offset)
    return fixed(length, name) if name else fixed(length)
