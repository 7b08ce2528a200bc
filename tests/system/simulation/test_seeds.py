"""A few simulation seeds pass, and each is reproducible regardless of the seeds before it."""

import re

import pytest

from tests.system.simulation.process import simulate

pytestmark = pytest.mark.slow


def test_simulation_seeds_pass_and_are_reproducible():
    done = simulate("0-13,4,3,2,1,0", "--verbose")
    assert done.returncode == 0, done.stdout + done.stderr
    traces = re.findall(r"seed \d+: (\w+)", done.stdout)
    assert len(set(traces)) == 14
    assert traces[14:] == traces[4::-1]


def test_seeds_that_have_found_a_fault_pass():
    done = simulate("221,237,903,3474,6982,16140")
    assert done.returncode == 0, done.stdout + done.stderr
