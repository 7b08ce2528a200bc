"""Carries language, time zone and the project's own context from the enqueue to the run."""

from __future__ import annotations

import json
import logging
import re
from collections.abc import Iterator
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
from django_durable.database import tenants
from django_durable.database.routing import DatabaseScope
from django_durable.exceptions.messages import quoted

UNCHANGED = nullcontext()
LANGUAGE_CODE = re.compile(r"[A-Za-z0-9_@-]{1,100}")

_has_defaults: ContextVar[bool] = ContextVar("durable_has_default_surroundings", default=False)


class ContextHook(Protocol):
    """A class named in DURABLE['CONTEXT']; one object of it serves the whole process."""

    def capture(self) -> Any:
        """Called at enqueue: a plain JSON value to take along, or None."""

    def restored(self, value: Any) -> AbstractContextManager[Any]:
        """Entered around each execution of the body, and around an isolated step in its process."""


def capture() -> dict[str, Any]:
    """Capture the current context as the headers of a new run, in plain JSON values."""
    headers: dict[str, Any] = {}
    language, zone = translation.get_language(), timezone.get_current_timezone()
    if language is not None and language != django_settings.LANGUAGE_CODE:
        headers["language"] = language
    default = timezone.get_default_timezone()
    if zone is not default and _stored_zone(zone) != _stored_zone(default):
        headers["timezone"] = _stored_zone(zone)
    for path in settings().context:
        value = _hook(path).capture()
        if value is not None:
            headers[path] = value
    return headers


def default_context(using: str) -> Context:
    """Return a context for the runs of a database, with Django's default language and time zone.

    `restored` then sets only what a run overrides: Django keeps both behind a lock that all threads share.
    """
    context = Context()
    context.run(_has_defaults.set, True)
    context.run(DatabaseScope(using).__enter__)
    return context


def restored(headers: str | dict[str, Any], workflow_id: str) -> AbstractContextManager[None]:
    """Activate the context that was captured at enqueue for a block, then restore the previous one."""
    has_defaults = _has_defaults.get()
    if has_defaults:
        _has_defaults.set(False)  # the body may change them, and run once more in this context
        if headers == "{}" and not tenants.is_installed():
            return UNCHANGED
    given = json.loads(headers) if isinstance(headers, str) else headers
    return _overridden(given, workflow_id, has_defaults=has_defaults)


@contextmanager
def _overridden(given: dict[str, Any], workflow_id: str, *, has_defaults: bool) -> Iterator[None]:
    with ExitStack() as stack:
        if not has_defaults or "language" in given:
            stack.enter_context(translation.override(_load_language(given.get("language"))))
        if not has_defaults or "timezone" in given:
            # None selects the default zone; the override also undoes any zone that the body activates
            stack.enter_context(timezone.override(_loaded_zone(given.get("timezone"), workflow_id)))
        if tenants.is_installed():
            stack.enter_context(tenants.override({}))  # A run is in the public schema until a hook moves it.
        for path in settings().context if given else ():
            if path in given:
                stack.enter_context(_hook(path).restored(given[path]))
        yield


@lru_cache(maxsize=32)
def _hook(path: str) -> ContextHook:
    hook: ContextHook = import_string(path)()
    return hook


UNKNOWN = (
    "the time zone %s, in which workflow %r was enqueued, is not known here, so its body runs in the default "
    "one; install the time zones that the other machines have, for example with the package tzdata"
)

logger = logging.getLogger("django_durable.surroundings")


def _load_language(stored: Any) -> str:
    """Return the stored language code, or the default one if it is none. gettext builds a path from it."""
    is_code = isinstance(stored, str) and LANGUAGE_CODE.fullmatch(stored)
    return str(stored if is_code else django_settings.LANGUAGE_CODE)


def _stored_zone(zone: tzinfo) -> Any:
    """Serialize a time zone for `_loaded_zone`."""
    name = getattr(zone, "key", None) or getattr(zone, "zone", None)  # as zoneinfo and pytz call it
    if name is not None:
        return name
    offset = zone.utcoffset(None)
    if offset is None:
        return zone.tzname(None) or str(zone)
    return {"offset": offset.total_seconds(), "name": zone.tzname(None) or ""}


def _loaded_zone(given: Any, workflow_id: str) -> tzinfo | None:
    """Deserialize a time zone. Warns and returns None if this machine does not know it."""
    if given is None:
        return None
    try:
        return _fixed(**given) if isinstance(given, dict) else ZoneInfo(given)
    except (LookupError, OSError, TypeError, ValueError):
        logger.warning(UNKNOWN, quoted(given), workflow_id, extra={"event": "unknown_zone"})
        return None


def _fixed(offset: float, name: str) -> tzinfo:
    length = timedelta(seconds=offset)
    return fixed(length, name) if name else fixed(length)
