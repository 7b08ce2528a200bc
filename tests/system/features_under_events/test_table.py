"""Every feature keeps its guarantees under every event. One scenario per event covers all features."""

import json
import subprocess
import sys
from functools import cache

import pytest

from tests.meta.tree import ROOT

pytestmark = pytest.mark.slow


@cache
def run_scenario(*arguments):
    """A scenario has its own settings and its own server, so it needs a process."""
    command = [sys.executable, "-m", "tests.system.features_under_events", *arguments]
    return subprocess.run(command, cwd=ROOT, capture_output=True, text=True)


def get_cells():
    listing = run_scenario()
    assert listing.returncode == 0, listing.stderr
    for event, feature, reason_to_skip in json.loads(listing.stdout):
        marks = [pytest.mark.skip(reason=f"does not apply: {reason_to_skip}")] if reason_to_skip else []
        marks.append(pytest.mark.rotating(event))
        yield pytest.param(event, feature, marks=marks, id=f"{event}: {feature}")


@pytest.mark.parametrize(("event", "feature"), list(get_cells()))
def test_each_feature_keeps_its_guarantees_under_each_disruption(event, feature):
    scenario = run_scenario(event)
    assert scenario.returncode == 0, scenario.stderr[-5000:]
    assert json.loads(scenario.stdout)[feature] == [], scenario.stderr[-5000:]
