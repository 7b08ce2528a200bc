"""The options that using() accepts for an enqueue. Each value is validated immediately."""

from __future__ import annotations

import json
import re
from collections.abc import Mapping
from dataclasses import dataclass, field, fields, replace
from datetime import UTC, datetime, timedelta
from typing import Any, Literal, get_args

from django_durable.core.retry import MAX_ATTEMPTS
from django_durable.core.validators import (
    check_aware_datetime,
    check_boolean,
    check_duration,
    check_identifier,
    check_integer,
    check_priority,
    invalid,
)
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted, suggestion

MAX_DEPTH = 100  # the deepest nesting of attributes
# The maximum number of values in a run's attributes. A list that appears ten times counts ten times.
MAX_VALUES = 100_000
MAX_CHARACTERS = 128 * 1024 * 1024  # in their strings; no DURABLE["MAX_PAYLOAD"] allows more
NUL = re.compile(r"(?<!\\)(?:\\\\)*\\u0000")  # a NUL escaped as JSON, unless the backslash is itself escaped
# A datetime in this range can be read back in any session time zone, and LONGEST_DURATION can be added to it.
EARLIEST, LATEST = datetime(1, 1, 3, tzinfo=UTC), datetime(9899, 12, 31, tzinfo=UTC)
SHORTEST_KEEP = timedelta(minutes=1)  # A caller needs some time to read the result.
IDENTIFIERS = {
    "id": "run id",
    "queue": "queue name",
    "partition_key": "partition_key",
    "limit_key": "limit_key",
    "deduplication_id": "deduplication_id",
    "app_version": "app version",
}
OnDuplicate = Literal["reject", "return_existing", "follow", "replace"]
CHOICES = {"on_conflict": ("return_existing", "reject"), "on_duplicate": get_args(OnDuplicate)}


@dataclass(frozen=True, slots=True, kw_only=True)
class Options:
    """The options of one enqueue. None means the default of the workflow function or the queue."""

    id: str | None = None
    queue: str | None = None
    priority: int | None = None
    partition_key: str | None = None
    limit_key: str | None = None
    deduplication_id: str | None = None
    delay: timedelta | float | None = None
    run_at: datetime | None = None
    expires_in: timedelta | float | None = None
    expires_at: datetime | None = None
    timeout: timedelta | float | None = None
    deadline: datetime | None = None
    max_attempts: int | None = None
    app_version: str | None = None
    attributes: Mapping[str, Any] = field(default_factory=dict)
    on_conflict: Literal["return_existing", "reject"] = "return_existing"
    on_duplicate: OnDuplicate = "reject"
    ordered: bool = False
    keep: timedelta | float | None = None
    about: Any = None  # the rows that the run is about, as `payloads.row_keys` accepts them
    # Whether the run inherits its parent's deadline. Passing timeout=None turns this off.
    inherits_deadline: bool = True

    def __post_init__(self) -> None:
        for name, kind in IDENTIFIERS.items():
            check_identifier(kind, getattr(self, name), optional=True)
        if self.priority is not None:
            check_priority(self.priority)
        if self.max_attempts is not None:
            check_integer("max_attempts", self.max_attempts, 1, MAX_ATTEMPTS)
        for name in ("delay", "expires_in", "timeout", "keep"):
            if (value := getattr(self, name)) is not None:
                object.__setattr__(self, name, check_duration(name, value, positive=name == "timeout"))
        if isinstance(self.keep, timedelta) and self.keep < SHORTEST_KEEP:
            raise invalid("keep", "at least a minute", self.keep.total_seconds())
        for name in ("run_at", "expires_at", "deadline"):
            if (value := getattr(self, name)) is not None:
                if not EARLIEST <= check_aware_datetime(name, value) <= LATEST:
                    raise invalid(name, f"between the years 1 and {LATEST.year}", value)
                object.__setattr__(self, name, value.astimezone(UTC))
        for one, other in (("delay", "run_at"), ("expires_in", "expires_at")):
            if getattr(self, one) is not None and getattr(self, other) is not None:
                raise InvalidOption(f"{one} and {other} are mutually exclusive; pass only one")
        for name, allowed in CHOICES.items():
            if getattr(self, name) not in allowed:
                raise invalid(name, f"one of {allowed}", getattr(self, name))
        _check_attributes(self.attributes)
        if check_boolean("ordered", self.ordered) and self.limit_key is None:
            raise InvalidOption(
                'ordered=True needs a limit key whose runs to order, as in limit_key="user:{user_id}"'
            )
        if self.ordered and self.follows_or_replaces:
            raise InvalidOption(
                f"ordered=True executes every call, and on_duplicate={self.on_duplicate!r} drops older ones; "
                "pass only one"
            )

    @property
    def follows_or_replaces(self) -> bool:
        return self.on_duplicate in ("follow", "replace")

    @property
    def takes_turns(self) -> bool:
        """Whether the run may have to wait until other runs have stopped."""
        return self.ordered or self.follows_or_replaces

    def changed(self, **given: Any) -> Options:
        """Return a copy with these options changed. Raise InvalidOption, with a hint, for an unknown name."""
        for name in given:
            if name not in NAMES:
                raise InvalidOption(f"unknown option {name!r}{suggestion(name, NAMES)}")
        if "timeout" in given:
            given["inherits_deadline"] = given["timeout"] is not None
        return replace(self, **given)


NAMES = tuple(f.name for f in fields(Options) if f.name != "inherits_deadline")


def _check_attributes(attributes: object) -> None:
    if not isinstance(attributes, Mapping):
        raise invalid("attributes", "a dict", attributes)
    _check_attribute(attributes, _Totals())
    try:
        text = json.dumps(dict(attributes), allow_nan=False, ensure_ascii=False)
        text.encode("utf-8")
    except (TypeError, ValueError, RecursionError) as error:
        raise InvalidOption(f"attributes must be plain JSON values: {error}") from None
    if NUL.search(text):
        raise InvalidOption("attributes contain a NUL character, which PostgreSQL cannot store in JSON")


@dataclass(slots=True)
class _Totals:
    values: int = -1  # The dict of attributes itself doesn't count.
    characters: int = 0

    def add(self, value: object) -> None:
        self.values += 1
        if isinstance(value, str):
            self.characters += len(value)
        elif isinstance(value, Mapping):
            self.characters += sum(len(key) for key in value if isinstance(key, str))
        if self.values > MAX_VALUES or self.characters > MAX_CHARACTERS:
            limit = f"{MAX_VALUES} values" if self.values > MAX_VALUES else f"{MAX_CHARACTERS} characters"
            raise InvalidOption(
                f"attributes must not contain more than {limit}; pass large data as arguments"
            )


def _check_attribute(value: object, totals: _Totals, levels: int = MAX_DEPTH) -> None:
    totals.add(value)
    if isinstance(value, Mapping):
        if not all(isinstance(key, str) for key in value):
            raise InvalidOption(f"attributes must have only strings as keys, got {quoted(list(value))}")
        value = list(value.values())
    if isinstance(value, list | tuple):
        if levels == 0:
            raise InvalidOption(f"attributes must not be nested deeper than {MAX_DEPTH} levels")
        for part in value:
            _check_attribute(part, totals, levels - 1)
