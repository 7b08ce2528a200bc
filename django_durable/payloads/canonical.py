"""Writes a whole value as a short text, which is the same for equal values in every process.

A replay compares the arguments of its calls in this form. It differs from the stored form of a payload, since
a step may take anything. An object that isn't data, such as a client, a function or a queryset, is written as
None, and isn't evaluated. A model instance is written as its label and key.

Hashes of these texts are stored, so the form of a value must never change.
"""

import marshal
from collections import deque
from collections.abc import Callable, Collection, Iterator, Mapping
from contextlib import suppress
from dataclasses import MISSING, dataclass, fields
from datetime import UTC, date, datetime, time, timedelta
from decimal import MAX_EMAX, MAX_PREC, MIN_EMIN, Context, Decimal
from enum import Enum
from functools import partial
from hashlib import sha256
from pathlib import PurePath
from typing import Any, NamedTuple
from uuid import UUID

from django.conf import settings
from django.db.models import Model
from django.tasks import TaskResult
from django.utils.functional import LazyObject, Promise

from django_durable.payloads.classes import get_class_path, is_dataclass, is_namedtuple
from django_durable.payloads.errors import is_recorded
from django_durable.payloads.lazy_instances import Reference
from django_durable.payloads.outlines import DICTS, OPAQUE, build_outline
from django_durable.payloads.pydantic_models import is_model, list_data_fields
from django_durable.payloads.supported_types import STAND_INS, codec_for

LONGEST_TEXT = 64  # characters; a container or a string with a longer text is written as its hash
PART = 1 << 16  # characters of a long string that are encoded at a time
LARGEST_INTEGER = 10**100  # A larger one is written in hexadecimal, for which Python has no limit.
# How a container's members are arranged
IN_ORDER, UNORDERED, PAIRS = "[", "{", ":"
ARRANGEMENTS: dict[type, str] = {
    **dict.fromkeys((list, tuple, deque), IN_ORDER),
    **dict.fromkeys((set, frozenset), UNORDERED),
    **dict.fromkeys((*DICTS, frozendict), PAIRS),
}
PLAIN_FACTORIES = (None, list, dict, set, tuple, frozenset, frozendict)
EXACT = Context(prec=MAX_PREC, Emax=MAX_EMAX, Emin=MIN_EMIN, traps=[])
NEEDS_FIELDS = object()  # stands for a pydantic factory that takes the other fields


class Field(NamedTuple):
    name: str
    default: Any = MISSING
    factory: Any = None


class Known(NamedTuple):
    """What an earlier call has written for an argument."""

    text: str = ""
    checksum: bytes = b""
    is_repeated: bool = False


@dataclass(slots=True)
class Container:
    """A value with members, which `CanonicalWriter` has yet to write."""

    arrangement: str
    members: list[Any]  # For pairs, the keys are followed by the values.


