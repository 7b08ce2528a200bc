"""Turns a search term, such as "order=4711" or "error:Declined", into a condition on runs.

A prefix says what to search. A term without one finds all that it could mean, among what the user may see.
"""

import contextlib
import json
import re
from datetime import datetime
from functools import reduce
from operator import and_, or_

from django.db.models import Q, Value
from django.db.models.lookups import Exact, IRegex

from django_durable.core.states import RETRYING, Status
from django_durable.database.statements import LAST_LETTER
from django_durable.declarations.registry import workflows
from django_durable.exceptions import InvalidOption
from django_durable.inspection.attribute_search import Families, find_families, has_attribute
from django_durable.inspection.payload_search import (
    ELLIPSIS,
    JSON_STRING,
    NO_RUNS,
    QUOTES,
    has_argument,
    has_argument_text,
    has_attribute_text,
    has_error_text,
    has_failing_step,
    list_workflow_names,
    to_pattern,
)
from django_durable.models import Queue, WorkflowStatus
from django_durable.models.about import is_about
from django_durable.models.fields import ErrorCause, ErrorType
from django_durable.models.workflow import HAS_STOPPED
from django_durable.payloads.errors import RETRIES_EXHAUSTED
from django_durable.payloads.row_keys import build_row_keys
from django_durable.runs.reasons.causes import format_error_type
from django_durable.runs.stats import has_status
from django_durable.runs.stops import format_mark

LONGEST_TEXT = 1000  # Only this much of a term is compared, because it becomes a regular expression.
KEYS = ("prefix", "key", "partition", "limit")
INDEXED = ("exact", *KEYS, "attribute", "about", "stopped")
# What a term without a prefix becomes. The second adds attributes, and the third arguments and errors too.
BROAD = ("contains", "unredacted", "anywhere")
IN_PAYLOADS = ("argument", "text", "anywhere")
IN_ATTRIBUTES = ("attribute", "unredacted")
SCANNED = ("name", "queue", "error", "argument", "text", *BROAD)
KINDS = (*INDEXED, *SCANNED)
ERROR_CLASS = re.compile(r"[\w.]+:[\w.<>]+|([\w.]+\.)?_*[A-Z]\w*[a-z]\w*")
# The strings, the brackets and the commas between pairs, in a text such as `items=[1, 2], order=7, no…`.
PAIR_SYNTAX = re.compile(rf"{JSON_STRING}|[][(){{}}]|,\s+(?=\w+ ?=|\w*{ELLIPSIS}$)")


def with_kind(term: str, using: str, *, payloads: bool = False, attributes: bool = True) -> str:
    """Return the search term with a prefix that says what to search, such as "anywhere:mail" for "mail".

    The prefix ensures that the term means the same when the search is repeated. The flags say whether the
    user may search the `payloads` (arguments and error messages) and `attributes` of runs.
    """
    term = term.strip()
    broad = "anywhere" if payloads else "unredacted" if attributes else "contains"
    kind, colon, rest = term.partition(":")
    # Error messages can begin like a prefix, as in "error: no such file" or "name: This field is required."
    is_message = rest[:1].isspace() or (kind == "error" and not ERROR_CLASS.fullmatch(rest))
    if not colon or is_message or kind not in (*KINDS, "id"):
        return f"{broad}:{term}"
    if kind == "id":
        is_whole = WorkflowStatus.objects.using(using).filter(pk=rest).exists()
        return f"exact:{rest}" if is_whole else f"prefix:{rest}"
    return term if _is_allowed(kind, broad) else f"{broad}:{rest.strip()}"


def _is_allowed(kind: str, broad: str) -> bool:
    """Return whether a user may search by `kind`, if their terms without a prefix become `broad`."""
    return broad == "anywhere" if kind in IN_PAYLOADS else broad != "contains" or kind not in IN_ATTRIBUTES


def split_search(term: str) -> tuple[str, str]:
    """Split a result of `with_kind()` into what to search, which is one of KINDS, and the text to find."""
    kind, text = map(str.strip, term.split(":", 1))
    would_match_all = not _trim(text) and kind in ("prefix", "text", *BROAD)
    return "exact" if would_match_all else kind, text


