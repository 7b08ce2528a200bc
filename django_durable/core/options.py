"""Declares the options of a run: how each is validated and stored, and where it can be given."""

# ruff: noqa: RUF009 - _option() returns a field()

import json
import re
from collections.abc import Callable, Container, Mapping, Sequence
from dataclasses import dataclass, field, fields
from datetime import UTC, datetime, timedelta
from enum import Enum, Flag, auto
from functools import cache, partial
from typing import Any, Literal, NamedTuple, get_args

from django_durable.core.retry import MAX_ATTEMPTS
from django_durable.core.validators import (
    check_age,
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
OnDuplicate = Literal["reject", "return_existing", "follow", "replace"]
OnConflict = Literal["return_existing", "reject"]
Check = Callable[[str, Any], Any]  # takes the option's name and a value, and returns the value to use


class CreatedVia(Flag):
    """The ways in which a run can be created, such as by `enqueue()` or by a schedule.

    Each field of `Options` uses these flags to declare where that option is supported.
    """

    ENQUEUE = auto()  # from using()
    SCHEDULE = auto()
    TASK = auto()
    DECORATOR = auto()  # as an argument of @workflow
    HANDLER = auto()  # to a failure handler, from its decorator
    AGAIN = auto()  # "Run again with edited arguments" in the admin


EVERYWHERE = ~CreatedVia(0)
PER_CALL = CreatedVia.ENQUEUE | CreatedVia.AGAIN


class Storage(Enum):
    COLUMN = auto()  # in the run's column of the same name
    HEADER = auto()  # in the header of the same name, as JSON; a duration in whole seconds
    DERIVED = auto()  # converted by `runs.enqueue`; for example, `delay` becomes the column `delay_until`
    NOWHERE = auto()  # It only affects the enqueue itself.


class Declaration(NamedTuple):
    check: Check | None
    storage: Storage
    supported: CreatedVia  # where the option is supported; elsewhere it is rejected or doesn't apply


class UniqueCall(NamedTuple):
    """The deduplication ids and argument hashes that a duplicate of a task's call may have, newest first."""

    ids: Sequence[str]
    hashes: Sequence[str] = ()
    may_join_caller: bool = True  # whether the task may be dropped as a duplicate of the run that enqueues it


def _option(check: Check | None, storage: Storage, supported: CreatedVia = EVERYWHERE, **default: Any) -> Any:
    return field(
        metadata={Declaration: Declaration(check, storage, supported)}, **(default or {"default": None})
    )


def _identifier(kind: str) -> Check:
    return lambda name, value: check_identifier(kind, value)


def _check_choice(choices: tuple[str, ...], name: str, value: object) -> object:
    if value not in choices:
        raise invalid(name, f"one of {choices}", value)
    return value


def _check_time(name: str, value: datetime) -> datetime:
    if not EARLIEST <= check_aware_datetime(name, value) <= LATEST:
        raise invalid(name, f"between the years 1 and {LATEST.year}", value)
    return value.astimezone(UTC)


def _check_keep(name: str, value: object) -> timedelta:
    if (keep := check_age(name, value)) < SHORTEST_KEEP:
        raise invalid(name, "at least a minute", keep.total_seconds())
    return keep


def _check_attributes(name: str, attributes: object) -> object:
    if not isinstance(attributes, Mapping):
        raise invalid(name, "a dict", attributes)
    if not attributes:
        return attributes
    _check_attribute(attributes, _Totals())
    try:
        text = json.dumps(dict(attributes), allow_nan=False, ensure_ascii=False)
        text.encode("utf-8")
    except (TypeError, ValueError, RecursionError) as error:
        raise InvalidOption(f"attributes must be plain JSON values: {error}") from None
    if NUL.search(text):
        raise InvalidOption("attributes contain a NUL character, which PostgreSQL cannot store in JSON")
    return attributes


@dataclass(frozen=True, slots=True, kw_only=True)
class Options:
    """The options of `Workflow.using()` as an object, which you can pass to `enqueue_by_name()`."""

    # None means the default of the workflow function or the queue.
    id: str | None = _option(_identifier("run id"), Storage.COLUMN, CreatedVia.ENQUEUE | CreatedVia.TASK)
    queue: str | None = _option(_identifier("queue name"), Storage.COLUMN)
    priority: int | None = _option(lambda name, value: check_priority(value), Storage.COLUMN)
    partition_key: str | None = _option(check_identifier, Storage.COLUMN)
    limit_key: str | None = _option(check_identifier, Storage.COLUMN)
    deduplication_id: str | None = _option(check_identifier, Storage.COLUMN, PER_CALL | CreatedVia.SCHEDULE)
    delay: timedelta | float | str | None = _option(check_duration, Storage.DERIVED, PER_CALL)
    run_at: datetime | None = _option(_check_time, Storage.DERIVED, PER_CALL | CreatedVia.TASK)
    expires_in: timedelta | float | str | None = _option(
        check_duration, Storage.DERIVED, PER_CALL | CreatedVia.SCHEDULE | CreatedVia.TASK
    )
    expires_at: datetime | None = _option(_check_time, Storage.COLUMN, PER_CALL)
    timeout: timedelta | float | str | None = _option(partial(check_duration, positive=True), Storage.COLUMN)
    deadline: datetime | None = _option(_check_time, Storage.COLUMN, PER_CALL)
    max_attempts: int | None = _option(
        lambda name, value: check_integer(name, value, 1, MAX_ATTEMPTS), Storage.COLUMN
    )
    app_version: str | None = _option(_identifier("app version"), Storage.COLUMN, PER_CALL)
    attributes: Mapping[str, Any] = _option(
        _check_attributes,
        Storage.COLUMN,
        PER_CALL | CreatedVia.SCHEDULE | CreatedVia.TASK,
        default_factory=dict,
    )
    on_conflict: OnConflict = _option(
        partial(_check_choice, get_args(OnConflict)),
        Storage.NOWHERE,
        CreatedVia.ENQUEUE | CreatedVia.TASK,
        default="return_existing",
    )
    on_duplicate: OnDuplicate = _option(
        partial(_check_choice, get_args(OnDuplicate)),
        Storage.DERIVED,
        PER_CALL | CreatedVia.TASK,
        default="reject",
    )
    ordered: bool = _option(
        check_boolean,
        Storage.DERIVED,
        PER_CALL | CreatedVia.DECORATOR | CreatedVia.TASK,
        default=False,
    )
    keep: timedelta | str | None = _option(_check_keep, Storage.HEADER)
    # The rows that the run is about, which `payloads.row_keys` checks. In a decorator, it names parameters.
    about: Any = _option(None, Storage.DERIVED, PER_CALL | CreatedVia.TASK)

    # The remaining fields aren't options. They are worked out during the enqueue.
    times_out_with_parent: bool = True  # Passing timeout=None turns this off.
    templates: Mapping[str, Any] | None = None  # the options from which the keys were derived
    unique_call: UniqueCall | None = None

    def __post_init__(self) -> None:
        self._clean(DECLARATIONS)

    def _clean(self, names: Container[str]) -> None:
        """Validate and normalize the options in `names`. Raise InvalidOption if any two options conflict."""
        for name, default, check in _CHECKS:
            if name in names and (value := getattr(self, name)) is not default:
                object.__setattr__(self, name, check(name, value))
        for one, other in (("delay", "run_at"), ("expires_in", "expires_at")):
            if getattr(self, one) is not None and getattr(self, other) is not None:
                raise InvalidOption(f"{one} and {other} are mutually exclusive; pass only one")
        if self.ordered and self.limit_key is None:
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
        """Whether the run must wait for earlier runs that have the same limit key or deduplication id.

        That is the case with `ordered=True`, or if `on_duplicate` is "follow" or "replace".
        """
        return self.ordered or self.follows_or_replaces

    def changed(self, derived: Mapping[str, Any] | None = None, /, **given: Any) -> Options:
        """Return a copy with these options changed. Raise InvalidOption, with a hint, for an unknown name.

        `derived` has new values for the fields that aren't options.
        """
        for name in given:
            if name not in NAMES:
                raise InvalidOption(f"unknown option {name!r}{suggestion(name, NAMES)}")
        if "timeout" in given:
            given["times_out_with_parent"] = given["timeout"] is not None
        given.update(derived or ())
        options = object.__new__(type(self))  # replace() would validate the other options again.
        for name in self.__dataclass_fields__:
            object.__setattr__(options, name, given[name] if name in given else getattr(self, name))
        options._clean(given)
        return options

    def list_changes(self, defaults: Options) -> dict[str, Any]:
        """Return the options that differ from those in `defaults`, by name."""
        return {name: value for name in NAMES if (value := getattr(self, name)) != getattr(defaults, name)}


DECLARATIONS: dict[str, Declaration] = {
    each.name: each.metadata[Declaration] for each in fields(Options) if each.metadata
}
NAMES = tuple(DECLARATIONS)
_CHECKS = [
    (each.name, each.default, check)
    for each in fields(Options)
    if each.name in DECLARATIONS and (check := DECLARATIONS[each.name].check)
]


@cache
def list_options(via: CreatedVia, storage: Storage | None = None) -> tuple[str, ...]:
    """Return the names of the options that a run accepts when it is created in this way, as by a schedule.

    With `storage`, return only the options that are stored there, for example in a column.
    """
    return tuple(
        name
        for name, each in DECLARATIONS.items()
        if via in each.supported and storage in (None, each.storage)
    )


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