class CanonicalWriter:
    """Writes the values of one call, and notes the `fields` of the dataclasses and similar classes in them.

    A deploy may add or rename fields. With the `earlier` fields, such an instance gets its earlier text.
    A value must not change while the writer is in use.
    """

    def __init__(
        self, is_own_class: Callable[[type], bool], earlier: Mapping[str, list[str]] = frozendict()
    ) -> None:
        self.fields: dict[str, list[str]] = {}  # by the name of their class
        self.is_complete = True  # whether every value was data
        self._is_plain = True  # whether a value had only plain data, and no huge text or shared part
        self._is_own_class = is_own_class
        self._earlier = earlier
        self._written: dict[int, tuple[str, Any]] = {}  # by id, with the value, so that its id isn't reused
        self._records: dict[int, tuple[list[Field], bool]] = {}  # by the id of their class

    def write_argument(self, value: Any, known: dict[int, Known]) -> str:
        """Like `write()`, but plain data that is passed again and again needs only a quick checksum.

        `known` is by id, which only suggests that a value is the same.
        """
        if type(value) is not list and type(value) is not dict:
            return self.write(value)
        earlier, checksum = known.get(id(value), Known()), b""
        if earlier.is_repeated:
            with suppress(ValueError):  # It now has other objects.
                checksum = sha256(marshal.dumps(value)).digest()
        if checksum and checksum == earlier.checksum:
            self._written[id(value)] = earlier.text, value
            return earlier.text
        self._is_plain = True
        text = self.write(value)
        known[id(value)] = Known(text, checksum, is_repeated=self._is_plain and text == earlier.text)
        return text

    def write(self, value: Any) -> str:
        """Return the text of a value.

        This takes one pass, however often a container is shared, and calls no function for plain data.
        """
        texts: list[str] = []
        members: Iterator[Any] = iter([value])
        outer: list[tuple[Iterator[Any], list[str], str, Any]] = []
        written = self._written
        while True:
            for member in members:
                kind = type(member)  # isinstance() would evaluate a lazy object.
                if kind is str and len(member) <= LONGEST_TEXT:
                    texts.append(ascii(member))
                elif member is None or (kind is int and abs(member) < LARGEST_INTEGER):
                    texts.append(f"{member}")
                elif kind is float or kind is bool:
                    # The last digit of a sum depends on its order. Adding zero removes the sign of -0.0.
                    texts.append(f"{member + 0.0:.0f}" if member % 1 == 0 else f"{member + 0.0:.15g}")
                elif id(member) in written:
                    texts.append(written[id(member)][0])
                    self._is_plain = False
                else:
                    # A metaclass can make its classes unhashable.
                    if arrangement := ARRANGEMENTS.get(kind) if type(kind) is type else None:
                        # Copy the members, because a step on another thread may be changing them.
                        copied = member.copy() if arrangement == PAIRS else None
                        inner = [*member] if copied is None else [*copied, *copied.values()]
                    elif isinstance(found := self._take_apart(member), Container):
                        arrangement, inner = found.arrangement, found.members
                    else:
                        written[id(member)] = found, member
                        texts.append(found)
                        continue
                    written[id(member)] = "itself", member
                    outer.append((members, texts, arrangement, member))
                    members, texts = iter(inner), []
                    break
            else:
                if not outer:
                    return texts[0]
                parts = texts
                members, texts, arrangement, member = outer.pop()
                if arrangement == PAIRS:
                    parts = [*map(PAIRS.join, zip(parts, parts[len(parts) // 2 :], strict=False))]
                text = f"{arrangement}{','.join(parts if arrangement == IN_ORDER else sorted(parts))}]"
                if len(text) > LONGEST_TEXT:
                    text = sha256(text.encode()).hexdigest()
                written[id(member)] = text, member
                texts.append(text)

    def _take_apart(self, value: Any) -> Container | str:
        """Return the text or the members of a value that isn't plain data."""
        kind: Any = type(value)
        self._is_plain &= kind is str and len(value) < PART
        if id(kind) in self._records:
            return self._take_record_apart(value)
        if kind is Reference:
            return Container(IN_ORDER, [*value._reference[:2]])  # It keeps its label if the model is renamed.
        if kind.__class__.__hash__ is None or issubclass(kind, LazyObject):
            return self._leave_out()
        if issubclass(kind, Promise):  # The arguments of `gettext_lazy()`, for example, identify its result.
            return Container(IN_ORDER, [*value.__reduce__()[1][1:3]])
        if issubclass(kind, Model):
            key = [vars(value).get(field.attname) for field in value._meta.pk_fields]
            return Container(IN_ORDER, [value._meta.label, key[0] if len(key) == 1 else key])
        if issubclass(kind, BaseException):  # Its stored form has a traceback, which differs in a replay.
            return Container(IN_ORDER, [*value.args]) if is_recorded(value) else self._leave_out()
        if issubclass(kind, Enum):
            # A model's field holds either a member of its choices or that member's value.
            return self.write(value._value_ if issubclass(kind, str | int) else value._name_)
        if (text := _write_scalar(value, STAND_INS.get(get_class_path(kind), kind))) is not None:
            return text
        if issubclass(kind, TaskResult):  # Its other fields follow the task's progress.
            return self.write(value.id)
        if is_namedtuple(kind) or list_data_fields(kind):
            self._records[id(kind)] = _list_fields(kind), self._is_own_class(kind)
            return self._take_record_apart(value)
        if is_dataclass(kind):  # It has an identity of its own, so a step may change it.
            outline, unknown = build_outline(value), self._leave_out()
            return unknown if OPAQUE in outline else self.write(outline)
        return self._apply_codec(value)

    def _take_record_apart(self, record: Any) -> Container:
        """Return the fields of a dataclass, a named tuple or a pydantic model."""
        kind = type(record)
        declared, is_own = self._records[id(kind)]
        has_fields_set = hasattr(kind, "__pydantic_fields_set__")
        given = record.__pydantic_fields_set__ if has_fields_set else ()
        read = vars(record).get if has_fields_set else partial(getattr, record)  # Pydantic might warn.
        values = {
            # A library's factory may note the time, as in the messages of an agent.
            name: read(name, None) if is_own or factory in PLAIN_FACTORIES or name in given else None
            for name, _, factory in declared
        }
        known = self.fields.setdefault(kind.__qualname__, [])
        known += [name for name in values if name not in known]
        if self._earlier and (earlier := self._find_earlier_fields(kind.__qualname__, values)):
            self._restore_fields(record, values, earlier)
        if has_fields_set:
            values |= record.__pydantic_extra__ or {}
        return Container(PAIRS, [*values, *values.values()])

    def _find_earlier_fields(self, name: str, fields: Collection[str]) -> list[str] | None:
        if name in self._earlier:
            return self._earlier[name]
        # The class may have been renamed.
        return max(filter(set(fields).issuperset, self._earlier.values()), key=len, default=None)

    def _restore_fields(self, record: Any, values: dict[str, Any], earlier: list[str]) -> None:
        """Make an instance's `values` as they were before its class gained, lost or renamed any fields."""
        declared, is_own = self._records[id(type(record))]
        gained = {each.name: values.pop(each.name) for each in declared if each.name not in earlier}
        lost = [name for name in earlier if name not in values]
        if lost and set(lost) <= set(getattr(record, "__dict__", ())):
            # A stored value keeps the fields that were removed. Its new ones were filled as it was loaded.
            values |= {name: vars(record)[name] for name in lost}
            return
        given = [
            each.name
            for each in declared
            if each.name in gained and not self._is_default(each, gained[each.name], is_own=is_own)
        ]
        # A field with a value of its own is the likeliest to have replaced a lost one.
        replacements = [*dict.fromkeys([*given, *gained])][: len(lost)]
        values |= zip(lost, (gained[each] for each in gained if each in replacements), strict=False)
        values |= {each: gained[each] for each in given if each not in replacements}

    def _is_default(self, field: Field, value: Any, *, is_own: bool) -> bool:
        if field.factory is None:
            return field.default is not MISSING and self.are_equal(value, field.default)
        if field.factory is NEEDS_FIELDS or not (is_own or field.factory in PLAIN_FACTORIES):
            return True
        default = field.factory()
        return self.are_equal(value, default) or not self.are_equal(default, field.factory())

    def are_equal(self, one: Any, other: Any) -> bool:
        return one is other or self.write(one) == self.write(other)

    def _apply_codec(self, value: Any) -> str:
        codec = codec_for(type(value))
        if codec is None:
            return self._leave_out()
        try:
            first, second = codec.dump(value), codec.dump(value)
        except TypeError, ValueError:  # It can't be stored, but a step may take it.
            return self._leave_out()
        text = self.write(first)
        return text if text == self.write(second) else self._leave_out()  # The codec may encrypt.

    def _leave_out(self) -> str:
        self.is_complete = False
        return "None"


def _list_fields(kind: Any) -> list[Field]:
    if is_namedtuple(kind):
        return [Field(name, kind._field_defaults.get(name, MISSING)) for name in kind._fields]
    if is_model(kind):
        return [
            Field(
                name,
                MISSING if each.is_required() else each.default,
                NEEDS_FIELDS if each.default_factory_takes_validated_data else each.default_factory,
            )
            for name, each in kind.model_fields.items()
        ]
    return [
        Field(each.name, each.default, None if each.default_factory is MISSING else each.default_factory)
        for each in fields(kind)
        if each.name in list_data_fields(kind)
    ]


def _write_scalar(value: Any, kind: type) -> str | None:
    if issubclass(kind, str):
        text = str.__str__(value)
        return ascii(text) if len(text) <= LONGEST_TEXT else _hash_text(text)
    if kind is bytes or kind is bytearray:
        return f"b{sha256(value).hexdigest()}"
    if kind is int:
        return hex(value)
    if kind is Decimal:
        number = value.normalize(EXACT) if value else Decimal(0)
        return f"{number:f}" if abs(number.adjusted()) < 100 else str(number)
    if kind is datetime and value.utcoffset() is not None:
        return str(value - datetime(2000, 1, 1, tzinfo=UTC)) + " since 2000"
    if kind is time:  # The offset of a zone depends on the host's time zone database.
        return str(value.replace(tzinfo=None))
    if kind in (datetime, date, timedelta, UUID, range, complex):
        return str(value)
    return _write_path(value) if issubclass(kind, PurePath) else None


def _hash_text(text: str) -> str:
    hasher = sha256()
    for start in range(0, len(text), PART):
        hasher.update(text[start : start + PART].encode(errors="surrogatepass"))
    return f"'{hasher.hexdigest()}"


def _write_path(path: PurePath) -> str:
    """Write a path without the project's folder, which may be a new one in each deploy."""
    if path.is_absolute():
        project = getattr(settings, "BASE_DIR", None) or path.parent
        path = path.relative_to(project) if path.is_relative_to(project) else path
    return f"path {path.as_posix()!a}"
