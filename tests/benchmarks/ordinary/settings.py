"""The settings of the side that BENCH_SIDE names."""

from __future__ import annotations

import json
import os

from tests.benchmarks.ordinary.sides import SIDES

SIDE = os.environ["BENCH_SIDE"]

DATABASES = {"default": json.loads(os.environ["BENCH_DATABASE"]) | {"CONN_MAX_AGE": None}}
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", "tests.benchmarks.ordinary.shop"]
if SIDES[SIDE].app:
    INSTALLED_APPS.append(SIDES[SIDE].app)
if not SIDES[SIDE].logs:
    LOGGING = {
        "version": 1,
        "disable_existing_loggers": False,
        "loggers": {name: {"level": "ERROR"} for name in ("", "django", "procrastinate")},
    }
SECRET_KEY = "for benchmarks only"
TASKS = {"default": {"BACKEND": SIDES[SIDE].task_backend}}