def _trim(text: str) -> str:
    """Remove the quotes around a pasted text, the ellipsis where it was cut, or a period after a number."""
    text = re.sub(r"(?<=\d)[.,]$", "", text.strip())
    if len(text) > 1 and text[0] in QUOTES and text[-1] in QUOTES:
        text = text[1:-1].strip()
    return text.removeprefix("...").removesuffix("...").strip(ELLIPSIS).strip()


def matches_search(term: str, using: str, *, retrying: bool = False) -> Q:
    """Build a filter for the runs that a search term finds. Only `with_kind()` restricts what is searched.

    With `retrying`, a search for an error also finds the runs that are being retried because of it.
    """
    kind, text = split_search(with_kind(term, using, payloads=True))
    found = _build_search(kind, text, using)
    return found | _is_retrying(text) if retrying and kind in ("error", "text") else found


def matches_by_index(term: str, using: str) -> Q:
    """Build a filter for those matches of a broad term that indexes find, without reading every run."""
    broad, text = split_search(with_kind(term, using, payloads=True))
    if broad not in BROAD:
        return NO_RUNS
    word = _trim(text)
    found = [Q(pk=text), _begins(word.lower()), *(_build_search(kind, word, using) for kind in KEYS)]
    if word.isidentifier():
        found.append(has_error(word))
    if "=" in word and _is_allowed("attribute", broad):
        found.append(has_attribute(text))
    with contextlib.suppress(InvalidOption):
        found.append(is_about(build_row_keys(word)))
    return reduce(or_, found)


def search_families(
    term: str, using: str, *, most: int | None = None, until: datetime | None = None
) -> Families:
    """Find the runs that a broad term matches besides: those whose attributes have it, and all below them."""
    kind, text = split_search(with_kind(term, using, payloads=True))
    if kind not in BROAD or not _is_allowed("attribute", kind):
        return Families()
    return find_families(_trim(text)[:LONGEST_TEXT], using, most=most, until=until)


def _build_search(kind: str, text: str, using: str) -> Q:
    match kind:
        case "prefix":
            return _begins(text)
        case "key":
            queues = list(Queue.objects.using(using).values_list("name", flat=True))
            return Q(queue__in=queues, deduplication_id=text)
        case "partition" | "limit":
            return Q((f"{kind}_key", text))
        case "name":
            return Q(name__in=workflows.list_names(text))
        case "queue":
            return Q(queue=text)
        case "error":
            return has_error(text)
        case "about":
            return is_about([text])
        case "stopped":
            return HAS_STOPPED & Q(error__contains=format_mark(text))
        case "attribute":
            return has_attribute(text)
        case "argument":
            return _has_pair(text[:LONGEST_TEXT])
        case "text":
            return _has_text(_trim(text)[:LONGEST_TEXT])
        case "contains" | "unredacted" | "anywhere":
            return matches_by_index(f"{kind}:{text}", using) | _search_broadly(kind, text, using)
    return Q(pk=text)


def _search_broadly(broad: str, text: str, using: str) -> Q:
    """Build a filter for the runs that show `text` anywhere that the user may look."""
    word = _trim(text)[:LONGEST_TEXT]
    found = _has_label(word, in_keys=broad == "anywhere")
    if broad != "contains":
        found |= _has_text(word) if broad == "anywhere" else has_attribute_text(word)
    if broad != "contains" and word.find("=") > 0:
        is_cut = text.endswith((ELLIPSIS, "...")) or len(text) > LONGEST_TEXT  # Other values match in full.
        found |= reduce(and_, (_shows_pair(pair, broad) for pair in _split_pairs(word + ELLIPSIS * is_cut)))
    kind, _colon, rest = map(str.strip, word.partition(":"))
    kind = kind.lower()
    if not _trim(rest):
        return found
    if kind == "error":
        found |= _has_error_class(rest) | (has_error_text(_trim(rest)) if broad == "anywhere" else NO_RUNS)
    elif kind in (*KINDS, "id") and kind not in BROAD and _is_allowed(kind, broad):
        found |= matches_search(f"{kind}:{rest}", using)
    return found


