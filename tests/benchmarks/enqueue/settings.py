"""A project with this package, and with those of the other queues that are installed."""

import os
from importlib.util import find_spec

from example_project.database import database

DATABASES = {"default": database(os.environ["DATABASE_URL"])}
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
DURABLE = {"QUEUES": {"flows": {}}}  # Each queue has its own allowance of notifications.
INSTALLED_APPS = ["django_durable", "django_durable.contrib.celery"]
SECRET_KEY = "for benchmarks only"
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

if find_spec("procrastinate"):
    INSTALLED_APPS.append("procrastinate.contrib.django")
if find_spec("django_tasks_db"):
    INSTALLED_APPS.append("django_tasks_db")
    TASKS["other"] = {"BACKEND": "django_tasks_db.DatabaseBackend"}
