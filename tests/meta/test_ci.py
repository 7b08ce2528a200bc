"""Continuous integration checks what the README and pyproject.toml promise."""

from __future__ import annotations

import re
import subprocess
import tomllib

import yaml

from tests.meta.tree import ROOT

SCRIPT = ROOT / ".ci/run"
STAGES = re.findall(r"^stage_(\w+)\(\)", SCRIPT.read_text(), re.MULTILINE)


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