def _has_label(text: str, *, in_keys: bool) -> Q:
    """Build a filter for the runs that have `text` in their id or queue, say. Keys may hold arguments."""
    pattern = ".*".join(map(to_pattern, text.split(ELLIPSIS)))
    columns = ("id", "name", "queue", *(("partition_key", "limit_key") if in_keys else ()))
    return (
        reduce(or_, (Q((f"{column}__iregex", pattern)) for column in columns))
        | Q(name__in=_list_renamed(text))
        | (Q(deduplication_id__iregex=f"^{pattern}$") if in_keys else NO_RUNS)
        | Q(status=Status.WAITING, wait_topic__iregex=pattern)
        | _has_error_class(text)
        | _is_retrying(text)
    )


def _list_renamed(text: str) -> list[str]:
    """Return all the names of each workflow that has aliases, and has `text` in any of its names."""
    found: list[str] = []
    for names in map(workflows.list_names, list_workflow_names()):
        if len(names) > 1 and any(text.lower() in name.lower() for name in names):
            found += names
    return found


def _has_error_class(text: str) -> Q:
    if not (name := re.fullmatch(r"(?:[\w.]+\.(?=[A-Z]))?(\w+):?", text)):
        return NO_RUNS
    return Q(IRegex(ErrorCause("error"), to_pattern(name[1])), status__in=(Status.ERROR, Status.DELAYED))


def _has_text(text: str) -> Q:
    return has_error_text(text) | has_attribute_text(text) | has_argument_text(text)


def _split_pairs(text: str) -> list[str]:
    """Split the arguments and attributes that the list shows for a run into their `name=value` pairs."""
    pairs, start, depth = [], 0, 0
    for token in PAIR_SYNTAX.finditer(text):
        depth += (token[0] in "[({") - (token[0] in "])}")
        if token[0].startswith(",") and depth == 0:
            pairs.append(text[start : token.start()])
            start = token.end()
    return [each for each in (*pairs, text[start:]) if "=" in each]


def _shows_pair(pair: str, broad: str) -> Q:
    return has_attribute_text(pair) | (_has_pair(pair) if broad == "anywhere" else NO_RUNS)


def _has_pair(pair: str) -> Q:
    name, _equals, value = map(str.strip, pair.partition("="))
    return has_argument(name, value)


def has_error(name: str, *, retrying: bool = False) -> Q:
    """Build a filter for the runs that failed with the given exception.

    A plain class name, such as "Declined", is compared with the error's root cause. A full path, such as
    "shop:Declined", must match the type of the stored error itself. With `retrying`, the filter also finds
    the runs that are being retried because of it.
    """
    if retrying:
        return has_error(name) | _is_retrying(format_error_type(name))
    cause = Q(Exact(ErrorCause("error"), Value(format_error_type(name))))
    if ":" not in name:
        return cause & Q(status=Status.ERROR)
    stored = Q(Exact(ErrorType("error"), Value(name)))
    return stored if name == RETRIES_EXHAUSTED else cause & stored  # Only the cause has an index.


def _is_retrying(name: str) -> Q:
    """Build a filter for the runs that are being retried, where `name` is the failing step or error class."""
    error = rf'"\{{"type": ?"([^"]*[:.])?{to_pattern(name)}"'
    step = f'"step": ?{re.escape(json.dumps(name))}'
    in_step = has_failing_step(f"{error}|{step}")
    is_delayed = Q(Exact(ErrorCause("error"), Value(name)), status=Status.DELAYED)
    return (is_delayed | in_step) & has_status(RETRYING)


def _begins(term: str) -> Q:
    """Match an id prefix with a range, because an index in the database's collation cannot serve LIKE."""
    return Q(pk__gte=term, pk__lt=term + LAST_LETTER, pk__startswith=term)
