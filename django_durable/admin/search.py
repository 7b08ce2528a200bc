"""Searches runs by id, id prefix, key or attribute, always through an index."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any, NamedTuple

from django.db.models import Q
from django.utils.translation import gettext as _

from django_durable.models import Queue, WorkflowStatus

LAST_LETTER = "\u9fa5"  # sorts behind whatever may follow in an id, in every usual collation
MOST_QUEUES = 1000  # queues in which a deduplication id is searched
KINDS = ("id", "key", "partition", "limit")


class SearchResult(NamedTuple):
    """A description of how a search term was understood, and the filter for its runs."""

    words: str
    runs: Q


def found_by(term: str, using: str) -> SearchResult:
    """Use the first kind of search that matches. `key=value` is an attribute; `partition:x` sets the kind."""
    runs = WorkflowStatus.objects.using(using)
    name, equals, value = term.partition("=")
    if equals and name.strip() and not runs.filter(pk=term).exists():
        return _attribute(name.strip(), value.strip())
    kind, colon, rest = term.partition(":")
    if colon and kind in KINDS:
        return next(found for found in _kinds(rest.strip(), using) if found[0] == kind)[1]
    for _kind, found in _kinds(term, using):
        if runs.filter(found.runs).order_by().exists():
            return found
    return SearchResult(_("id '%(term)s'") % {"term": term}, Q(pk=term))


def _kinds(term: str, using: str) -> Iterator[tuple[str, SearchResult]]:
    words = {"term": term}
    yield "id", SearchResult(_("id '%(term)s'") % words, Q(pk=term))
    yield "id", SearchResult(_("an id that begins with '%(term)s'") % words, _begins(term))
    queues = list(Queue.objects.using(using).values_list("name", flat=True)[:MOST_QUEUES])
    yield (
        "key",
        SearchResult(_("deduplication id '%(term)s'") % words, Q(queue__in=queues, deduplication_id=term)),
    )
    yield "partition", SearchResult(_("partition key '%(term)s'") % words, Q(partition_key=term))
    yield "limit", SearchResult(_("limit key '%(term)s'") % words, Q(limit_key=term))


def _begins(term: str) -> Q:
    """Match an id prefix by a range: the index has the database's collation and cannot serve LIKE."""
    return Q(pk__gte=term, pk__lt=term + LAST_LETTER, pk__startswith=term)


def _attribute(path: str, value: str) -> SearchResult:
    """Match an attribute: `order=4711` finds the number or the string, `customer.id=7` a nested key."""
    values = [value]
    with contextlib.suppress(ValueError, RecursionError):
        values.append(json.loads(value))
    wanted = Q()
    for each in values:
        wanted |= Q(attributes__contains=_nested(path.split("."), each))
    return SearchResult(f"{path} = {value}", wanted & ~Q(attributes={}))


def _nested(keys: list[str], value: Any) -> Any:
    for key in reversed(keys):
        value = {key: value}
    return value
