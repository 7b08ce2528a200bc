"""The simulation replaces the engine's threads and clock for good, so tests run it in a separate process."""

import subprocess

from tests.meta.tree import ROOT
from tests.system.simulation.__main__ import COMMAND


def simulate(*arguments: str) -> subprocess.CompletedProcess[str]:
    return subprocess.run([*COMMAND, *arguments], cwd=ROOT, capture_output=True, text=True)
