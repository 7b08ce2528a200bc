"""Settings for the workers of the stress tests."""

from tests.benchmarks.worker_settings import *  # noqa: F403 (settings are read by name)
from tests.system.stress import bodies as bodies  # declared by being imported
