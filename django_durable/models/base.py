"""Base classes of the models."""

from collections.abc import Mapping
from datetime import timedelta
from typing import Any, ClassVar, Self, TypeVar, cast

from django.core.exceptions import ValidationError
from django.core.validators import MaxValueValidator, MinValueValidator
from django.db import IntegrityError, models, transaction
from django.db.models import Q
from django.db.models.functions import Coalesce

from django_durable.core import compat
from django_durable.core.conf import settings
from django_durable.core.durations import LONGEST_DURATION, in_seconds
from django_durable.core.validators import (
    check_boolean,
    check_duration,
    check_integer,
    invalid,
    is_number,
    read_if_text,
)
from django_durable.database import routing
from django_durable.exceptions import InvalidLimit, InvalidOption
from django_durable.exceptions.messages import quoted, suggestion
from django_durable.payloads.row_keys import AnyField
lazy from django_durable.database.notifications import ANYTHING, notify_workers


class Settable(models.Model):
    """The base class of models that users edit, such as queues. Saving or deleting notifies the workers."""

    class Meta:
        abstract = True

    def save(self, *, using: str | None = None, **options: Any) -> None:
        # Bypass the routers, which might pick a database that the workers don't use.
        using = using or self._state.db or routing.current()
        super().save(using=using, **options)
        notify_workers(using, ANYTHING)

    def delete(self, using: Any = None, keep_parents: bool = False) -> tuple[int, dict[str, int]]:
        using = using or self._state.db or routing.current()
        deleted = super().delete(using, keep_parents)
        notify_workers(using, ANYTHING)
        return deleted

    @classmethod
    def list_options(cls) -> list[AnyField]:
        return [field for field in cls._meta.concrete_fields if field.editable and not field.primary_key]


class Declarable(Settable):
    """The base class of queues and limits, which the settings can declare. See `models.sync`."""

    setting: ClassVar[str]  # the key of DURABLE that declares such rows
    code_owned: models.BooleanField[bool, bool]

    class Meta:
        abstract = True

    @property
    def is_in_settings(self) -> bool:
        return self.pk in getattr(settings(), self.setting.lower())

    @property
    def declared_in(self) -> str | None:
        """Where the row is declared, or None if it can be edited.

        `code_owned` isn't enough, because a service that doesn't declare the row clears it when it migrates.
        """
        return f"DURABLE[{self.setting!r}]" if self.code_owned or self.is_in_settings else None


def refuse_if_declared(row: Declarable) -> None:
    if row.declared_in and not row._state.adding:
        reason = f"it is declared in {row.declared_in}, so change it there and run `migrate`"
        raise InvalidLimit(f"{row._meta.verbose_name} {row.pk!r}", reason)


M = TypeVar("M", bound=Settable)
D = TypeVar("D", bound=Declarable)


class PinnedQuerySet(models.QuerySet[M]):
    """A queryset that follows `DatabaseScope(pinned=True)`, and notifies workers of updates and deletes."""

    @property
    def db(self) -> str:
        # A pinned database overrides the routers, even for the uniqueness checks of Django's forms.
        return compat.get_explicit_database(self) or routing.pinned() or super().db

    def update(self, **values: Any) -> int:
        changed = super().update(**values)
        if changed:
            notify_workers(self.db, ANYTHING)
        return changed

    update.alters_data = True  # type: ignore[attr-defined]

    def delete(self) -> tuple[int, dict[str, int]]:
        deleted = super().delete()
        if deleted[0]:
            notify_workers(self.db, ANYTHING)
        return deleted

    delete.queryset_only = True  # type: ignore[attr-defined] # As in Django, the manager has no delete().
    delete.alters_data = True  # type: ignore[attr-defined]


