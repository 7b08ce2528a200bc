"""Settings for worker processes. The lease is short, so that recovery is quick."""

import json
import os

from tests.settings import *  # noqa: F403 (settings are read by name)

LEASE = float(os.environ.get("DURABLE_LEASE", "2"))
SUSPEND_AFTER = float(os.environ.get("DURABLE_SUSPEND_AFTER", "2"))
DURABLE = {"LEASE": LEASE, "POLL_INTERVAL": 0.2, "SUSPEND_AFTER": SUSPEND_AFTER}
DURABLE |= json.loads(os.environ.get("DURABLE_DECLARATIONS", "{}"))
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

if "DURABLE_POOL" in os.environ:
    DATABASES["default"]["CONN_MAX_AGE"] = 0  # noqa: F405
    DATABASES["default"].setdefault("OPTIONS", {})["pool"] = True  # noqa: F405
if "DURABLE_REPLICA" in os.environ:
    DATABASES["replica"] = DATABASES["default"].copy()  # noqa: F405
if "DURABLE_MAX_RECOVERY_ATTEMPTS" in os.environ:
    DURABLE["MAX_RECOVERY_ATTEMPTS"] = int(os.environ["DURABLE_MAX_RECOVERY_ATTEMPTS"])
