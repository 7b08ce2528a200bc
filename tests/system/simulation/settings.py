"""The smallest project that can run workers. `Server` creates its database."""

import os

from example_project import devdb
from example_project.database import database

URL = os.environ.get("DATABASE_URL") or devdb.ephemeral_url()
DATABASES = {
    "default": database(URL)
    | {"ENGINE": "tests.system.simulation.backend", "NAME": f"simulation_{os.getpid()}", "CONN_MAX_AGE": None}
}
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", "django_durable"]
LOGGING_CONFIG = None
SECRET_KEY = "for tests only"
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
TIME_ZONE = "UTC"
USE_I18N = False
USE_TZ = True
