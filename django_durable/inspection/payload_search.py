"""Finds text in the stored arguments, attributes and errors of runs, as the admin shows them.

The conditions are regular expressions for the stored JSON. They ignore case, and they skip the keys and type
tags that no page shows. For a Celery task, only the display text of the arguments (`argsrepr` and
`kwargsrepr`) is searched, because a caller may have set that text to hide the real values.
"""

import contextlib
import json
import re
from collections import defaultdict
from collections.abc import Callable

from django.db.models import BooleanField, Case, Func, Q, TextField, Value, When
from django.db.models.functions import Cast, Left
from django.db.models.lookups import IRegex

from django_durable.core.adapters import adapters
from django_durable.core.states import Status
from django_durable.declarations import registry
from django_durable.exceptions.messages import legible
from django_durable.models.fields import ErrorCause
from django_durable.runs.stats import IsRetryingStep

# A search reads as much of a payload as the admin's pages do.
INPUT, ERROR = Left("input", 20_000), Left("error", 200_000)
ATTRIBUTES = Cast("attributes", TextField())

ELLIPSIS = "…"
QUOTES = "\"'`“”„‘’"  # noqa: RUF001
IN_STRING = r'(?:[^"\\]|\\.)*'
JSON_STRING = f'"{IN_STRING}"'
PYTHON_STRING = r"'(?:[^'\\]|\\\\'|\\.)*'"  # inside a JSON string
# Values are shown with other punctuation than they are stored with, so any of it matches any other.
PUNCTUATION = r"""(?:[][(){}:,="'\s]|\\[nrt]|\\)+"""
# Matches the serializer's type tags before a non-JSON value, such as a Decimal or a model instance.
TYPE_TAGS = r'(?:\{"\$": ?"[a-z.]+", ?"v": ?(?:\["[^"]*", ?)?)*'
STORED_INSTANCE = r'"\$": ?"model[.a-z]*", ?"v": ?\[("[^"]*"), ?([^]]*), ?"[^"]*"\]'
NEVER_SHOWN = "|".join(
    [
        r'^\{ ?"(args|kwargs)":|\], ?"kwargs":',
        r'"\$": ?"(enum|dataclass|namedtuple|durable\.pydantic)", ?"v": ?\["[^":]*:',
        r'"\$": ?"(decimal|uuid|date|time|datetime|float|tuple|dict|durable\.\w+)", ?"v":( ?\{"iso":)?',
        r'"\$":|, ?"v":|"__\w+":',
    ]
)
SHOWN_INSTANCE = re.compile(r"^\w+\.\w+\(pk=(.+)\)$")  # as the list shows it: shop.Order(pk=7)
CONSTANTS = {"True": "true", "False": "false", "None": "null"}
NO_RUNS = Q(pk__in=[])


def list_workflow_names() -> list[str]:
    """Return the names of all workflows and tasks, including the tasks that this process hasn't used."""
    for path in list(registry.task_paths):
        registry.workflows.knows(path)
    return [each.name for each in registry.workflows]


def to_pattern(text: str) -> str:
    """Escape text for a case-insensitive regular expression, whatever the locale of the database."""

    def in_any_case(letter: re.Match[str]) -> str:
        cases = {letter[0], letter[0].lower(), letter[0].upper()}
        return f"(?:{'|'.join(sorted(cases))})"

    return re.sub(r"[^\W\x00-\x7f]", in_any_case, re.escape(text))


def _to_stored_pattern(text: str) -> str:
    """Build a regular expression for text in a JSON string. An ellipsis in it stands for any text."""
    parts = (
        r"(?:\s|\\[nrt])+".join(to_pattern(json.dumps(word, ensure_ascii=False)[1:-1]) for word in words)
        for words in map(str.split, text.split(ELLIPSIS))
    )
    return IN_STRING.join(parts)


