"""Reads and validates the `DURABLE` setting. No other module reads it from django.conf."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from dataclasses import dataclass, field, fields
from functools import lru_cache
from itertools import chain
from typing import Any

from django.conf import settings as django_settings
from django.core.exceptions import ImproperlyConfigured
from django.core.signals import setting_changed

from django_durable.core.states import FINAL, Status
from django_durable.core.validators import check_identifier
from django_durable.exceptions import InvalidIdentifier
from django_durable.exceptions.messages import suggestion

CHOICES = {"cursors": ("auto", "always", "never"), "tail": ("snapshot", "sequence")}
HEARTBEATS_PER_LEASE = 3
# Escaping can turn one character into four, and PostgreSQL limits a statement to 1 GiB.
LARGEST_PAYLOAD = 128 * 1024 * 1024
LONGEST_SECONDS = 100 * 365 * 86_400.0  # a century, which PostgreSQL can add to any timestamp
FINAL_STATUSES = tuple(status.value for status in Status if status in FINAL)


@dataclass(frozen=True, slots=True, kw_only=True)
class Settings:
    """The validated `DURABLE` setting. Durations are in seconds, sizes in bytes."""

    database: str | None = None
    extra_databases: tuple[str, ...] = ()
    listen_database: str | None = None
    app_version: str | None = None
    queues: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    lease: float = 30.0
    suspend_after: float = 2.0
    poll_interval: float = 1.0
    notify: bool = True
    cursors: str = "auto"
    tail: str = "snapshot"
    full_discovery_interval: float = 10.0
    max_recovery_attempts: int = 100
    retention: Mapping[str, float | None] = field(default_factory=dict)
    max_payload: int = 8 * 1024 * 1024
    serializer: str = "django_durable.payloads.serializer.json_serializer"
    context: tuple[str, ...] = ()
    redact: str | None = None

    def __post_init__(self) -> None:
        for problem in chain(
            self._bad_durations(), self._bad_choices(), self._bad_texts(), self._bad_retention()
        ):
            raise ImproperlyConfigured(problem)

    @property
    def heartbeat_interval(self) -> float:
        return self.lease / HEARTBEATS_PER_LEASE

    def _bad_durations(self) -> Iterator[str]:
        lowest = {"lease": 1.0, "poll_interval": 0.01, "suspend_after": 0.0, "full_discovery_interval": 0.0}
        for name, least in lowest.items():
            if not _is_seconds(value := getattr(self, name), least):
                key = f"DURABLE['{name.upper()}']"
                yield f"{key} must be a number of seconds, at least {least:g}; it is {value!r}"

    def _bad_choices(self) -> Iterator[str]:
        for name, allowed in CHOICES.items():
            if getattr(self, name) not in allowed:
                yield f"DURABLE['{name.upper()}'] must be one of {allowed}; it is {getattr(self, name)!r}"
        for name in ("max_payload", "max_recovery_attempts"):
            value = getattr(self, name)
            if not isinstance(value, int) or isinstance(value, bool) or value < 1:
                yield f"DURABLE['{name.upper()}'] must be a whole number above 0; it is {value!r}"
            elif name == "max_payload" and value > LARGEST_PAYLOAD:
                yield f"DURABLE['MAX_PAYLOAD'] must be at most {LARGEST_PAYLOAD}; it is {value!r}"
        if not isinstance(self.notify, bool):
            yield f"DURABLE['NOTIFY'] must be True or False; it is {self.notify!r}"

    def _bad_texts(self) -> Iterator[str]:
        for name in ("database", "listen_database", "redact"):
            value = getattr(self, name)
            if value is not None and not _is_text(value):
                yield f"DURABLE['{name.upper()}'] must be None or a text; it is {value!r}"
        try:
            check_identifier("DURABLE['APP_VERSION']", self.app_version, optional=True)
        except InvalidIdentifier as fault:
            yield str(fault)
        if not _is_text(self.serializer):
            yield f"DURABLE['SERIALIZER'] must be a dotted path; it is {self.serializer!r}"
        if not isinstance(self.context, list | tuple) or not all(map(_is_text, self.context)):
            yield f"DURABLE['CONTEXT'] must be a list of dotted paths; it is {self.context!r}"
        extra = self.extra_databases
        if not isinstance(extra, list | tuple) or not all(map(_is_text, extra)):
            yield f"DURABLE['EXTRA_DATABASES'] must be a list of aliases; it is {extra!r}"
        if not isinstance(self.queues, Mapping):
            yield f"DURABLE['QUEUES'] must map queue names to their limits; it is {self.queues!r}"

    def _bad_retention(self) -> Iterator[str]:
        if not isinstance(self.retention, Mapping):
            yield f"DURABLE['RETENTION'] must map final statuses to seconds; it is {self.retention!r}"
            return
        for status, seconds in self.retention.items():
            if status not in FINAL_STATUSES:
                allowed = ", ".join(FINAL_STATUSES)
                yield f"DURABLE['RETENTION'] knows {allowed}, and not {status!r}"
            elif seconds is not None and not _is_seconds(seconds, 0.0):
                yield (
                    f"DURABLE['RETENTION'][{status!r}] must be None, to keep them forever, "
                    f"or a number of seconds; it is {seconds!r}"
                )


KEYS = {f.name.upper(): f.name for f in fields(Settings)}


@lru_cache(maxsize=1)
def settings() -> Settings:
    """Return the current settings, or raise ImproperlyConfigured with the name of the invalid key."""
    given = getattr(django_settings, "DURABLE", {})
    if not isinstance(given, Mapping):
        raise ImproperlyConfigured(f"DURABLE must be a dict; it is {given!r}")
    for key in given:
        if key not in KEYS:
            hint = suggestion(str(key).upper(), sorted(KEYS), "keys")
            raise ImproperlyConfigured(f"DURABLE has no key {key!r}{hint}")
    return Settings(**{KEYS[key]: value for key, value in given.items()})


def _is_seconds(value: object, least: float) -> bool:
    return (
        isinstance(value, int | float) and not isinstance(value, bool) and least <= value <= LONGEST_SECONDS
    )


def _is_text(value: object) -> bool:
    return isinstance(value, str) and bool(value.strip())


def _forget(*, setting: str, **_: object) -> None:
    if setting == "DURABLE":
        settings.cache_clear()


setting_changed.connect(_forget, dispatch_uid="django_durable.conf")
