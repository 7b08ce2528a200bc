"""Finds the model instances that an attempt of a step uses, and gives it a draft of each.

Instances are found in the step's arguments. A lazy instance (`Reference`) also reports itself when it is
used, so it is found wherever it is kept, even in a closure.
"""

from __future__ import annotations

import logging
import marshal
import threading
from collections import defaultdict, deque
from collections.abc import Callable, Iterable, Iterator
from dataclasses import fields, is_dataclass
from functools import partial
from types import MethodType, ModuleType
from typing import Any, Self

from asgiref.sync import sync_to_async
from django.db import DEFAULT_DB_ALIAS, Error, connections
from django.db.models import Model, QuerySet

from django_durable import compat
from django_durable.database import tenants
from django_durable.exceptions import PayloadUnreadable
from django_durable.payloads.baselines import (
    IMMUTABLE,
    Baseline,
    copy_values,
    get_baseline,
    peek,
    set_baseline,
)
from django_durable.payloads.model_labels import find_model, get_model
from django_durable.payloads.model_references import (
    Reference,
    attempt_here,
    drop_unused_row,
    find_primary,
    get_loaded,
    get_unfetched,
)
from django_durable.payloads.optional_queries import query_if_possible
from django_durable.registry import Call
from django_durable.workflows.instances.drafts import (
    Draft,
    WantedRow,
    describe_source,
    get_draft,
    make_peers,
    reload,
)
from django_durable.workflows.instances.tracking import Writes, untracked, watch_refreshes, writes_here

DICT_VALUES: Any = type({}.values())
NOT_COMPARED = (
    "A step has succeeded, but its changes to an instance of %s could not be compared with the row (%s). "
    "They count as unsaved, so a later save() writes them again."
)

logger = logging.getLogger("django_durable.outages")

_lock = threading.RLock()  # The sync and the async steps of a run begin and end on different threads.