def has_error_text(text: str) -> Q:
    """Build a filter for the runs whose error message contains `text`, which may begin with its class.

    The error can also be that of a step that is being retried.
    """
    in_step = _to_message_pattern(text)
    found = Q(IRegex(ERROR, in_step))
    if shown := re.fullmatch(r"(?:[\w.]+[.:])?(\w+):?\s+(.+)", text, re.DOTALL):
        name, message = to_pattern(shown[1]), _to_message_pattern(shown[2])
        found |= Q(IRegex(ErrorCause("error"), f"{name}$")) & Q(IRegex(ERROR, message))
        in_step += f'|"type": ?"[^"]*{name}".*{message}'
    return Q(error__isnull=False) & found | has_failing_step(in_step)


def _to_message_pattern(text: str) -> str:
    # The key that follows tells the message from an attribute of the exception that has the same name.
    return f'"message": ?"{IN_STRING}{_to_stored_pattern(text)}{IN_STRING}", ?"(notes|cause|traceback)"'


class _IsRetryingStep(IsRetryingStep):
    # OFFSET makes PostgreSQL look up the steps of each run, instead of reading those of all runs at once.
    template = f"{IsRetryingStep.template.removesuffix(')')} OFFSET 0)"
    # A retry record holds each error as a JSON string, whose quotes and backslashes are escaped once more.
    arg_joiner = r""" AND regexp_replace(s.output, '\\(["\\])', '\1', 'g') ~* """


def has_failing_step(pattern: str) -> Q:
    """Build a filter for the runs that are retrying a step whose record matches a regular expression."""
    in_ascii = re.sub(r"[^\x00-\x7f]", lambda each: re.escape(json.dumps(each[0])[1:-1]), pattern)
    return Q(status__in=(Status.PENDING, Status.WAITING)) & Q(_IsRetryingStep("pk", Value(in_ascii)))


def _split_words(text: str) -> list[str]:
    return [word for word in re.split(f"{PUNCTUATION}|{ELLIPSIS}", text) if word]


def _join_words(text: str) -> str:
    """Build a regular expression for shown values. An enum's class and member are stored separately."""
    parts = (PUNCTUATION.join(map(to_pattern, _split_words(part))) for part in text.split(ELLIPSIS))
    return ".*".join(parts).replace(r"\.", r'(?:\.|", ?")')


def has_attribute_text(text: str) -> Q:
    """Build a filter for the runs whose attributes contain `text`, or that have it as `name=value`."""
    if not _split_words(text):
        return NO_RUNS
    pattern = _join_words(text)
    if "=" in text and not text.endswith(("=", ELLIPSIS)):  # `order=47` must not find order 4711.
        pattern = f'"{pattern}"' if text.endswith('"') else f'"{pattern}[]"]*[,}}]'
    return ~Q(attributes={}) & Q(IRegex(ATTRIBUTES, pattern))


def has_argument_text(text: str) -> Q:
    """Build a filter for the runs whose arguments contain `text`."""
    # An equals sign has to be in a string. Otherwise, `order=47` would find a keyword argument 4711.
    is_pair = re.fullmatch(r"\w+ ?=.*", text, re.DOTALL)
    pattern = _to_stored_pattern(text) if is_pair else _join_words(text)
    shown = _replace(_replace(INPUT, STORED_INSTANCE, r"\1(pk=\2)"), NEVER_SHOWN, " ")
    return _search_input(
        text,
        Q(IRegex(INPUT, r'^\{ ?"(args|kwargs)":')) & Q(IRegex(shown, pattern)),  # It may be encrypted.
        lambda args, kwargs: Q(IRegex(args, pattern)) | Q(IRegex(kwargs, pattern)),
    )


