"""A hook for DURABLE["CONTEXT"] that carries the name of a tenant."""

from contextlib import contextmanager
from contextvars import ContextVar

TENANT_HOOK = f"{__name__}.TenantHook"

tenant = ContextVar("tenant", default=None)


class TenantHook:
    def capture(self):
        return tenant.get()

    @contextmanager
    def restored(self, value):
        token = tenant.set(value)
        try:
            yield
        finally:
            tenant.reset(token)