class AttemptInstances:
    """The model instances of one attempt of a step. Use it as a context manager around the attempt.

    If the block raises an exception, the instances go back to how they were before it.
    """

    def __init__(self, *, is_async: bool) -> None:
        self.is_async = is_async
        self._outer: Any = attempt_here.get()  # that of the step which has called this one
        self._drafts: list[Draft] = []
        self._by_id: dict[int, Draft] = {}  # by the id of the original instance, and by that of its copy
        self._unfetched: list[Reference] = []
        self._searched: dict[int, Any] = {}
        self._writes = Writes()
        self._is_over = False

    def __enter__(self) -> Self:
        self._tokens = attempt_here.set(self), writes_here.set(self._writes)
        return self

    def __exit__(self, kind: object, error: BaseException | None, traceback: object) -> None:
        attempt_here.reset(self._tokens[0])
        writes_here.reset(self._tokens[1])
        with _lock:
            self._is_over = True
            for draft in self._drafts:
                draft.is_insert_committed |= id(draft.instance) in self._writes.inserted
                if error is None:
                    draft.note_writes(self._writes)
                draft.release(self, has_succeeded=error is None)
        if (outer := writes_here.get()) is not None:
            outer.inserted |= self._writes.inserted
        self._drafts.clear()
        self._by_id.clear()
        self._searched.clear()

    def attach_arguments(self, call: Call) -> Call:
        """Attach the instances in a step's arguments, and return the arguments to call its function with."""
        args, kwargs = call
        if kwargs:
            kwargs = {name: self._attach_argument(value) for name, value in kwargs.items()}
        return tuple(map(self._attach_argument, args)), kwargs

    def attach(self, instance: Model, *, is_fresh: bool = False, may_copy: bool = True) -> Model:
        """Give the attempt a draft of this instance, and return the instance to use.

        That is a copy if a concurrent attempt is using the instance. Without `may_copy`, the two attempts
        share one draft instead. `is_fresh` means that the row has just been fetched.
        """
        if (draft := self._by_id.get(id(instance))) is not None:
            return draft.instance
        given = instance
        if self._outer is not None:
            instance = self._outer.attach(instance, is_fresh=is_fresh, may_copy=may_copy)
            self._outer.load(instance)
        with _lock:
            if self._is_over:  # The step has left a thread or a task behind.
                return instance
            draft = self._by_id.get(id(instance)) or self._add_draft(instance, is_fresh, may_copy)
            self._by_id[id(given)] = draft
        self._search(draft.list_attributes())
        return draft.instance

    def load(self, instance: Model) -> None:
        """Reload the row of an attached instance, unless this attempt already has."""
        if (draft := self._by_id.get(id(instance))) is not None:
            draft.load()

    @property
    def is_empty(self) -> bool:
        return not (self._drafts or self._unfetched)

    def has(self, instance: Model) -> bool:
        return id(instance) in self._by_id

    def get_original(self, instance: Any) -> Any:
        draft = self._by_id.get(id(instance))
        return instance if draft is None else draft.original_instance

    async def load_in_advance(self, *, is_thread_busy: bool = False) -> None:
        """Load the rows of all attached instances, with one query for each model, because async code can't.

        `is_thread_busy` means that the query would have to wait for a concurrent sync step.
        """
        for draft in self._drafts:  # The list grows during the loop.
            for related in draft.list_related():
                self._attach_argument(related)
        if self._unfetched or any(draft.is_stale for draft in self._drafts):
            await sync_to_async(self._load_all, thread_sensitive=not is_thread_busy)()

    def call(self, function: Callable[[], Any]) -> Any:
        """Call a sync step's function, and then find out which of its changes are in the rows."""
        value = function()
        if self._drafts:
            compare_with_rows(self.list_changed_rows())
        return value

    def list_changed_rows(self) -> list[WantedRow]:
        """Return the rows whose instances have changes that `save()` hasn't stored."""
        rows: list[WantedRow] = [
            ChangedRow(draft, names) for draft in self._drafts if (names := draft.list_changed_fields())
        ]
        for related in self._find_loaded_relations():
            baseline = get_baseline(related._state)
            if baseline is not None and (names := baseline.list_changed_fields(vars(related))):
                rows.append(ChangedRelation(related, baseline, names))
        return rows

    def _find_loaded_relations(self) -> Iterable[Model]:
        """Return the related objects that the attempt has loaded. Later steps receive them too."""
        found: dict[int, Model] = {}
        states = [draft.state for draft in self._drafts]
        while states:
            for related in peek(states.pop().fields_cache).values():
                if not issubclass(type(related), Model) or id(related) in found or get_draft(related):
                    continue
                if related.pk is not None and not related._state.adding:
                    found[id(related)] = related
                    states.append(related._state)
        return found.values()

    def _load_all(self) -> None:
        drafts = [draft for draft in self._drafts if draft.is_stale]
        references = [UnfetchedRow(each) for each in self._unfetched if get_unfetched(each) is not None]
        for rows in _group_by_source([*drafts, *references]):
            try:
                reload(rows)
            except PayloadUnreadable:
                # The step may yet activate the tenant of a row that was never loaded, or not use that row.
                if any(isinstance(row, Draft) for row in rows):
                    raise
        for draft in drafts:
            draft.fetch_changed_relations()

    def _add_draft(self, instance: Model, is_fresh: bool, may_copy: bool) -> Draft:
        rival = get_draft(instance)
        if rival is not None and self._outer in rival.attempts:
            rival = None  # The outer step is waiting for this one, which changes the outer draft.
        if rival is None or may_copy:
            draft = Draft(instance, self, rival=rival, is_fresh=is_fresh)
        else:
            draft = rival
            draft.attempts.append(self)
        self._drafts.append(draft)
        self._by_id[id(instance)] = draft
        self._by_id[id(draft.instance)] = draft
        self._writes.watch(draft.model)
        watch_refreshes(draft.instance, draft.before)
        return draft

    def _attach_argument(self, value: Any) -> Any:
        kind = type(value)  # isinstance() would fetch the row of a lazy instance.
        if kind in IMMUTABLE or (kind in (dict, list) and _is_plain_data(value)):
            return value
        if issubclass(kind, Model):
            instance = self.attach(value)
            self._load_tracking_models([instance])
            return instance
        if issubclass(kind, type | ModuleType) or kind is Reference:
            self._search([value])
        else:
            self._search([value, *_list_attributes(value)])  # It may be the `self` of a bound method.
        return value

    def _search(self, values: Iterable[Any]) -> None:
        """Attach the instances among these values, and those that are nested in them."""
        pending = [values]
        while pending:
            instances = []
            for value in _skip_immutable(pending.pop()):
                if id(value) in self._searched:
                    continue
                self._searched[id(value)] = value
                if type(value) is Reference:
                    self._attach_reference(value)
                elif issubclass(type(value), Model):
                    # A container can't be given a copy, because the step may change the container too.
                    instances.append(self.attach(value, may_copy=False))
                else:
                    pending.append(_list_members(value))
            make_peers(instances)
            self._load_tracking_models(instances)

    def _load_tracking_models(self, instances: Iterable[Model]) -> None:
        """Reload the instances that keep their loaded values, which code may read before it reads a field."""
        for instance in () if self.is_async else instances:
            if (draft := self._by_id.get(id(instance))) is not None and draft.tracks_changes:
                draft.load()

    def _attach_reference(self, reference: Reference) -> None:
        drop_unused_row(reference)
        instance = get_loaded(reference)
        if instance is None:
            self._unfetched.append(reference)
            if (model := find_model(reference._reference[0])) is not None:
                self._writes.watch(model)
        else:
            self.attach(instance)


