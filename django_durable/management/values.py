"""Converts the arguments of `durable_enqueue` to the types with which their parameters are annotated."""

import inspect
import json
import math
import re
import shlex
import typing
from annotationlib import Format
from collections import Counter, abc
from collections.abc import Callable
from contextlib import suppress
from dataclasses import is_dataclass
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from types import NoneType, SimpleNamespace, UnionType
from typing import Any, Literal, TypeVar, Union, get_args, get_origin, get_type_hints, is_typeddict
from uuid import UUID

from django.apps import apps
from django.conf import settings
from django.core.exceptions import ValidationError
from django.db import router
from django.db.models import Model
from django.utils import timezone

from django_durable.core.durations import ambiguous, read_age
from django_durable.core.instants import read_date, read_datetime
from django_durable.core.validators import FLAGS
from django_durable.exceptions import InvalidOption
from django_durable.exceptions.messages import quoted
from django_durable.management.arguments import parse_value
from django_durable.payloads.row_keys import build_row_keys, parse_row_key

PYTHON_CONSTANTS = {"True": "true", "False": "false", "None": "null"}


class Number(float):
    """A number from JSON that prints as it was written, because a float would lose some of its digits."""

    def __init__(self, text: str) -> None:
        self.text = text

    def __repr__(self) -> str:
        return self.text


def _to_plain_json(value: Any) -> Any:
    return json.loads(json.dumps(value))


def _read_datetime(text: str) -> datetime:
    moment = read_datetime(text)
    return moment if settings.USE_TZ else timezone.make_naive(moment)


# Each of these takes a text, and raises ValueError or returns None if it is invalid.
READERS: dict[Any, Callable[[str], Any]] = {
    bool: lambda text: FLAGS.get(text.lower()),
    int: int,
    float: lambda text: float(text) if math.isfinite(float(text)) else None,
    Decimal: lambda text: Decimal(text) if math.isfinite(float(text)) else None,
    UUID: UUID,
    date: read_date,
    time: lambda text: time.fromisoformat(f"0{text}" if text.index(":") == 1 else text),
    datetime: _read_datetime,
    timedelta: read_age,
}


def find_annotation(function: Callable[..., Any], name: str) -> Any:
    """Return the type of a keyword argument, or `Any` if it has none."""
    parameters = inspect.signature(function, annotation_format=Format.FORWARDREF).parameters
    rest = next((each for each in parameters.values() if each.kind is each.VAR_KEYWORD), None)
    parameter = parameters.get(name, rest)
    if parameter is None or parameter.annotation is parameter.empty:
        return Any
    # A module may import the names in its annotations only for type checkers.
    models = Counter(model.__name__ for model in apps.get_models())
    names = {
        **vars(typing),
        **{kind.__name__: kind for kind in READERS},
        **{model.__name__: model for model in apps.get_models() if models[model.__name__] == 1},
        **getattr(inspect.unwrap(function), "__globals__", {}),
    }
    try:
        return get_type_hints(SimpleNamespace(__annotations__={name: parameter.annotation}), names)[name]
    except (AttributeError, NameError, SyntaxError, TypeError) as error:
        raise InvalidOption(f"its annotation can't be evaluated ({error})") from None


def convert_text(text: str, annotation: Any) -> Any:
    """Convert what follows `NAME=` on the command line, or raise InvalidOption."""
    value, kinds = parse_value(text, Number), _list_alternatives(annotation)
    if annotation is Any and (reading := _find_other_reading(text, _to_plain_json(value))):
        raise ambiguous(text, [reading, f"{shlex.quote(json.dumps(text, ensure_ascii=False))} for the text"])
    if text == "None" and NoneType in kinds:
        if str in kinds:
            raise ambiguous(text, ["null for no value", "'\"None\"' for the text"])
        return None
    if str in kinds:
        for kind in [] if isinstance(value, str) else [each for each in kinds if each is not str]:
            with suppress(InvalidOption):
                return convert(value, kind)
        return value if isinstance(value, str) else text
    return convert(value, annotation)


def _find_other_reading(text: str, value: Any) -> str | None:
    """Return how to write the value that `text` resembles, if no type says whether it is that or a string."""
    if text in PYTHON_CONSTANTS:
        return f"{PYTHON_CONSTANTS[text]} for the constant"
    if value == text and text.lstrip().startswith(("[", "{", '"')):
        return "valid JSON"
    if type(value) is float and not math.isfinite(value):
        return "a finite number"
    if type(value) in (int, float) and json.dumps(value) != text:
        return f"{value} for the number"
    if value == text and re.fullmatch(r"[-+]?[0-9]*\.?[0-9]+", text):
        return "a valid JSON number"
    return None


