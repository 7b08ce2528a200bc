"""Treats the model instances of a run that began before 0.13.0 as its release did, without losing a write.

The function of a lenient run may use them, and sees the current rows after each step. But a step loads its
own instances, so it can't save what the function has assigned, and the run has to wait for other code.
"""

from collections.abc import Iterable, Sequence
from itertools import islice
from typing import Any
from weakref import ref

from django.db.models import Model
from django.db.models.signals import post_init

from django_durable.payloads.instance_search import find_instances, is_saved, list_loaded
from django_durable.payloads.lazy_instances import Reference, borrowers, owner_here
from django_durable.workflows.instances.changes import Baseline, read_fields, reload_in_place
from django_durable.workflows.instances.writes import Writes

MAX_RELOADED = 200  # how many of the function's latest instances follow their rows, besides a step's own


class FunctionInstances:
    """The model instances of one call of a lenient run's function, including those that it has queried."""

    def __init__(self, workflow: str) -> None:
        self.workflow = workflow
        self._watched: dict[int, tuple[ref[Model], Baseline]] = {}  # by the id of the instance
        post_init.connect(_note_new_instance)

    def get_twin(self, reference: Reference) -> Reference:
        return reference

    def watch(self, instance: Model) -> None:
        self._add(instance, Baseline(instance))

    def _add(self, instance: Model, baseline: Baseline) -> Baseline:
        key = id(instance)
        self._watched[key] = ref(instance, lambda _: self._watched.pop(key, None)), baseline
        return baseline

    def get_baseline(self, instance: Model) -> Baseline | None:
        return self._watched[id(instance)][1] if id(instance) in self._watched else None

    def note_save(self, instance: Model, names: Iterable[str] | None) -> None:
        if baseline := self.get_baseline(instance):
            baseline.note_save(instance, names)

    def note_query(self, rows: list[Model]) -> None:
        pass  # Each was watched when it was created.

    def note_update(self, model: type[Model], keys: list[Any] | None, values: dict[str, Any]) -> None:
        pass  # The next reload shows the new values.

    def find_assignment(self, given: Sequence[Any]) -> str | None:
        """Before a step, return the name of an attribute whose new value wouldn't reach it."""
        for each in given:
            if type(each) is Reference and each._extra_attribute:
                return f"{each._meta.label}.{each._extra_attribute}"
        own = self._reload(given)
        changes = (f"{each._meta.label}.{name}" for each, old in own for name in old.list_changed(each))
        return next(changes, None)

    def reload(self, given: Sequence[Any]) -> None:
        """After a step, show the function the current rows, without the changes of a failed attempt."""
        for instance, baseline in self._list_idle(find_instances(given)):
            baseline.note_save(instance)
        self._reload(given)

    def _reload(self, given: Sequence[Any]) -> list[tuple[Model, Baseline]]:
        """Reload the instances that no step is using, and return those among the given ones."""
        own = self._list_idle(list_loaded(given))
        latest = [instance() for instance, _ in islice(reversed(self._watched.copy().values()), MAX_RELOADED)]
        reload_in_place({id(each[0]): each for each in own + self._list_idle(latest)}.values())
        return own

    def _list_idle(self, instances: Iterable[Any]) -> list[tuple[Model, Baseline]]:
        idle = [each for each in instances if issubclass(type(each), Model) and id(each) not in borrowers]
        # A copy has no baseline, and keeps its values.
        return [
            (each, self.get_baseline(each) or self._add(each, Baseline(None)))
            for each in filter(is_saved, idle)
        ]


def compare_with_row(instance: Model, baseline: Baseline, names: list[str], writes: Writes) -> list[str]:
    """Return the fields that 0.12.0 would have called unsaved, because their columns have the old values."""
    [row] = baseline.fetch([instance])
    stored = {} if row is None else read_fields(row)
    return [
        name
        for name in names
        if name in stored and stored[name] == baseline.values[name]
        if not (writes and hasattr(vars(instance)[name], "resolve_expression"))
    ]


def _note_new_instance(instance: Model, **_: Any) -> None:
    if isinstance(owner := owner_here.get(), FunctionInstances):
        owner.watch(instance)
