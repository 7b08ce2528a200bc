"""A few seeds pass, and a seed does the same again, whichever seeds came before it."""

from __future__ import annotations

import re
import subprocess

from tests.meta.tree import ROOT
from tests.simulation.__main__ import COMMAND


def simulate(*arguments: str) -> subprocess.CompletedProcess[str]:
    """The simulation replaces the engine's threads and clock for good, so it needs a process of its own."""
    return subprocess.run([*COMMAND, *arguments], cwd=ROOT, capture_output=True, text=True)


def test_seeds_pass_and_repeat_exactly():
    done = simulate("0-13,4,3,2,1,0", "--verbose")
    assert done.returncode == 0, done.stdout + done.stderr
    traces = re.findall(r"seed \d+: (\w+)", done.stdout)
    assert len(set(traces)) == 14
    assert traces[14:] == traces[4::-1]
