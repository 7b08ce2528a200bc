"""The settings for the task backend that BENCH_BACKEND names."""

import json
import os

BACKEND = os.environ["BENCH_BACKEND"]
APPS, PATH = {
    "durable": (["django_durable"], "django_durable.tasks.DurableBackend"),
    "django-tasks-db": (["django_tasks_db"], "django_tasks_db.DatabaseBackend"),
    "immediate": ([], "django.tasks.backends.immediate.ImmediateBackend"),
}[BACKEND]

DATABASES = {"default": json.loads(os.environ["BENCH_DATABASE"]) | {"CONN_MAX_AGE": None}}
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", *APPS]
INSTALLED_APPS.append(os.environ.get("BENCH_APP", __package__))
SECRET_KEY = "for benchmarks only"
TASKS = {"default": {"BACKEND": PATH}}
