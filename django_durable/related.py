"""`Runs`, a model attribute for querying the runs that are linked to an instance by the `about` option.

A project's models import this module before this package's models are loaded, so it imports them lazily.
"""

from inspect import getattr_static
from typing import Any, Literal, Self, overload
from weakref import WeakKeyDictionary, WeakSet

from django.db import connections, models
from django.db.models.functions import Coalesce
from django.db.models.lookups import IsNull
from django.db.models.signals import class_prepared, post_delete, pre_delete

from django_durable.core import compat
from django_durable.core.validators import invalid
from django_durable.database import routing
from django_durable.payloads.classes import iter_subclasses
from django_durable.payloads.row_keys import (
    build_key,
    build_text_of_column,
    expand_row_keys,
    list_keyed_models,
    list_prefixes,
)
from django_durable.workflows.runtime.context import workflow_id
lazy from django_durable.inspection.filters import Filters, build_filters, build_queryset
lazy from django_durable.inspection.querysets import RowRuns
lazy from django_durable.models.about import HasRowKey
lazy from django_durable.models.workflow import WorkflowQuerySet
lazy from django_durable.runs.caller_context import build_tenant_filter
lazy from django_durable.runs.deleted_rows import cancel_runs_about

# The keys of the rows that each delete() is about to remove, by the atomic block that Django opens for it.
# Each key maps to whether its model has Runs(on_delete="cancel"). A parent model may not have it.
_deleting: WeakKeyDictionary[object, dict[str, bool]] = WeakKeyDictionary()
_cancelling: WeakSet[type[models.Model]] = WeakSet()


class Runs:
    """A model attribute for querying the runs that are linked to an instance by the `about` option.

    Declare it as `runs = Runs()`. It needs no column and no migration. On an instance, it is a queryset of
    `WorkflowStatus` rows, newest first, whose `active()` method selects the unfinished runs.

    A run's children, undos and failure handlers inherit its links. So does a workflow that a task enqueues,
    but not a task that it enqueues, nor a run that a step enqueues. A model shares its runs with its parent
    model. `exists()` needs rows and runs in one database. A tenant doesn't get the runs of other tenants.

    Args:
        on_delete: With `"cancel"`, deleting a row cancels its unfinished runs in the same transaction, or
            after its commit if they are in another database. By default, they are left alone.

    Example::

        fulfil.using(about=order).enqueue(order.pk)
        assert order.runs.active().count() == 1
    """

    model: type[models.Model]

    def __init__(self, *, on_delete: Literal["cancel"] | None = None) -> None:
        if on_delete not in ("cancel", None):
            raise invalid("on_delete", '"cancel" or None', on_delete)
        self.on_delete = on_delete

    def contribute_to_class(self, model: type[models.Model], name: str) -> None:
        setattr(model, name, self)
        self.name = name
        if self.on_delete is not None:
            class_prepared.connect(self._connect)
            self._connect(model)

    def _connect(self, sender: type[models.Model], **kwargs: Any) -> None:
        concrete = sender._meta.concrete_model  # This is None until the class is complete.
        family = list(iter_subclasses(concrete)) if concrete else []
        owners = {
            each._meta.concrete_model for each in family if getattr_static(each, self.name, None) is self
        }
        # A row can be deleted through a parent or proxy model, which Django then uses as the sender.
        for model in family:
            if model._meta.concrete_model in owners:
                _cancelling.add(model)
                for each in (model, *model._meta.get_parent_list()):
                    pre_delete.connect(_collect_key, each)
                    post_delete.connect(_cancel_runs, each)

    @overload
    def __get__(self, instance: None, owner: type[models.Model]) -> Self: ...
    @overload
    def __get__(self, instance: models.Model, owner: type[models.Model]) -> WorkflowQuerySet: ...
    def __get__(self, instance: models.Model | None, owner: type[models.Model]) -> Any:
        if instance is None:
            bound = Runs(on_delete=self.on_delete)
            bound.model = owner
            return bound
        runs = build_queryset(Filters(about=instance), routing.current()).filter(build_tenant_filter())
        return RowRuns(runs.model, runs.query, runs.db).order_by("-created_at", "-id")

    def exists(self, **filters: Any) -> IsNull:
        """Return an expression for `filter()` that selects the model's rows that have a matching linked run.

        `filters` are the keyword arguments of `control.list_workflows()`.

        Example::

            troubled = Order.objects.filter(Order.runs.exists(status="failed"))
        """
        runs = build_queryset(build_filters(None, filters), routing.current()).filter(build_tenant_filter())
        keys = [
            OuterRowKey(model, index)
            for model in list_keyed_models(self.model)
            for index in range(len(list_prefixes(model, runs.db)))
        ]
        # PostgreSQL would turn EXISTS into a join, which may compare every row with every matching run.
        found = [models.Subquery(runs.filter(HasRowKey("headers", key)).values("pk")[:1]) for key in keys]
        return IsNull(Coalesce(*found) if len(found) > 1 else found[0], False)


class OuterRowKey(models.Func):
    """An SQL expression that builds a key such as "shop.order:7" for the outer query's row."""

    template = "%(expressions)s"
    arg_joiner = " || ',' || "
    output_field = models.TextField()

    def __init__(self, model: type[models.Model], index: int) -> None:
        super().__init__(*map(build_text_of_column, model._meta.pk_fields))
        self.model, self.index = model, index  # `index` selects one of list_prefixes().

    def as_sql(self, compiler: Any, connection: Any, *args: Any, **kwargs: Any) -> Any:
        pk, params = super().as_sql(compiler, connection)
        return f"(%s::text || {pk})", (list_prefixes(self.model, connection.alias)[self.index], *params)


def cancels_runs(model: type[models.Model]) -> bool:
    """Return whether the model has `Runs(on_delete="cancel")`."""
    return model in _cancelling


def _collect_key(sender: type[models.Model], instance: models.Model, using: str, **kwargs: Any) -> None:
    block = compat.get_atomic_block(connections[using])
    _deleting.setdefault(block, {})[build_key(sender, instance.pk, using)] = cancels_runs(sender)


def _cancel_runs(using: str, **kwargs: Any) -> None:
    """Cancel the runs that are linked to deleted model instances. This is a post_delete receiver."""
    # Django sends every pre_delete signal first, so the first call handles a whole bulk or cascading delete.
    deleted = _deleting.pop(compat.get_atomic_block(connections[using]), {})
    cancelling = set(expand_row_keys(key for key, cancels in deleted.items() if cancels))
    if keys := [key for key in deleted if key in cancelling]:
        cancel_runs_about(keys, using, caller=workflow_id())
