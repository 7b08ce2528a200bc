"""The settings of the incident's workers, and of the command that takes the screenshots."""

from __future__ import annotations

from tests.settings import *  # noqa: F403
from tests.settings import INSTALLED_APPS

ALLOWED_HOSTS = ["localhost", "127.0.0.1"]
# The scene is frozen by killing its workers. With this lease, they count as alive for a day afterwards.
DURABLE = {"LEASE": 86_400, "MAX_RECOVERY_ATTEMPTS": 1, "SUSPEND_AFTER": 0.5}
INSTALLED_APPS = [*(app for app in INSTALLED_APPS if app != "tests.testapp"), "tests.admin.incident"]
TIME_ZONE = "Europe/Berlin"
