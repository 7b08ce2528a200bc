"""The simulation finds each of the faults in `tests/simulation/mutants.py` within 2,000 seeds."""

from __future__ import annotations

import re

import pytest

from tests.simulation.mutants import MUTANTS
from tests.simulation.test_seeds import simulate

SYMPTOMS = {
    "hole": "is missing|without a record",
    "stays-pending": "nothing has moved.*PENDING",
    "unfenced-progress": "without holding its claim",
    "lost-wake-up": "already happened",
    "no-token-check": "without holding its claim",
}


@pytest.mark.timeout(1200)
@pytest.mark.parametrize("mutant", MUTANTS)
def test_the_simulation_finds_the_fault(mutant):
    done = simulate("0-1999", "--exitfirst", "--mutant", mutant)
    found = re.search(r"seed (\d+) failed: (.*)", done.stdout)
    assert found, done.stdout + done.stderr
    print(found[0])
    assert re.search(SYMPTOMS[mutant], found[2])
    assert simulate(found[1]).returncode == 0, "the seed fails without the fault too"
