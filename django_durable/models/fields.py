"""Fields, indexes and database functions that Django does not provide."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from django.db import models

if TYPE_CHECKING:
    IntegerColumn = models.Field[int | None, int | None]
    TextColumn = models.TextField[str, str]
    TextsColumn = models.Field[list[str] | None, list[str] | None]
else:  # not subscriptable at run time
    IntegerColumn = models.Field
    TextColumn = models.TextField
    TextsColumn = models.Field


class Xid8Field(IntegerColumn):
    """A 64-bit transaction id (`xid8`): never wraps, compares by age."""

    description = "Transaction id"

    def db_type(self, connection: Any) -> str:
        return "xid8"

    def get_prep_value(self, value: Any) -> str | None:
        return None if value is None else str(value)

    def from_db_value(self, value: Any, expression: Any, connection: Any) -> int | None:
        return None if value is None else int(value)


class TextsField(TextsColumn):
    """An array of texts."""

    description = "Texts"

    def db_type(self, connection: Any) -> str:
        return "text[]"


class ElementsIndex(models.Index):
    """A GIN index on an array, without fastupdate because lookups are for rows that were just written."""

    def create_sql(self, model: Any, schema_editor: Any, using: str = "", **kwargs: Any) -> Any:
        statement: Any = super().create_sql(model, schema_editor, using=" USING gin", **kwargs)
        statement.parts["extra"] = f" WITH (fastupdate = off){statement.parts['extra']}"
        return statement


class ContentsIndex(models.Index):
    """A GIN index for containment queries on a JSON column."""

    def create_sql(self, model: Any, schema_editor: Any, using: str = "", **kwargs: Any) -> Any:
        return super().create_sql(model, schema_editor, using=" USING gin", **kwargs)


class UniqueIndex(models.Index):
    """A unique index. Unlike a UniqueConstraint, a migration can build it without blocking writes."""

    def create_sql(self, model: Any, schema_editor: Any, using: str = "", **kwargs: Any) -> Any:
        statement: Any = super().create_sql(model, schema_editor, using=using, **kwargs)
        statement.template = statement.template.replace(" INDEX ", " UNIQUE INDEX ", 1)
        return statement


class Joined(models.Func):
    """Concatenates a prefix and a column; the result is NULL if the column is."""

    template = "(%(expressions)s)"
    arg_joiner = " || "
    output_field = models.TextField()

    def __init__(self, prefix: str, column: str) -> None:
        super().__init__(models.Value(prefix, output_field=models.TextField()), models.F(column))


class ErrorType(models.Func):
    """Extracts the first type from a recorded error, like sql/fragments/error_type."""

    template = """substring(%(expressions)s FROM '"type": ?"([^"]*)"')"""
    output_field = models.TextField()
    arity = 1


class KeyField(TextColumn):
    """A text primary key without Django's extra index for LIKE, which every claim would have to update."""

    def db_type(self, connection: Any) -> str:
        return "TEXT"  # Django adds that index only for lowercase "text"
