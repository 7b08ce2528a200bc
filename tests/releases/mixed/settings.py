from __future__ import annotations

import environ

DATABASES = {"default": environ.Env().db("DATABASE_URL")}
DURABLE = {"POLL_INTERVAL": 0.1}
INSTALLED_APPS = ["django_durable"]
SECRET_KEY = "for tests only"
USE_TZ = True

if environ.Env().bool("WITH_WORKFLOWS", default=True):  # they need 0.2.0
    INSTALLED_APPS += ["tests.releases.mixed"]
    TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
