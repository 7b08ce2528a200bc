"""Every released public name still exists, accepts the same arguments, and is used by a test program."""

from __future__ import annotations

import ast
import subprocess
import sys
from pathlib import Path

import pytest

from tests.meta.tree import ROOT
from tests.releases.public_names import EXPORTING

HERE = Path(__file__).parent


def parse(names: str) -> dict[str, list[str]]:
    return {path: parameters for path, *parameters in map(str.split, names.splitlines())}


@pytest.fixture(scope="module")
def now() -> dict[str, list[str]]:
    """Today's names, from another process: importing Celery's backend would add its models to this one."""
    command = [sys.executable, "-m", "tests.releases.public_names"]
    return parse(subprocess.check_output(command, cwd=ROOT, text=True))


@pytest.fixture(params=sorted(HERE.glob("names-*.txt")), ids=lambda path: path.stem)
def released(request) -> dict[str, list[str]]:
    return parse(request.param.read_text())


def takes(now: list[str], before: list[str]) -> bool:
    """Whether a function with the parameters of now can be called as before."""
    by_place = before[: before.index("*")] if "*" in before else before
    return now[: len(by_place)] == by_place and set(before) <= set(now)


def name_to_use(path: str, parameters: list[str]) -> str:
    """What a program writes for this path: for an argument of a command, the command."""
    first, last = path.partition(".")[0], path.rpartition(".")[2]
    is_argument = first.startswith(("durable_", "run_queues")) and parameters[:1] != ["*"]
    return first if is_argument else last


def test_every_released_public_name_exists_and_accepts_its_original_arguments(released, now):
    installed = [path for path in released if "agents" in EXPORTING or not path.startswith("agents.")]
    assert [path for path in installed if path not in now or not takes(now[path], released[path])] == []


def test_the_backward_compatibility_tests_use_every_released_name_and_option(released):
    used = set()
    program = "\n".join(path.read_text() for path in HERE.glob("test_program*.py"))
    for node in ast.walk(ast.parse(program.replace("from __future__ import annotations", ""))):
        used |= {getattr(node, field, None) for field in ("id", "attr", "arg", "name")}
        if isinstance(node, ast.Constant) and isinstance(node.value, str):
            used |= set(node.value.split())
    wanted = {name_to_use(path, parameters) for path, parameters in released.items()}
    for parameters in released.values():
        wanted |= set(parameters[parameters.index("*") + 1 :] if "*" in parameters else parameters[:0])
        wanted |= {name for name in parameters if name.startswith("--")}
    assert sorted(name for name in wanted - used if not name.startswith("**")) == []