class UnfetchedRow:
    """The row of a lazy instance that hasn't been used yet."""

    deferred: frozenset[str] = frozenset()

    def __init__(self, reference: Reference) -> None:
        label, self.key, self.using = reference._reference
        self.model = get_model(label, self.using)
        self.tenants = tenants.get_active()
        self.receive = reference.receive_row


class ChangedRow:
    """The row of an instance in which a successful attempt has left these fields changed."""

    def __init__(self, draft: Draft, names: list[str]) -> None:
        self.model = draft.model
        self.key = draft.key
        self.using = draft.using
        self.tenants = draft.tenants
        self.deferred = draft.deferred.difference(names)
        self.receive = draft.note_stored


class ChangedRelation:
    """The row of a related object that an attempt has loaded, and then changed or refreshed."""

    def __init__(self, instance: Model, baseline: Baseline, names: list[str]) -> None:
        self.model = type(instance)
        self.key = instance.pk
        self.using = instance._state.db or DEFAULT_DB_ALIAS
        self.tenants = baseline.tenants
        self.deferred = frozenset(instance.get_deferred_fields())
        self._instance = instance
        self._baseline = baseline
        self._names = names

    def receive(self, row: Model | None) -> None:
        if row is not None:
            stored = copy_values(row, vars(row), self._names)
            set_baseline(
                self._instance._state, self._baseline.with_equal_values(stored, vars(self._instance))
            )


def compare_with_rows(changed: list[WantedRow]) -> None:
    """Fetch these rows, because their changes may have been saved through other instances or by raw SQL."""
    for rows in _group_by_source(changed):
        model = rows[0].model
        using = find_primary(model, rows[0].using)
        try:
            with untracked():
                query_if_possible(partial(reload, rows), using, savepoint=True)
        except Error as error:
            if compat.is_in_own_transaction(connections[using]):
                raise  # The step's writes are rolled back, so it can safely be repeated.
            logger.warning(NOT_COMPARED, model._meta.label, type(error).__name__)


def _group_by_source(wanted: Iterable[WantedRow]) -> Iterable[list[WantedRow]]:
    """Group the rows that one query can fetch."""
    sources: defaultdict[tuple[Any, ...], list[WantedRow]] = defaultdict(list)
    for row in wanted:
        sources[describe_source(row)].append(row)
    return sources.values()


def call_with_instances(function: Callable[..., Any], args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
    """Make one attempt of a sync step's function."""
    with AttemptInstances(is_async=False) as instances:
        args, kwargs = instances.attach_arguments((args, kwargs))
        return instances.call(partial(function, *args, **kwargs))


def _is_plain_data(value: Any) -> bool:
    """Return whether the value consists only of built-in types. This is much faster than searching it."""
    try:
        marshal.dumps(value)
    except ValueError:
        return False
    return True


def _skip_immutable(values: Iterable[Any]) -> Iterator[Any]:
    values = list(values)  # A concurrent step may be changing the container.
    kinds = {kind for kind in set(map(type, values)) if kind not in IMMUTABLE}
    return (value for value in values if type(value) in kinds) if kinds else iter(())


def _list_members(value: Any) -> Iterable[Any]:
    """Return the values that a container holds, without calling any of the project's code."""
    kind = type(value)
    if issubclass(kind, dict):
        return [*dict.keys(value), *dict.values(value)]
    for container in (list, tuple, set, frozenset, deque, DICT_VALUES):
        if issubclass(kind, container):
            return container.__iter__(value)
    if issubclass(kind, QuerySet):
        return vars(value).get("_result_cache") or ()
    if kind is MethodType:
        owner = value.__self__
        has_own_rules = issubclass(type(owner), Model | type | ModuleType) or type(owner) is Reference
        return [owner] if has_own_rules else [owner, *_list_attributes(owner)]
    if issubclass(kind, partial):
        return [value.func, value.args, value.keywords]
    if is_dataclass(kind):
        return [getattr(value, field.name, None) for field in fields(kind)]
    return ()


def _list_attributes(value: Any) -> Iterable[Any]:
    try:
        return list(object.__getattribute__(value, "__dict__").values())
    except AttributeError:
        return ()
