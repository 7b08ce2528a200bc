"""A project with the Celery adapter. It runs in processes of its own."""

import environ

from tests.releases.celery_project import at_most_once, redelivery, tasks  # noqa: F401 (the app's tasks)

DATABASES = {"default": environ.Env().db("DATABASE_URL")}
INSTALLED_APPS = ["django_durable", "django_durable.contrib.celery"]
SECRET_KEY = "for tests only"
USE_TZ = True
