"""Reads and validates the `DURABLE` setting. No other module reads it from django.conf."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field, fields
from functools import lru_cache
from typing import Any

from django.conf import settings as django_settings
from django.core.exceptions import ImproperlyConfigured
from django.core.signals import setting_changed

from django_durable.core.durations import in_seconds
from django_durable.core.states import FINAL, LABELS, Status
from django_durable.core.validators import check_age, check_identifier, is_number, read_if_text
from django_durable.exceptions import InvalidIdentifier, InvalidOption
from django_durable.exceptions.messages import suggestion

HEARTBEATS_PER_LEASE = 3
DEFAULT_SUSPEND_AFTER = 2.0
# Escaping can turn one character into four, and PostgreSQL limits a statement to 1 GiB.
LARGEST_PAYLOAD = 128 * 1024 * 1024
LONGEST_SECONDS = 100 * 365 * 86_400.0  # a century, which PostgreSQL can add to any timestamp
FINAL_STATUSES = tuple(status.value for status in Status if status in FINAL)
FINAL_STATUSES_BY_NAME = {LABELS[Status(status)].lower(): status for status in FINAL_STATUSES}


def _is_count(value: object) -> bool:
    return isinstance(value, int) and not isinstance(value, bool) and value > 0


def _is_name(value: object) -> bool:
    return isinstance(value, str) and bool(value.strip())


def _is_list_of_names(value: object) -> bool:
    return isinstance(value, list | tuple) and all(map(_is_name, value))


def _is_dict_of_labels(value: object) -> bool:
    return isinstance(value, Mapping) and all(
        isinstance(label, str) and label.count(".") == 1 for label in (*value, *value.values())
    )


def _duration_rule(least: float) -> tuple[str, Callable[[Any], bool]]:
    expected = f"a duration of at least {least:g}s"
    return expected, lambda value: is_number(value) and least <= value <= LONGEST_SECONDS


# What each setting must be, and a function that checks it.
RULES: dict[str, tuple[str, Callable[[Any], bool]]] = {
    "database": ("a database alias or None", lambda value: value is None or _is_name(value)),
    "extra_databases": ("a list of database aliases", _is_list_of_names),
    "listen_database": ("a database alias or None", lambda value: value is None or _is_name(value)),
    "queues": ("a dict of queue names and their limits", lambda value: isinstance(value, Mapping)),
    "limits": ("a dict of limit keys and their limits", lambda value: isinstance(value, Mapping)),
    "lease": _duration_rule(1),
    "suspend_after": _duration_rule(0),
    "poll_interval": _duration_rule(0.01),
    "notify": ("True or False", lambda value: isinstance(value, bool)),
    "cursors": ("'auto', 'always' or 'never'", lambda value: value in ("auto", "always", "never")),
    "full_discovery_interval": _duration_rule(0),
    "max_recovery_attempts": ("a positive integer", _is_count),
    "retention": ("a dict of final statuses and durations", lambda value: isinstance(value, Mapping)),
    "max_payload": (
        f"a positive integer, at most {LARGEST_PAYLOAD}",
        lambda value: _is_count(value) and value <= LARGEST_PAYLOAD,
    ),
    "serializer": ("a dotted path", _is_name),
    "renamed_models": ('a dict such as {"shop.Order": "shop.Purchase"}', _is_dict_of_labels),
    "context": ("a list of dotted paths", _is_list_of_names),
    "redact": ("a dotted path or None", lambda value: value is None or _is_name(value)),
    "eager": ("True or False", lambda value: isinstance(value, bool)),
    "eager_raise_errors": ("True or False", lambda value: isinstance(value, bool)),
}


@dataclass(frozen=True, slots=True, kw_only=True)
class Settings:
    """The validated `DURABLE` setting. Durations are in seconds, sizes in bytes."""

    database: str | None = None
    extra_databases: tuple[str, ...] = ()
    listen_database: str | None = None
    app_version: str | None = None
    queues: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    limits: Mapping[str, Mapping[str, Any]] = field(default_factory=dict)
    lease: float = 30.0
    suspend_after: float = DEFAULT_SUSPEND_AFTER
    poll_interval: float = 1.0
    notify: bool = True
    cursors: str = "auto"
    full_discovery_interval: float = 10.0
    max_recovery_attempts: int = 100
    retention: Mapping[str, float | None] = field(default_factory=dict)
    max_payload: int = 8 * 1024 * 1024
    serializer: str = "django_durable.payloads.serializer.json_serializer"
    renamed_models: Mapping[str, str] = field(default_factory=dict)
    context: tuple[str, ...] = ()
    redact: str | None = None
    eager: bool = False
    eager_raise_errors: bool = False

    def __post_init__(self) -> None:
        for name, (expected, is_valid) in RULES.items():
            if not is_valid(value := getattr(self, name)):
                raise ImproperlyConfigured(f"DURABLE[{name.upper()!r}] must be {expected}, got {value!r}.")
        try:
            check_identifier("DURABLE['APP_VERSION']", self.app_version, optional=True)
        except InvalidIdentifier as error:
            raise ImproperlyConfigured(str(error)) from None
        for status in self.retention:
            if status not in FINAL_STATUSES:
                raise ImproperlyConfigured(
                    f"The keys of DURABLE['RETENTION'] must be {', '.join(FINAL_STATUSES_BY_NAME)}, "
                    f"got {status!r}."
                )

    @property
    def heartbeat_interval(self) -> float:
        return self.lease / HEARTBEATS_PER_LEASE


KEYS = {f.name.upper(): f.name for f in fields(Settings)}
DURATIONS = ("LEASE", "SUSPEND_AFTER", "POLL_INTERVAL", "FULL_DISCOVERY_INTERVAL")


@lru_cache(maxsize=1)
def settings() -> Settings:
    """Return the current settings, or raise ImproperlyConfigured with the name of the invalid key."""
    given = getattr(django_settings, "DURABLE", {})
    if not isinstance(given, Mapping):
        raise ImproperlyConfigured(f"DURABLE must be a dict, got {given!r}.")
    for key in given:
        if key not in KEYS:
            hint = suggestion(str(key).upper(), sorted(KEYS), "keys")
            raise ImproperlyConfigured(f"DURABLE has no key {key!r}{hint}")
    values = {KEYS[key]: value for key, value in given.items()}
    try:
        for key in given.keys() & DURATIONS:
            values[KEYS[key]] = in_seconds(read_if_text(f"DURABLE[{key!r}]", given[key]))
    except InvalidOption as error:
        raise ImproperlyConfigured(f"{error}.") from None
    if isinstance(retention := values.get("retention"), Mapping):
        values["retention"] = _parse_retention(retention)
    return Settings(**values)


def _parse_retention(given: Mapping[Any, object]) -> dict[str, Any]:
    """Convert DURABLE["RETENTION"] to {status: seconds for which finished runs are kept}.

    A key of the setting can be a name such as "failed" or a value of Status.
    """
    periods = {}
    for name, period in given.items():
        status = FINAL_STATUSES_BY_NAME.get(str(name).lower(), name)
        if status in periods:
            raise ImproperlyConfigured(f"DURABLE['RETENTION'] has two keys for the status {status}.")
        try:
            age = None if period is None else check_age(f"DURABLE['RETENTION'][{name!r}]", period)
        except InvalidOption as error:
            raise ImproperlyConfigured(f"{error}. None keeps these runs forever.") from None
        periods[status] = in_seconds(age)
    return periods


def is_given(key: str) -> bool:
    """Return whether the project sets DURABLE[key], even if only to the default value."""
    return key in getattr(django_settings, "DURABLE", {})


def is_eager_configured() -> bool:
    """Return whether DURABLE["EAGER"] is on. This never raises, so that system checks can report errors."""
    given = getattr(django_settings, "DURABLE", {})
    return isinstance(given, Mapping) and given.get("EAGER") is True


def _clear_cache(*, setting: str, **_: object) -> None:
    if setting == "DURABLE":
        settings.cache_clear()


setting_changed.connect(_clear_cache, dispatch_uid="django_durable.core.conf")
