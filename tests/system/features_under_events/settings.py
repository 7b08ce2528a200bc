"""The settings of a scenario and its workers."""

import os

from tests.settings import *  # noqa: F403 (settings are read by name)

ALLOWED_HOSTS = ["testserver"]
CELERY_BROKER_TRANSPORT = "django_durable.contrib.celery.transport:Transport"
CELERY_RESULT_BACKEND = "django_durable.contrib.celery.results:Backend"
CELERY_TASK_DEFAULT_QUEUE = "default"
CELERY_WORKER_POOL = os.environ["WORKER_POOL"]
DURABLE = {
    "QUEUES": {"scheduled": {}},
    "LEASE": 6,
    "SUSPEND_AFTER": 0.3,
    "APP_VERSION": os.environ["APP_VERSION"] or None,
}
if os.environ["PAYLOAD_KEYS"]:
    DURABLE["SERIALIZER"] = "tests.system.features_under_events.encryption.encrypted"
if os.environ.get("RENAMED") == "and declared":
    DURABLE["RENAMED_MODELS"] = {"features_under_events.Order": "features_under_events.Purchase"}
if "NEW_SECRET_KEY" in os.environ:
    SECRET_KEY, SECRET_KEY_FALLBACKS = os.environ["NEW_SECRET_KEY"], [SECRET_KEY]  # noqa: F405
INSTALLED_APPS = [*INSTALLED_APPS[:-1], "django_durable.contrib.celery", "tests.system.features_under_events"]  # noqa: F405
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
