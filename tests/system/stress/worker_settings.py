"""Settings for the workers of the stress tests."""

from __future__ import annotations

from tests.benchmarks.worker_settings import *  # noqa: F403 (settings are read by name)
from tests.system.stress import bodies as bodies  # declared by being imported
