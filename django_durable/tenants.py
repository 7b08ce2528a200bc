"""Supports django-tenants by executing each run in the schema of the tenant that enqueued it."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

from django_tenants.utils import get_public_schema_name, schema_context

from django_durable.database.schemas import get_tenant_connection, required_schema

__all__ = ["TenantContext"]


class TenantContext:
    """Executes each run in the schema in which it was enqueued. List it in DURABLE["CONTEXT"].

    A run whose schema has been dropped or renamed fails with TenantNotFound.
    """

    def capture(self) -> str:
        return str(get_tenant_connection().schema_name)

    @contextmanager
    def restored(self, value: str) -> Iterator[None]:
        # A hook may be entered on an event loop, so it can't look for the schema itself.
        token = required_schema.set(None if value == get_public_schema_name() else value)
        try:
            with schema_context(value):
                yield
        finally:
            required_schema.reset(token)
