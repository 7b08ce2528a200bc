"""Continuous integration checks what the README and pyproject.toml promise."""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tomllib

import pytest
import yaml

from tests.meta.tree import ROOT

SCRIPT = ROOT / ".ci/run"
STAGES = re.findall(r"^stage_(\w+)\(\)", SCRIPT.read_text(), re.MULTILINE)
TESTS = """
from pathlib import Path

def test_steady():
    Path("steady").touch(exist_ok=False)

def test_flaky():
    if not Path("tried").exists():
        Path("tried").touch()
        raise TimeoutError("lost the race")

def test_broken():
    assert False
"""


@pytest.mark.slow
@pytest.mark.parametrize(
    ("selection", "verdicts"),
    [
        ("steady", {}),
        ("steady or flaky", {"flaky": "passed only on repeat"}),
        ("flaky or broken", {"flaky": "passed only on repeat", "broken": "failed again"}),
    ],
)
def test_a_stage_repeats_its_failures_and_fails_even_if_they_pass_then(tmp_path, selection, verdicts):
    (tmp_path / "test_shop.py").write_text(TESTS)
    functions = re.findall(r"^check\w*\(\) \{$.*?^\}$", SCRIPT.read_text(), re.MULTILINE | re.DOTALL)
    stage = "\n".join(
        ["set -eu", *functions, "stage_status=0", 'check_tests shop "$@"', "exit $stage_status"]
    )
    command = [sys.executable, "-m", "pytest", "-p", "xdist", "-p", "randomly", "-k", selection]
    environment = {
        "PATH": os.environ["PATH"],
        "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1",
        "PYTHONPATH": ROOT,
        "REPORTS": tmp_path,
        "SEED": "7",
    }
    done = subprocess.run(
        ["bash", "-c", stage, "run", *command], cwd=tmp_path, env=environment, capture_output=True, text=True
    )

    assert done.returncode == bool(verdicts), done.stdout + done.stderr
    reported = re.findall(r"^(.+) \(SEED=7\): test_shop.test_(\w+)", done.stdout, re.MULTILINE)
    assert {name: verdict for verdict, name in reported} == verdicts
    assert ("lost the race" in done.stdout.partition("only on repeat")[2]) == bool(verdicts)
    assert "FileExistsError" not in done.stdout


def test_an_unknown_stage_is_refused_with_a_list_of_all_stages():
    done = subprocess.run(["bash", SCRIPT, "linter"], capture_output=True, text=True)
    assert (done.returncode, done.stdout) == (2, "")
    assert done.stderr.rpartition(":")[2].split() == STAGES


def test_github_has_a_job_for_each_stage():
    workflow = yaml.safe_load((ROOT / ".github/workflows/ci.yml").read_text())
    assert workflow["jobs"]["stage"]["strategy"]["matrix"]["stage"] == STAGES


def test_the_test_command_of_the_readme_is_called_word_for_word():
    (command,) = re.findall(r"^.* -m pytest$", (ROOT / "README.md").read_text(), re.MULTILINE)
    assert command in map(str.strip, SCRIPT.read_text().splitlines())


def test_the_oldest_stage_pins_the_oldest_minor_version_of_each_dependency():
    dependencies = tomllib.loads((ROOT / "pyproject.toml").read_text())["project"]["dependencies"]
    pins = re.findall(r"^(\w+)==(\d+\.\d+)", (ROOT / ".ci/oldest.txt").read_text(), re.MULTILINE)
    assert [f"{name}>={version}" for name, version in pins] == dependencies