def convert(value: Any, annotation: Any) -> Any:
    """Convert a value from JSON to the annotated type, or raise InvalidOption."""
    kinds = _list_alternatives(annotation)
    if (float if type(value) is Number else type(value)) in kinds or Any in kinds:
        return _to_plain_json(value)
    reasons = []
    for kind in [each for each in kinds if each is not NoneType]:
        try:
            if (converted := _convert_to(kind, value)) is not None:
                return converted
        except InvalidOption as error:
            reasons.append(str(error))
        except (TypeError, ValueError, ValidationError) as error:
            if isinstance(value, dict):  # The class has said which of its fields is wrong.
                reasons.append(str(error))
    expected = annotation.__name__ if isinstance(annotation, type) else inspect.formatannotation(annotation)
    raise InvalidOption("; ".join(reasons) or f"{quoted(value)} can't be converted to {expected}")


def _list_alternatives(annotation: Any) -> list[Any]:
    """Return the members of a union, or a list of the one type. Aliases and new types are resolved."""
    for attribute in ("__supertype__", "__value__"):
        if hasattr(annotation, attribute):
            return _list_alternatives(getattr(annotation, attribute))
    if get_origin(annotation) in (Union, UnionType):
        return [kind for each in get_args(annotation) for kind in _list_alternatives(each)]
    return [Any if annotation is object or isinstance(annotation, TypeVar) else annotation]


def _convert_to(annotation: Any, value: Any) -> Any:
    """Return the value as an instance of one type, or None if it can't be one."""
    kind, parts = get_origin(annotation) or annotation, get_args(annotation)
    if kind is Literal:
        return _choose(value, {str(getattr(each, "value", each)): each for each in parts})
    if value is None or not isinstance(kind, type):
        return None
    if isinstance(value, list):
        return _convert_list(kind, parts, value)
    if isinstance(value, dict):
        return _convert_dict(kind, parts, value)
    if issubclass(kind, Enum):
        return _choose(value, {**kind.__members__, **{str(each.value): each for each in kind}})
    if issubclass(kind, Model):
        return _fetch(kind, str(value))
    if kind is str:
        return str(value) if type(value) is int else None
    return READERS[kind](str(value)) if kind in READERS else None


def _choose(value: Any, choices: dict[str, Any]) -> Any:
    for text in (str(value), json.dumps(value)):
        if text in choices:
            return choices[text]
    raise InvalidOption(f"{quoted(value)} is not one of {', '.join(choices)}")


def _convert_list(kind: type, parts: tuple[Any, ...], values: list[Any]) -> Any:
    if kind is tuple and parts and ... not in parts:
        return tuple(convert(each, part) for each, part in zip(values, parts, strict=True))
    for container in (list, tuple, set, frozenset):
        if issubclass(container, kind):
            return container(convert(each, parts[0] if parts else Any) for each in values)
    return None


def _convert_dict(kind: Any, parts: tuple[Any, ...], values: dict[str, Any]) -> Any:
    if hasattr(kind, "model_validate_json"):  # pydantic
        return kind.model_validate_json(json.dumps(values))
    if is_typeddict(kind) or is_dataclass(kind):
        try:
            hints, marked = get_type_hints(kind), get_type_hints(kind, include_extras=True)
        except NameError as error:
            raise InvalidOption(f"the annotations of {kind.__name__} can't be evaluated ({error})") from None
        for name in sorted(getattr(kind, "__required_keys__", set()) - values.keys()):
            if get_origin(marked[name]) is not typing.NotRequired:  # Python overlooks this in a string.
                raise InvalidOption(f"{kind.__name__} needs the key {name!r}")
        return kind(**{name: convert(each, hints.get(name, Any)) for name, each in values.items()})
    if kind in (dict, frozendict, abc.Mapping, abc.MutableMapping):
        of_keys, of_values = parts or (Any, Any)
        items = {convert(key, of_keys): convert(each, of_values) for key, each in values.items()}
        return frozendict(items) if kind is frozendict else items
    return None


def _fetch(kind: type[Model], text: str) -> Model:
    """Return the row that has this primary key, or a key such as "shop.order:7" or "shop.seat:1,2"."""
    model, pk = parse_row_key(text) or (kind, text)
    if model is Model or model._meta.abstract or not issubclass(model, kind):
        raise InvalidOption(f"{quoted(text)} doesn't name a row of {kind.__name__}; write app.model:7")
    key = tuple(pk.split(",", len(model._meta.pk_fields) - 1)) if model._meta.is_composite_pk else pk
    row = model._base_manager.using(router.db_for_write(model)).filter(pk=key).first()
    # A key can also name another database or tenant, whose row this isn't.
    if row is None or (pk != text and build_row_keys(text)[0] not in build_row_keys(row)):
        raise InvalidOption(f"there is no {model._meta.label} {quoted(text)} here")
    return row
