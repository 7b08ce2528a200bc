"""Settings for the workers of the benchmarks."""

import os

from tests.benchmarks import bodies as bodies  # declared by being imported
from tests.settings import *  # noqa: F403 (settings are read by name)

if os.environ.get("BENCH_SCRIPTED") == "1":
    from tests.benchmarks import scripted_agents as scripted_agents

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
DATABASES["default"]["CONN_MAX_AGE"] = 60  # noqa: F405 (as any project in production has it)
if lease := os.environ.get("BENCH_LEASE"):
    DURABLE = {"LEASE": float(lease)}
    SILENCED_SYSTEM_CHECKS = ["durable.W002"]  # The lease is short on purpose.