class SettableQuerySet(PinnedQuerySet[D]):
    fields_by_option: ClassVar[Mapping[str, str]] = {}  # options that are not named like their field

    @property
    def here(self) -> Self:
        """This queryset, bound to the database that django_durable is currently using.

        A database that the caller chose with `using()` is kept.
        """
        return self if compat.get_explicit_database(self) else self.using(routing.current())

    def build(self, what: str, key: str, given: Mapping[str, Any]) -> D:
        """Return an unsaved row with these options. Raise InvalidLimit, naming `what`, if it is invalid."""
        row = self.model(pk=key)
        self._fill(what, row, self._convert(what, given))
        return row

    def upsert(self, key: str, given: Mapping[str, Any]) -> D:
        """Create or update the row whose primary key is `key`, and return it.

        `given` maps option names to their new values. Other options are left unchanged.
        """
        rows = self.here
        what = f"{self.model._meta.verbose_name} {key!r}"
        values = self._convert(what, given)
        try:
            with transaction.atomic(using=rows.db):
                return rows._upsert(what, key, values)
        except IntegrityError:
            if not rows.filter(pk=key).exists():
                raise
            return rows._upsert(what, key, values)  # Another transaction has created the row in the meantime.

    def _upsert(self, what: str, key: str, values: Mapping[str, Any]) -> D:
        with transaction.atomic(using=self.db):
            row = self.select_for_update(no_key=True).filter(pk=key).first() or self.model(pk=key)
            refuse_if_declared(row)
            self._fill(what, row, values)
            if row._state.adding:
                row.save(using=self.db, force_insert=True)
            else:
                stamps = [each.name for each in row._meta.concrete_fields if getattr(each, "auto_now", False)]
                row.save(using=self.db, update_fields=[*values, *stamps])
        return row

    def _fill(self, what: str, row: D, values: Mapping[str, Any]) -> None:
        """Assign the values to the row's fields. Raise InvalidLimit if the row can't be saved with them."""
        for name, value in values.items():
            setattr(row, name, value)
        try:
            row.full_clean(validate_unique=False, validate_constraints=False)
        except ValidationError as error:
            raise InvalidLimit(what, " ".join(error.messages)) from None

    def _convert(self, what: str, given: Mapping[str, Any]) -> dict[str, Any]:
        """Convert options to {field name: value}. Raise InvalidLimit for an unknown or invalid option."""
        fields = {each.name: each for each in self.model.list_options()}
        options: dict[str, str] = {}
        for option in given:
            name = self.fields_by_option.get(option, option)
            if name not in fields:
                known = [*self.fields_by_option, *fields]
                hint = suggestion(option if isinstance(option, str) else "", known, "names")
                raise InvalidLimit(what, f"unknown option {quoted(option)}{hint}")
            other = options.setdefault(name, option)
            if other != option:
                raise InvalidLimit(what, f"{option} and {other} are mutually exclusive; pass only one")
        try:
            return {name: to_field_type(each, fields[name], given[each]) for name, each in options.items()}
        except InvalidOption as error:
            raise InvalidLimit(what, str(error)) from None


def at_least_one(table: str, *columns: str) -> list[models.CheckConstraint]:
    return [
        models.CheckConstraint(condition=Q(**{f"{column}__gte": 1}), name=f"{table}_{column}_counts")
        for column in columns
    ]


def valid_period(table: str, column: str) -> models.CheckConstraint:
    """Build a constraint that keeps a rate period positive, and short enough to subtract from a timestamp."""
    return models.CheckConstraint(
        condition=Q(**{f"{column}__gt": timedelta(0), f"{column}__lte": LONGEST_DURATION}),
        name=f"{table}_{column}_ends",
    )


def complete_rate(name: str, limit: str, period: str) -> models.CheckConstraint:
    """Build a constraint that requires a rate limit and its period to be both set or both null."""
    return models.CheckConstraint(
        condition=Q(**{f"{limit}__isnull": True, f"{period}__isnull": True})
        | Q(**{f"{limit}__isnull": False, f"{period}__isnull": False}),
        name=name,
    )


def to_field_type(name: str, field: AnyField, value: Any) -> Any:
    """Convert an option's value to the type of a model field. Raise InvalidOption if it is invalid."""
    if value is None and field.null:
        return None
    if isinstance(field, models.DurationField):
        return check_duration(name, value)
    if isinstance(field, models.BooleanField):
        return check_boolean(name, value)
    if isinstance(field, models.FloatField):  # a duration that is stored in seconds
        bounds = {type(each): cast(Any, each).limit_value for each in field.validators}
        least = bounds[MinValueValidator]
        most = bounds[MaxValueValidator]
        seconds = in_seconds(read_if_text(name, value))
        if not is_number(seconds) or not least <= seconds <= most:
            raise invalid(name, f"a duration from {least:g} to {most:g} seconds", value)
        return seconds
    return check_integer(name, value)


def counted(rows: models.QuerySet[Any], column: str) -> Coalesce:
    """Build a subquery that counts `rows`, a queryset that is filtered by `column=OuterRef(...)`."""
    counts = rows.order_by().values(column).annotate(count=models.Count("*")).values("count")
    return Coalesce(models.Subquery(counts), 0)


class OnPostgreSQL:
    """The base class of every model's Meta, which tells Django to create the table only on PostgreSQL."""

    required_db_vendor = "postgresql"
    required_db_features = (
        "supports_comments",
        "supports_covering_indexes",
        "supports_expression_indexes",
        "supports_json_field",
        "supports_partial_indexes",
        "supports_table_check_constraints",
    )
