"""Finds a run's tenant under django-tenants, and keeps that tenant's queries out of the public schema.

They would end up there if the tenant were lost on the way to a thread, or if it were deleted: both schemas
are on the search path, and PostgreSQL silently skips one that doesn't exist.

Whether a query uses a tenant's tables is a guess from the names and verbs in its SQL. A query that is missed
can reach the public schema if the tenant is dropped during the run. A false match costs round trips.
"""

import re
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from contextvars import ContextVar
from functools import cache
from typing import Any

from django.apps import apps
from django.conf import settings
from django.db import DEFAULT_DB_ALIAS, connections
lazy from psycopg import ClientCursor

from django_durable.core import compat
from django_durable.database import sql
from django_durable.database.connections import get_driver_connection
from django_durable.database.reuse import expire_set_up
from django_durable.database.sessions import as_string
from django_durable.exceptions import DurableError, TenantNotFound
from django_durable.payloads.row_keys import is_tenant_table

READ = re.compile(r"[\s(]*SELECT\b", re.IGNORECASE)
WRITE = re.compile(r"\b(?:INSERT|UPDATE|DELETE|MERGE|TRUNCATE)\s", re.IGNORECASE)
IDENTIFIER = re.compile(r'"([^"\s]+)"|(\w+)')
TENANT_LOST = (
    "The active tenant doesn't reach async code under asyncio.run() or run_sync(), which would use the "
    "public schema. Call that code with asgiref's async_to_sync(), or activate the tenant inside it."
)

# The tenant with which the current run was enqueued, or None for the public schema.
run_tenant: ContextVar[Any] = ContextVar("durable_run_tenant", default=None)


def get_tenant_connection() -> Any:
    return connections[getattr(settings, "TENANT_DB_ALIAS", DEFAULT_DB_ALIAS)]


def get_public_schema() -> str:
    return getattr(settings, "PUBLIC_SCHEMA_NAME", "public")


def is_public(schema: str) -> bool:
    return schema == get_public_schema()


def build_lost_tenant() -> Any:
    """Return a placeholder for code that is cut off from its tenant. It may use only the shared tables."""
    from django_tenants.postgresql_backend.base import FakeTenant

    tenant = FakeTenant(get_public_schema())
    tenant.durable_is_lost = True
    return tenant


def is_lost(tenant: Any) -> bool:
    return "durable_is_lost" in vars(tenant)  # hasattr() would load a lazy instance.


def load_tenant(schema: str) -> Any:
    """Return the row of the tenant that has this schema.

    If there is none, or if an event loop forbids the query, return a placeholder with only the schema's name.
    """
    from django_tenants.postgresql_backend.base import FakeTenant
    from django_tenants.utils import get_tenant_model, schema_context

    if compat.get_running_loop() is not None:
        return FakeTenant(schema)
    with schema_context(get_public_schema()):
        rows = get_tenant_model()._base_manager.using(get_tenant_connection().alias)
        tenant = rows.filter(schema_name=schema).first()
    expire_set_up()  # The receivers of `connection_created` may depend on the tenant.
    return FakeTenant(schema) if tenant is None else tenant


def check_schema(schema: str) -> None:
    """Raise TenantNotFound if the schema doesn't exist."""
    if not _exists(schema, get_tenant_connection()):
        raise TenantNotFound(schema)


@contextmanager
def guard_queries(connection: Any) -> Iterator[None]:
    """Within the block, refuse the queries of a tenant that is lost, or whose schema has been dropped."""
    wrappers = compat.get_execute_wrappers(connection)
    if _execute_in_schema in wrappers:
        yield
        return
    # execute_wrapper() would remove the last wrapper, which may be one that the block has added.
    wrappers.insert(0, _execute_in_schema)
    try:
        yield
    finally:
        wrappers[:] = [wrapper for wrapper in wrappers if wrapper is not _execute_in_schema]


def _execute_in_schema(execute: Callable[..., Any], query: Any, params: Any, many: bool, context: Any) -> Any:
    connection = context["connection"]
    schema = connection.schema_name
    text = as_string(query, connection.connection)
    if is_lost(connection.tenant) and _names_tenant_table(text):
        raise DurableError(TENANT_LOST)
    if is_public(schema) or not _names_tenant_table(text):
        return execute(query, params, many, context)

    is_write = WRITE.search(text) is not None
    # Other statements, such as VACUUM, may not be allowed in a transaction, so they can't be rolled back.
    if not is_write and not READ.match(text) and not _exists(schema, connection):
        raise TenantNotFound(schema)
    needs_transaction = is_write and not connection.in_atomic_block
    with (
        compat.wrap_database_errors(connection),
        connection.connection.transaction() if needs_transaction else nullcontext(),
    ):
        result = execute(query, params, many, context)
        # Checking before the query would miss a concurrent DROP SCHEMA, because a query that has waited for
        # its locks looks up its tables again.
        if not _exists(schema, connection):
            if connection.in_atomic_block:
                connection.set_rollback(True)
            raise TenantNotFound(schema)
    return result


def _exists(schema: str, connection: Any) -> bool:
    # With a cursor of Django's, django-tenants would spend another round trip on setting the search path.
    raw = connection.connection or get_driver_connection(connection.alias)
    with compat.wrap_database_errors(connection), ClientCursor(raw) as cursor:
        return cursor.execute(sql.load("select_schema_exists"), {"schema": schema}).fetchone() == (True,)


def _names_tenant_table(query: str) -> bool:
    tables = _get_tenant_tables()
    return any((quoted or plain.lower()) in tables for quoted, plain in IDENTIFIER.findall(query))


@cache
def _get_tenant_tables() -> frozenset[str]:
    models = apps.get_models(include_auto_created=True)
    return frozenset(each._meta.db_table.strip('"') for each in models if is_tenant_table(each))
