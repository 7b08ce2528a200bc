"""Settings for a soak run and its workers."""

from tests.settings import *  # noqa: F403 (settings are read by name)
from tests.system.stress.soak import bodies as bodies  # declared by being imported
from tests.system.stress.soak import managed as managed
from tests.system.stress.soak import plan

DATABASES["default"]["CONN_MAX_AGE"] = 60  # noqa: F405 (as any project in production has it)
DURABLE = {"LEASE": plan.LEASE, "SUSPEND_AFTER": 0.5, "QUEUES": plan.QUEUES}
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
