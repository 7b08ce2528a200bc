"""Searches runs by id, id prefix, key or attribute, always through an index."""

from __future__ import annotations

import contextlib
import json
from typing import Any, NamedTuple

from django.db.models import Q
from django.utils.translation import gettext as _

from django_durable.exceptions import InvalidOption
from django_durable.models import Queue, WorkflowStatus
from django_durable.options import Options

LAST_LETTER = "\u9fa5"  # sorts behind whatever may follow in an id, in every usual collation
MOST_QUEUES = 1000  # queues in which a deduplication id is searched
GUESSED = ("exact", "prefix", "key", "partition", "limit")  # tried in this order
KINDS = (*GUESSED, "attribute")


class SearchResult(NamedTuple):
    """A description of how a search term was understood, and the filter for its runs."""

    words: str
    runs: Q


def with_kind(term: str, using: str) -> str:
    """Return the term as `kind:text`, which keeps its meaning whatever happens to the runs later.

    Unless the term names its kind, this is the first one that matches now. `id:` is a whole id or a prefix.
    """
    term = term.strip()
    named, colon, rest = term.partition(":")
    if colon and named in KINDS:
        return term
    if colon and named == "id":
        return _first_match(rest, ("exact",), using) or f"prefix:{rest}"
    if term.find("=") > 0:
        return _first_match(term, ("exact",), using) or f"attribute:{term}"
    return _first_match(term, GUESSED, using) or f"exact:{term}"


def _first_match(text: str, kinds: tuple[str, ...], using: str) -> str | None:
    runs = WorkflowStatus.objects.using(using)
    terms = (f"{kind}:{text}" for kind in kinds)
    return next((term for term in terms if runs.filter(found_by(term, using).runs).exists()), None)


def found_by(term: str, using: str) -> SearchResult:
    """Build the filter for a search term, and describe it."""
    kind, text = map(str.strip, with_kind(term, using).split(":", 1))
    words = {"term": text}
    match kind:
        case "prefix" if text:  # an empty prefix would match every run
            return SearchResult(_("an id that begins with '%(term)s'") % words, _begins(text))
        case "key":
            queues = list(Queue.objects.using(using).values_list("name", flat=True)[:MOST_QUEUES])
            runs = Q(queue__in=queues, deduplication_id=text)
            return SearchResult(_("deduplication id '%(term)s'") % words, runs)
        case "partition":
            return SearchResult(_("partition key '%(term)s'") % words, Q(partition_key=text))
        case "limit":
            return SearchResult(_("limit key '%(term)s'") % words, Q(limit_key=text))
        case "attribute":
            path, _equals, value = text.partition("=")
            return _attribute(path.strip(), value.strip())
    return SearchResult(_("id '%(term)s'") % words, Q(pk=text))


def _begins(term: str) -> Q:
    """Match an id prefix by a range: the index has the database's collation and cannot serve LIKE."""
    return Q(pk__gte=term, pk__lt=term + LAST_LETTER, pk__startswith=term)


def _attribute(path: str, value: str) -> SearchResult:
    """Match an attribute: `order=4711` finds the number or the string, `customer.id=7` a nested key."""
    values = [value]
    with contextlib.suppress(ValueError, RecursionError):
        values.append(json.loads(value))
    wanted = Q(pk__in=[])
    for each in values:
        with contextlib.suppress(InvalidOption):  # no run has what `using()` refuses, such as NaN
            wanted |= Q(attributes__contains=Options(attributes=_nested(path.split("."), each)).attributes)
    return SearchResult(f"{path} = {value}", wanted & ~Q(attributes={}))


def _nested(keys: list[str], value: Any) -> Any:
    for key in reversed(keys):
        value = {key: value}
    return value
