"""The settings and tasks of the Celery benchmark. With BENCH_REDIS, Redis is the broker and the backend."""

from __future__ import annotations

import os
import time

from celery import Celery

from tests.settings import *  # noqa: F403 (settings are read by name)

ADAPTER = "django_durable.contrib.celery"

DATABASES["default"]["CONN_MAX_AGE"] = 60  # noqa: F405
INSTALLED_APPS = ["django.contrib.auth", "django.contrib.contenttypes"]
ROOT_URLCONF = None

app = Celery("benchmark")
if redis := os.environ.get("BENCH_REDIS"):
    app.conf.update(broker_url=redis, result_backend=redis)
    # By default, Celery opens a new database connection for each task.
    app.conf["CELERY_DB_REUSE_MAX"] = int(os.environ["BENCH_REUSE"]) or None
else:
    INSTALLED_APPS += ["django_durable", ADAPTER]
    app.conf.update(broker_transport=f"{ADAPTER}.transport:Transport")
    app.conf.update(result_backend=f"{ADAPTER}.results:Backend")


@app.task(name="empty")
def empty():
    return time.time()


@app.task(name="one query")
def one_query():
    from django.contrib.auth.models import Group

    Group.objects.count()
    return time.time()
