"""The settings of a worker that counts its calls, and imports the package from the folder BENCH_SOURCE."""

import os
import sys

from tests.benchmarks.cost import counter
from tests.benchmarks.cost.settings import *  # noqa: F403 (settings are read by name)

assert "django_durable" not in sys.modules
sys.path.insert(0, os.environ["BENCH_SOURCE"])
counter.start()
