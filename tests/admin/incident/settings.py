"""The settings of the incident's workers, and of the command that takes the screenshots."""

import os

from tests.settings import *  # noqa: F403
from tests.settings import INSTALLED_APPS

ALLOWED_HOSTS = ["localhost", "127.0.0.1"]
# The scene is frozen by killing its workers. With this lease, they count as alive for a day afterwards.
# One of them has a short lease, because the scene needs its heartbeat.
DURABLE = {"LEASE": int(os.environ.get("LEASE", "86400")), "MAX_RECOVERY_ATTEMPTS": 1, "SUSPEND_AFTER": 0.5}
INSTALLED_APPS = [*(app for app in INSTALLED_APPS if app != "tests.testapp"), "tests.admin.incident"]
LOGGING = {
    "version": 1,
    "disable_existing_loggers": False,
    "handlers": {"runs": {"class": "django_durable.run_logs.RunLogHandler"}},
    "loggers": {"shop": {"handlers": ["runs"], "level": "INFO"}},
}
TIME_ZONE = "Europe/Berlin"
