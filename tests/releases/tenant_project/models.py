from django_tenants.models import TenantMixin


class Client(TenantMixin):
    auto_create_schema = False  # That would migrate it, and no run needs its tables.