def has_argument(name: str, value: str) -> Q:
    """Build a filter for the runs whose argument `name` equals `value`, passed by keyword or by position.

    Model instances are matched by primary key. A collection, an object or a value that has been cut short is
    looked for in all the arguments of the runs that have one with this name.
    """
    value = SHOWN_INSTANCE.sub(r"\1", value)
    key, positions = to_pattern(name), _find_positions(name)
    if re.match(r"[\w.]*[\[({]|[A-Z]\w*\.[A-Z_]+$", value) or value.endswith(ELLIPSIS):
        workflows = [each for names in positions.values() for each in names]
        return (Q(name__in=workflows) | Q(IRegex(INPUT, f"[\"']{key}[\"']:"))) & has_argument_text(value)
    value = CONSTANTS.get(value) or _unquote(value)
    stored = _to_stored_pattern(value)
    as_json = f'{TYPE_TAGS}({stored}|"{stored}")[],}}]'
    literal = next((python for python, each in CONSTANTS.items() if each == value), stored)
    as_python = rf"(\w+\()?({literal}|'{stored}')[],)}}]"

    in_call = Q(IRegex(INPUT, f'"{key}": ?{as_json}')) if name not in ("$", "v") else NO_RUNS
    for position, names in positions.items():
        pattern = rf'^\{{"args": ?\[{_skip(position, JSON_STRING)}{as_json}'
        in_call |= Q(IRegex(INPUT, pattern), name__in=names)

    def in_message(args: Func, kwargs: Func) -> Q:
        found = Q(IRegex(kwargs, f"'{key}': {as_python}"))
        for position, names in positions.items():
            found |= Q(IRegex(args, f"^[[(]{_skip(position, PYTHON_STRING)}{as_python}"), name__in=names)
        return found

    return _search_input(value if _split_words(value) else "args", in_call, in_message)


def _unquote(value: str) -> str:
    if value.startswith('"'):
        with contextlib.suppress(ValueError):
            return legible(json.loads(value))
    return value.strip(QUOTES)


def _search_input(text: str, in_call: Q, in_message: Callable[[Func, Func], Q]) -> Q:
    """Build a filter for the runs whose serialized arguments contain `text` and match a given condition.

    The condition is `in_call` for ordinary runs, and `in_message(args, kwargs)` for Celery tasks.
    """
    words = [word for word in _split_words(text.replace(".", " ")) if word != "pk"]
    if not words:
        return NO_RUNS
    messages = [
        When(
            input__regex=adapter.message_pattern,
            then=in_message(_extract(adapter.args_pattern), _extract(adapter.kwargs_pattern)),
        )
        for adapter in adapters
    ]
    # This is cheap. It also tells the planner that few runs match, so that it doesn't read all by age.
    has_word = Q(IRegex(INPUT, to_pattern(max(words, key=len))))
    return has_word & (
        Q(Case(*messages, default=in_call, output_field=BooleanField())) if messages else in_call
    )


def _extract(pattern: str) -> Func:
    return Func("input", Value(pattern), function="substring", output_field=TextField())


def _replace(text: Func, pattern: str, replacement: str) -> Func:
    arguments = map(Value, (pattern, replacement, "g"))
    return Func(text, *arguments, function="regexp_replace", output_field=TextField())


def _find_positions(name: str) -> dict[int, list[str]]:
    """Return {position: workflow names} for the workflows that have a positional parameter called `name`."""
    positions: dict[int, list[str]] = defaultdict(list)
    for workflow in list_workflow_names():
        names = registry.name_parameters(registry.workflows.list_parameters(workflow) or ())
        for position, each in enumerate(names):
            if each.lower() == name.lower():
                positions[position] += registry.workflows.list_names(workflow)
    return positions


def _skip(count: int, string: str) -> str:
    """Build a regular expression that skips `count` comma-separated values, nested up to four levels deep.

    `string` is the regular expression for a quoted string.
    """
    other, nested = f"][(){{}}{string[0]}", string
    for _ in range(4):
        nested = f"{string}|[[({{](?:[^{other}]|{nested})*[])}}]"
    return f"(?:(?:[^{other},]|{nested})+, ?){{{count}}}" if count else ""
