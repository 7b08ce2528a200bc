"""Supports django-tenants by executing each run in the schema of the tenant that enqueued it."""

from collections.abc import Iterator
from contextlib import contextmanager

from django_tenants.utils import schema_context, tenant_context

from django_durable.database.schemas import get_tenant_connection, is_public, load_tenant, run_tenant

__all__ = ["TenantContext"]


class TenantContext:
    """Executes each run with the tenant that was active when it was enqueued.

    This hook always applies, before all others, so it needs no entry in `DURABLE["CONTEXT"]`. As in a
    request, `connection.tenant` is the tenant's row. A run whose schema has been dropped or renamed fails
    with `TenantNotFound`.
    """

    activates_tenant = True  # An async run loads the row before it enters this hook on the event loop.

    def capture(self) -> str:
        return str(get_tenant_connection().schema_name)

    @contextmanager
    def restored(self, value: str) -> Iterator[None]:
        tenant = run_tenant.get()
        if is_public(value):
            tenant = None
        elif tenant is None or tenant.schema_name != value:
            tenant = load_tenant(value)
        with run_tenant.set(tenant), schema_context(value) if tenant is None else tenant_context(tenant):
            yield
