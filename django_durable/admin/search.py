"""Finds runs by what people have at hand: an id or its beginning, a key, an attribute; all indexed."""

from __future__ import annotations

import contextlib
import json
from collections.abc import Iterator
from typing import Any, NamedTuple

from django.db.models import Q
from django.utils.translation import gettext as _

from django_durable.models import Queue, WorkflowStatus

LAST_LETTER = "\u9fa5"  # sorts behind whatever may follow in an id, in every usual collation
MOST_QUEUES = 1000  # whose deduplication ids are looked through
KINDS = ("id", "key", "partition", "limit")


class SearchResult(NamedTuple):
    """What a search term is, in words, and the runs that have it."""

    words: str
    runs: Q


def found_by(term: str, using: str) -> SearchResult:
    """The first kind of thing that the term is; `key=value` names an attribute, `partition:x` the kind."""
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
    """A range first, since the key's index has the collation of the database and serves no LIKE."""
    return Q(pk__gte=term, pk__lt=term + LAST_LETTER, pk__startswith=term)


def _attribute(path: str, value: str) -> SearchResult:
    """`order=4711` is the number as well as the text; `customer.id=7` lies deeper."""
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
