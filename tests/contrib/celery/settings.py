"""Settings for the worker subprocesses."""

from tests.contrib.celery import project
from tests.settings import *  # noqa: F403 (settings are read by name)

DURABLE = {"LEASE": 2}
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", "django_durable", project.ADAPTER]
ROOT_URLCONF = None
