"""Turns a search term, such as "order=4711" or "error:Declined", into a condition on runs.

For a Celery task, only the display text of the arguments (`argsrepr` and `kwargsrepr`) is searched, because a
caller may have set that text to hide the real values.
"""

from __future__ import annotations

import contextlib
import json
import re
from collections import defaultdict
from collections.abc import Callable, Mapping
from typing import Any

from django.db.models import BooleanField, Case, Func, Q, TextField, Value, When
from django.db.models.functions import Cast, Left
from django.db.models.lookups import Contains, Exact, Regex

from django_durable import registry
from django_durable.core.adapters import adapters
from django_durable.core.options import Options
from django_durable.core.states import RETRYING, Status
from django_durable.database.statements import LAST_LETTER
from django_durable.exceptions import InvalidOption
from django_durable.inspection.arguments import list_parameters, name_positions
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.about import is_about
from django_durable.models.fields import ErrorCause, ErrorType
from django_durable.payloads.errors import RETRIES_EXHAUSTED
from django_durable.payloads.row_keys import build_row_keys
from django_durable.runs.reasons.causes import format_error_type
from django_durable.runs.stats import IsRetryingStep, has_status
from django_durable.runs.stops import format_mark

MAX_QUEUES = 1000  # queues in which a deduplication id is searched
INDEXED = ("exact", "prefix", "key", "partition", "limit")  # tried in this order
# These reveal payloads, so they need the permission to view them.
IN_PAYLOADS = ("argument", "text", "anywhere")
SCANNED = ("name", "queue", "error", "contains", *IN_PAYLOADS)
KINDS = (*INDEXED, "attribute", "about", "stopped", *SCANNED)
UPPERCASE_UUID = re.compile(r"[0-9A-F][0-9A-F-]{7,35}")

SEARCHED_CHARACTERS = 1000  # how much of the arguments and of the error a search reads
JSON_STRING = r'"(?:[^"\\]|\\.)*"'
PYTHON_STRING = r"'(?:[^'\\]|\\\\'|\\.)*'"  # inside a JSON string
# Matches the serializer's type tags before a non-JSON value, such as a Decimal or a model instance.
TYPE_TAGS = r'(?:\{"\$": ?"[a-z.]+", ?"v": ?(?:\["[^"]*", ?)?)*'
SHOWN_INSTANCE = re.compile(r"^\w+\.\w+\(pk=(.+)\)$")  # as the list shows it: shop.Order(pk=7)
CONSTANTS = {"True": "true", "False": "false", "None": "null"}


def with_kind(term: str, using: str, *, payloads: bool = False, attributes: bool = True) -> str:
    """Return the search term with a prefix that says what to search, such as "queue:mail" for "mail".

    The prefix ensures that the term means the same when the search is repeated. The flags say whether the
    user may search the `payloads` (arguments and error messages) and `attributes` of runs.
    """
    term = term.strip()
    named, colon, rest = term.partition(":")
    if colon and named in KINDS:
        is_allowed = attributes if named == "attribute" else payloads or named not in IN_PAYLOADS
        return term if is_allowed else f"contains:{rest}"
    if colon and named == "id":
        return _first_match(rest, ("exact",), using) or f"prefix:{rest}"
    if attributes and term.find("=") > 0:
        found = _first_match(term, ("exact",), using)
        return found or f"{'anywhere' if payloads else 'attribute'}:{term}"
    term = term.removeprefix("…")  # Links to other runs show only the end of an id.
    found = _first_match(term, INDEXED, using) or _guess_filter(term, using)
    if not found and UPPERCASE_UUID.fullmatch(term):
        found = _first_match(term.lower(), ("exact", "prefix"), using)
    if not any(map(str.isalnum, term)):
        return found or f"exact:{term}"
    return found or f"{'text' if payloads else 'contains'}:{term}"


def _first_match(text: str, kinds: tuple[str, ...], using: str) -> str | None:
    runs = WorkflowStatus.objects.using(using)
    terms = (f"{kind}:{text}" for kind in kinds)
    return next((term for term in terms if runs.filter(matches_search(term, using)).exists()), None)


