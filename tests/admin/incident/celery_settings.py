"""Adds Celery's tasks to the incident, for the screenshots."""

from celery import Celery

from tests.admin.incident.settings import *  # noqa: F403
from tests.admin.incident.settings import INSTALLED_APPS

INSTALLED_APPS = [*INSTALLED_APPS, "django_durable.contrib.celery"]

app = Celery("shop", include=["tests.admin.incident.latest"])
app.conf.update(broker_transport="django_durable.contrib.celery.transport:Transport", worker_pool="threads")
app.set_default()
