"""A project with django-tenants. It runs in processes of its own."""

import environ

DATABASES = {"default": environ.Env().db("DATABASE_URL", engine="django_tenants.postgresql_backend")}
DATABASE_ROUTERS = ["django_tenants.routers.TenantSyncRouter"]
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
DURABLE = {"CONTEXT": ["django_durable.tenants.TenantContext"]}
SHARED_APPS = ["django_tenants", "django_durable", "tests.releases.tenant_project"]
TENANT_APPS = ["django.contrib.contenttypes"]
INSTALLED_APPS = [*SHARED_APPS, *TENANT_APPS]
SECRET_KEY = "for tests only"
TENANT_MODEL = "tenant_project.Client"
USE_TZ = True
