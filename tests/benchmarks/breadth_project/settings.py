"""The settings for the task backend that BENCH_BACKEND names."""

import json
import os

BACKEND = os.environ["BENCH_BACKEND"]
ADMIN = ["django.contrib.admin", "django.contrib.messages", "django.contrib.sessions"]
APPS, PATH = {
    "durable": (["django_durable"], "django_durable.tasks.DurableBackend"),
    "durable-admin": (["django_durable", *ADMIN], "django_durable.tasks.DurableBackend"),
    "django-tasks-db": (["django_tasks_db"], "django_tasks_db.DatabaseBackend"),
    "immediate": ([], "django.tasks.backends.immediate.ImmediateBackend"),
}[BACKEND]

DATABASES = {"default": json.loads(os.environ["BENCH_DATABASE"]) | {"CONN_MAX_AGE": None}}
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", *APPS]
INSTALLED_APPS.append(os.environ.get("BENCH_APP", __package__))
SECRET_KEY = "for benchmarks only"
TASKS = {"default": {"BACKEND": PATH}}

if BACKEND == "durable-admin":
    ALLOWED_HOSTS = ["testserver"]
    MIDDLEWARE = [
        "django.contrib.sessions.middleware.SessionMiddleware",
        "django.contrib.auth.middleware.AuthenticationMiddleware",
        "django.contrib.messages.middleware.MessageMiddleware",
    ]
    ROOT_URLCONF = f"{__package__}.urls"
    STATIC_URL = "static/"
    PROCESSORS = [
        "django.template.context_processors.request",
        "django.contrib.auth.context_processors.auth",
        "django.contrib.messages.context_processors.messages",
    ]
    TEMPLATES = [
        {
            "BACKEND": "django.template.backends.django.DjangoTemplates",
            "APP_DIRS": True,
            "OPTIONS": {"context_processors": PROCESSORS},
        }
    ]
