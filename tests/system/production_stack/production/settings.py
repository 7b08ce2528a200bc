import os

from example_project.database import database

DATABASES = {
    "default": {
        **database(os.environ["DATABASE_URL"]),
        "ENGINE": "django_tenants.postgresql_backend",
        "DISABLE_SERVER_SIDE_CURSORS": True,
    }
}
DATABASE_ROUTERS = ["django_tenants.routers.TenantSyncRouter"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"

TENANT_APPS = ["tests.system.production_stack.production.shop"]
# The shop also has its table in the public schema, so that a write to the wrong schema can be seen.
INSTALLED_APPS = SHARED_APPS = [
    "django_tenants",
    "django.contrib.contenttypes",
    "django_durable",
    "tests.system.production_stack.production.customers",
    *TENANT_APPS,
]
TENANT_MODEL = "customers.Customer"
TENANT_DOMAIN_MODEL = "customers.Domain"
MIGRATION_MODULES = {"customers": "app.customers", "shop": "app.shop"}  # made in the test's own folder

DURABLE = {
    "CONTEXT": ["django_durable.tracing.TraceContext"],
    "LEASE": 30,
    "POLL_INTERVAL": 0.2,
    "QUEUES": {"ledger": {"concurrency": 3}},
    "SUSPEND_AFTER": 0.5,
}
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

ALLOWED_HOSTS = ["127.0.0.1", ".test"]
MIDDLEWARE = ["django_tenants.middleware.main.TenantMainMiddleware"]
ROOT_URLCONF = "tests.system.production_stack.production.urls"
SECRET_KEY = "for tests only"
TIME_ZONE = "UTC"
