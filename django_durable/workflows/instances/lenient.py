"""Lets the function of a run that began before 0.12.0 use model instances, without losing a write.

Such a function sees the current rows after each step. But a step loads its own instances, so it can't save
what the function has assigned, and the run has to wait for other code.
"""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Any
from weakref import finalize

from django.db.models import Model
from django.db.models.signals import post_init
from django.utils.functional import empty

from django_durable.payloads.lazy_instances import Reference, get_loaded, owner_here
from django_durable.workflows.instances.changes import Baseline
from django_durable.workflows.instances.loading import load_in_advance, reload_in_place
from django_durable.workflows.instances.search import find_instances, is_saved


class FunctionInstances:
    """The model instances of one call of a lenient run's function, including those that it has queried."""

    def __init__(self, *, is_async: bool) -> None:
        self._is_async = is_async
        self._references: dict[int, Reference] = {}  # the lazy instances that it has used
        self._baselines: dict[int, Baseline] = {}  # by the id of the instance
        post_init.connect(_note_new_instance)

    def get_twin(self, reference: Reference) -> Reference:
        self._references[id(reference)] = reference
        return reference

    def watch(self, instance: Model) -> None:
        if id(instance) not in self._baselines:
            finalize(instance, self._baselines.pop, id(instance), None)
        self._baselines[id(instance)] = Baseline(instance)

    def note_save(self, instance: Model, names: Iterable[str] | None) -> None:
        if (baseline := self._baselines.get(id(instance))) is not None:
            baseline.note_save(instance, names)

    def find_assignment(self, given: Iterable[Any]) -> str | None:
        """Return the name of a field that the function has changed in these instances or in related ones."""
        instances, seen = list(given), set()
        for each in instances:
            instance = get_loaded(each) if type(each) is Reference else each
            if instance is None or id(instance) in seen or not is_saved(instance):
                continue
            seen.add(id(instance))
            baseline = self._baselines.get(id(instance))
            if baseline is not None and (unsaved := baseline.list_unsaved(instance)):
                return f"{instance._meta.label}.{unsaved[0]}"
            instances += find_instances(instance._state.fields_cache.values())
        return None

    def forget_values(self, given: Iterable[Any]) -> None:
        """Note that an attempt of a step has had these instances, whose changes aren't the function's."""
        for each in given:
            if type(each) is not Reference:
                self.watch(each)

    def reload(self, given: Sequence[Any]) -> None:
        """After a step, let the function see the current rows. `given` has the step's instances."""
        used = [*self._references.values()]
        outdated = [each for each in used if not (each._is_tenant or self.find_assignment([each]))]
        for reference in outdated:
            reference.__dict__["_wrapped"] = empty
            self._references.pop(id(reference), None)
        if self._is_async:
            load_in_advance(outdated)
        reload_in_place(each for each in given if type(each) is not Reference and is_saved(each))
        self.forget_values(given)


def _note_new_instance(instance: Model, **_: Any) -> None:
    if isinstance(owner := owner_here.get(), FunctionInstances):
        owner.watch(instance)
