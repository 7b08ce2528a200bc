"""Settings for the type checker. They install every app and start no database server."""

from example_project.settings import *  # noqa: F403 - settings are what a module holds

INSTALLED_APPS = [*INSTALLED_APPS, "django_durable.contrib.celery", "tests.testapp"]  # noqa: F405
