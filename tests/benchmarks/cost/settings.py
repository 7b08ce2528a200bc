"""The tests' host project with the default options, and Django's default of CONN_MAX_AGE = 0."""

import json
import os

from tests.settings import *  # noqa: F403 (settings are read by name)

INSTALLED_APPS = [*INSTALLED_APPS, "tests.benchmarks.cost"]  # noqa: F405
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
DURABLE = json.loads(os.environ.get("BENCH_DURABLE", "{}"))
DATABASES["default"]["CONN_MAX_AGE"] = 0  # noqa: F405
