"""The README's two commands, and the list of decisions."""

from __future__ import annotations

import re

import pytest

from tests.meta.tree import ROOT

FIRST_SCREEN = 60
COMMANDS = (
    "python3 -m venv .venv && .venv/bin/pip install -e '.[example]'"
    " && .venv/bin/python example_project/manage.py demo",
    "python3 -m venv .venv && .venv/bin/pip install -e '.[test]' && .venv/bin/python -m pytest",
)


def commands_not_alone(readme: str) -> list[str]:
    """Commands that do not stand in a block of their own on the first screen."""
    screen = "\n".join(readme.splitlines()[:FIRST_SCREEN])
    blocks = re.findall(r"^```\w*\n(.*?)\n```$", screen, re.MULTILINE | re.DOTALL)
    return [command for command in COMMANDS if command not in blocks]


def test_the_two_commands_stand_alone_on_the_first_screen():
    assert commands_not_alone((ROOT / "README.md").read_text()) == []


def test_ci_runs_the_same_command_as_the_readme():
    lines = [line.strip() for line in (ROOT / ".ci/run").read_text().splitlines()]
    assert COMMANDS[1] in lines


def test_every_decision_is_in_the_index():
    decisions = sorted(path.stem for path in (ROOT / "docs/adr").glob("[0-9]*.md"))
    index = (ROOT / "docs/adr/index.md").read_text()
    assert [stem for stem in decisions if stem not in index] == []


@pytest.mark.parametrize("spoilt", ["$ {}", "{} --quick", "first\n{}"])
def test_a_command_that_does_not_stand_alone_is_reported(spoilt):
    good = "\n".join(f"```sh\n{command}\n```" for command in COMMANDS)
    assert commands_not_alone(good) == []
    assert commands_not_alone(good.replace(COMMANDS[0], spoilt.format(COMMANDS[0]))) == [COMMANDS[0]]
    assert commands_not_alone("\n" * FIRST_SCREEN + good) == list(COMMANDS)
