"""Settings for a standard Wagtail site, with TASKS set to this backend."""

from tests.system.upstream_suites.settings import *  # noqa: F403 - settings are what a module holds
from tests.system.upstream_suites.settings import INSTALLED_APPS
from tests.system.upstream_suites.sources import CACHE

INSTALLED_APPS = [
    *(app for app in INSTALLED_APPS if app != "tests.testapp"),
    "wagtail.images",
    "wagtail.documents",
    "wagtail.users",
    "wagtail.admin",
    "wagtail.search",
    "wagtail",
    "taggit",
]
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
MEDIA_ROOT = str(CACHE / "media")
WAGTAIL_SITE_NAME = "Conformance"
WAGTAILADMIN_BASE_URL = "http://testserver"
