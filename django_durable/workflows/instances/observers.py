"""Observes what the code of a run does with model instances: loading, saving, refreshing and validating."""

import inspect
from collections.abc import Iterable, Iterator
from functools import cache
from types import FrameType, FunctionType
from typing import Any

from django.db.models import Model
from django.db.models.signals import post_save

from django_durable.core import compat
from django_durable.core.observed_calls import after_calls, around_calls
from django_durable.payloads.lazy_instances import Reference, get_loaded, owner_here
from django_durable.workflows.instances.changes import Baseline, find_baseline, is_watched

# What these methods and their receivers set is the model's doing, and not a change by the step.
OWN_METHODS = ("save", "full_clean", "clean", "clean_fields", "refresh_from_db")


@cache
def observe_methods(model: type) -> None:
    for base in model.__mro__:
        for name in OWN_METHODS:
            method = inspect.unwrap(vars(base).get(name, print))
            if type(method) is FunctionType and method.__code__.co_argcount:
                around_calls(method.__code__, _begin_method, _end_method)


def _begin_method(frame: FrameType) -> None:
    if owner_here.get() is not None:
        for instance, baseline in _find_affected(frame):
            baseline.begin_own_method(instance)


def _end_method(frame: FrameType, _: object) -> None:
    if owner_here.get() is not None:
        for instance, baseline in _find_affected(frame):
            baseline.end_own_method(instance)


def _find_affected(frame: FrameType) -> Iterator[tuple[Model, Baseline]]:
    """Yield the instance whose method this is, and its related objects, if they have a baseline."""
    own: Any = frame.f_locals.get(frame.f_code.co_varnames[0])
    if issubclass(type(own), Model):
        for each in [own, *own._state.fields_cache.values()]:
            instance = get_loaded(each) if type(each) is Reference else each
            if instance is not None and (baseline := find_baseline(instance)):
                yield instance, baseline


def _note_save(instance: Model, update_fields: Iterable[str] | None, **_: Any) -> None:
    if (owner := owner_here.get()) is not None:
        owner.note_save(instance, update_fields)
    elif baseline := find_baseline(instance):  # A step's own threads don't inherit the variable.
        baseline.note_save(instance, update_fields)


def _note_refresh(frame: FrameType, _: None) -> None:
    instance, names = compat.read_refresh(frame)
    if names:
        _note_save(instance, names)


def _note_bulk_update(frame: FrameType, updated: int) -> None:
    queryset, given, names = compat.read_bulk_update(frame)
    if updated or not queryset.query.has_filters():
        for each in given:
            if (instance := get_loaded(each) if type(each) is Reference else each) is not None:
                _note_save(instance, names)


def _note_update(frame: FrameType, updated: int) -> None:
    if (owner := owner_here.get()) is not None and not compat.is_in_bulk_update(frame):
        queryset, values = compat.read_update(frame)
        # If a row that it names hasn't matched, another writer may have come first.
        if (keys := compat.list_filtered_keys(queryset)) is not None or updated:
            owner.note_update(queryset.model, keys, values)


def _note_rows(frame: FrameType, _: None) -> None:
    if (owner := owner_here.get()) is None:
        return
    rows = compat.read_fetched(frame)
    if rows and issubclass(type(rows[0]), Model) and not is_watched(rows[0]):  # Each use calls this again.
        owner.note_query(rows)


def _note_bulk_create(frame: FrameType, rows: list[Model]) -> None:
    if (owner := owner_here.get()) is not None:
        owner.note_query(rows)


compat.connect_first(post_save, _note_save)
after_calls("django.db.models.base:Model.refresh_from_db", _note_refresh)
after_calls("django.db.models.query:QuerySet.bulk_create", _note_bulk_create)
after_calls("django.db.models.query:QuerySet.bulk_update", _note_bulk_update)
after_calls("django.db.models.query:QuerySet.update", _note_update)
after_calls(compat.FETCH_ROWS, _note_rows)
