"""The settings of the side that BENCH_SIDE names."""

import json
import os

from tests.benchmarks.ordinary.sides import SIDES

SIDE = os.environ["BENCH_SIDE"]

DATABASES = {"default": json.loads(os.environ["BENCH_DATABASE"]) | {"CONN_MAX_AGE": None}}
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes", "tests.benchmarks.ordinary.shop"]
if SIDES[SIDE].app:
    INSTALLED_APPS.append(SIDES[SIDE].app)
SECRET_KEY = "for benchmarks only"
TASKS = {"default": {"BACKEND": SIDES[SIDE].task_backend}}