def _guess_filter(text: str, using: str) -> str | None:
    """Guess the prefix for a bare search term, for example turning "mail" into "queue:mail".

    Return None unless the text names a model instance, a workflow, a queue or an exception class.
    """
    with contextlib.suppress(InvalidOption):
        return f"about:{build_row_keys(text)[0]}"
    if text in list_workflow_names():
        return f"name:{text}"
    if Queue.objects.using(using).filter(pk=text).exists():
        return f"queue:{text}"
    return _first_match(text, ("error",), using) if text.isidentifier() else None


def parse_search(term: str, using: str) -> tuple[str, str]:
    """Split a search term into what to search, which is one of KINDS, and the text to search for."""
    kind, text = map(str.strip, with_kind(term, using, payloads=True).split(":", 1))
    would_match_all = not text and kind in ("prefix", "anywhere", "contains", "text")
    return "exact" if would_match_all else kind, text


def matches_search(term: str, using: str, *, retrying: bool = False) -> Q:
    """Build a filter for the runs that a search term finds. Only `with_kind()` restricts what is searched.

    With `retrying`, a search for an error or for text also finds the runs that are being retried, by the name
    of the failing step or the class of its error.
    """
    found = _build_search(*parse_search(term, using), using)
    kind, _colon, text = term.partition(":")
    if retrying and kind in ("error", "contains", "text") and text.strip():
        return found | (has_status(RETRYING) & _is_retrying(text.strip()))
    return found


def _build_search(kind: str, text: str, using: str) -> Q:
    key, _equals, value = map(str.strip, text.partition("="))
    match kind:
        case "prefix":
            return _begins(text)
        case "key":
            queues = list(Queue.objects.using(using).values_list("name", flat=True)[:MAX_QUEUES])
            return Q(queue__in=queues, deduplication_id=text)
        case "partition" | "limit":
            return Q((f"{kind}_key", text))
        case "name" | "queue":
            return Q((kind, text))
        case "error":
            return has_error(text)
        case "about":
            return is_about([text])
        case "stopped":
            return Q(status=Status.DELAYED, error__contains=format_mark(text))
        case "attribute":
            return has_attribute(text)
        case "argument":
            return _has_argument(key, value)
        case "anywhere":
            return has_attribute(text) | _has_argument(key, value) | _build_search("text", text, using)
        case "contains":
            return _has_name_or_topic(text)
        case "text":
            return _has_name_or_topic(text) | _has_text(text)
    return Q(pk=text)


def _has_name_or_topic(text: str) -> Q:
    return Q(pk__contains=text) | Q(name__contains=text) | Q(status=Status.WAITING, wait_topic__contains=text)


def has_error(name: str) -> Q:
    """Build a filter for the runs that failed with the given exception.

    A plain class name, such as "Declined", is compared with the error's root cause. A full path, such as
    "shop:Declined", must match the type of the stored error itself.
    """
    cause = Q(Exact(ErrorCause("error"), Value(format_error_type(name))))
    if ":" not in name:
        return cause & Q(status=Status.ERROR)
    stored = Q(Exact(ErrorType("error"), Value(name)))
    return stored if name == RETRIES_EXHAUSTED else cause & stored  # Only the cause has an index.


def _is_retrying(name: str) -> Q:
    """Build a filter for the runs that are being retried, where `name` is the failing step or error class."""
    # A retry record holds each error as a JSON string, in which the quotes are escaped.
    error = rf'"\{{\\"type\\": ?\\"([^"]*[:.])?{re.escape(name)}\\"'
    step = re.escape(f'"step": {json.dumps(name)}')
    in_step = IsRetryingStep("pk", Value(f"{error}|{step}"))
    return Q(Exact(ErrorCause("error"), Value(name)), status=Status.DELAYED) | Q(in_step)


def _begins(term: str) -> Q:
    """Match an id prefix with a range, because an index in the database's collation cannot serve LIKE."""
    return Q(pk__gte=term, pk__lt=term + LAST_LETTER, pk__startswith=term)


def has_attribute(term: str) -> Q:
    """Build a filter for the runs whose `attributes` match a search term of the form `name=value`.

    `order=4711` finds either the number or the string, and `customer.id=7` looks inside a nested dict.
    """
    path, _equals, value = map(str.strip, term.partition("="))
    values = [value]
    with contextlib.suppress(ValueError, RecursionError):
        values.append(json.loads(value))
    wanted = Q(pk__in=[])
    for each in values:
        # No run can have a value that `using()` rejects, such as NaN.
        with contextlib.suppress(InvalidOption):
            wanted |= has_attributes(_nested(path.split("."), each))
    return wanted


