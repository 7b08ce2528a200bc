"""The settings of a scenario and its workers."""

from __future__ import annotations

import os

from tests.settings import *  # noqa: F403 (settings are read by name)

ALLOWED_HOSTS = ["testserver"]
DURABLE = {
    "QUEUES": {"scheduled": {}},
    "LEASE": 6,
    "SUSPEND_AFTER": 0.3,
    "APP_VERSION": os.environ["APP_VERSION"] or None,
}
INSTALLED_APPS = [*INSTALLED_APPS[:-1], "tests.combinations"]  # noqa: F405
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
