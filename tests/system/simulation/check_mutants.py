"""The simulation finds each of the faults in `tests/system/simulation/mutants.py` within 2,000 seeds.

This takes long, so it runs only when it is named: python -m pytest tests/system/simulation/check_mutants.py

Each search begins with the seed in `mutant_seeds.json`. A change of the engine can make that seed miss the
fault. The search then takes longer, and `-rP` prints the seed to write there.
"""

import json
import re
from pathlib import Path

import pytest

from tests.system.simulation.mutants import MUTANTS
from tests.system.simulation.process import simulate

SEEDS = json.loads(Path(__file__).with_name("mutant_seeds.json").read_text())


@pytest.mark.timeout(1200)
@pytest.mark.parametrize("mutant", MUTANTS)
def test_the_simulation_detects_each_injected_bug(mutant):
    features = [f"--feature={feature}" for feature in MUTANTS[mutant].features]
    done = simulate(f"{SEEDS.get(mutant, 0)},0-1999", "--exitfirst", "--mutant", mutant, *features)
    found = re.search(r"seed (\d+) failed: (.*)", done.stdout)
    assert found, done.stdout + done.stderr
    print(found[0])
    assert re.search(MUTANTS[mutant].symptom, found[2])
    assert simulate(found[1], *features).returncode == 0, "the seed fails without the fault too"