def has_attributes(attributes: Mapping[str, Any]) -> Q:
    """Build a filter for the runs whose `attributes` contain these, with the same keys and types."""
    contains = Q(attributes__contains=Options(attributes=attributes).attributes)
    # The redundant condition lets PostgreSQL use the partial index.
    return contains & ~Q(attributes={}) if attributes else contains


def _nested(keys: list[str], value: Any) -> Any:
    for key in reversed(keys):
        value = {key: value}
    return value


def list_workflow_names() -> list[str]:
    """Return the names of all workflows and tasks, including the tasks that this process hasn't used."""
    for path in list(registry.task_paths):
        registry.workflows.knows(path)
    return [each.name for each in registry.workflows]


def _has_text(text: str) -> Q:
    stored = _escape(text)
    others = (Left("error", SEARCHED_CHARACTERS), Cast("attributes", TextField()))
    in_others = Q(*(Contains(column, stored) for column in others), _connector=Q.OR)
    return in_others | _search_input(
        stored, Q(Value(True)), lambda args, kwargs: Q(Contains(args, stored)) | Q(Contains(kwargs, stored))
    )


def _has_argument(name: str, value: str) -> Q:
    """Build a filter for the runs whose argument `name` equals `value`, passed by keyword or by position.

    This works for scalar values, and for model instances, which are matched by primary key.
    """
    value = SHOWN_INSTANCE.sub(r"\1", value).strip("'\"")
    value = CONSTANTS.get(value, value)
    stored, key, positions = re.escape(_escape(value)), re.escape(name), _find_positions(name)
    as_json = f'{TYPE_TAGS}({stored}|"{stored}")[],}}]'
    literal = next((python for python, each in CONSTANTS.items() if each == value), stored)
    as_python = rf"(\w+\()?({literal}|'{stored}')[],)}}]"

    in_call = Q(input__regex=f'"{key}": ?{as_json}')
    for position, names in positions.items():
        in_call |= Q(name__in=names, input__regex=rf'^\{{"args": ?\[{_skip(position, JSON_STRING)}{as_json}')

    def in_message(args: Func, kwargs: Func) -> Q:
        found = Q(Regex(kwargs, f"'{key}': {as_python}"))
        for position, names in positions.items():
            found |= Q(Regex(args, f"^[[(]{_skip(position, PYTHON_STRING)}{as_python}"), name__in=names)
        return found

    return _search_input(_escape(value), in_call, in_message)


def _search_input(text: str, in_call: Q, in_message: Callable[[Func, Func], Q]) -> Q:
    """Build a filter for the runs whose serialized arguments contain `text` and match a given condition.

    The condition is `in_call` for ordinary runs, and `in_message(args, kwargs)` for Celery tasks.
    """
    messages = [
        When(
            input__regex=adapter.message_pattern,
            then=in_message(_extract(adapter.args_pattern), _extract(adapter.kwargs_pattern)),
        )
        for adapter in adapters
    ]
    # Outside the CASE, this also tells the planner that few runs match, so that it doesn't read all by age.
    contains_text = Q(Contains(Left("input", SEARCHED_CHARACTERS), text))
    return contains_text & (
        Q(Case(*messages, default=in_call, output_field=BooleanField())) if messages else in_call
    )


def _extract(pattern: str) -> Func:
    return Func("input", Value(pattern), function="substring", output_field=TextField())


def _escape(text: str) -> str:
    return json.dumps(text, ensure_ascii=False)[1:-1]


def _find_positions(name: str) -> dict[int, list[str]]:
    """Return {position: workflow names} for the workflows that have a positional parameter called `name`."""
    positions: dict[int, list[str]] = defaultdict(list)
    for workflow in list_workflow_names():
        names = name_positions(workflow, len(list_parameters(workflow) or ()))
        if name in names:
            positions[names.index(name)] += [workflow, *registry.workflows.get(workflow).aliases]
    return positions


def _skip(count: int, string: str) -> str:
    """Build a regular expression that skips `count` comma-separated values, nested up to four levels deep.

    `string` is the regular expression for a quoted string.
    """
    other, nested = f"][(){{}}{string[0]}", string
    for _ in range(4):
        nested = f"{string}|[[({{](?:[^{other}]|{nested})*[])}}]"
    return f"(?:(?:[^{other},]|{nested})+, ?){{{count}}}" if count else ""
