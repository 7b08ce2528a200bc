from __future__ import annotations

from django.db import connection
from django_tenants.utils import schema_context


class Tenant:
    def capture(self):
        return connection.schema_name

    def restored(self, value):
        return schema_context(value)
