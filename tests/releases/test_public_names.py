"""Each public name of the previous release has a test, and is unchanged unless the changelog says so."""

import ast
import re
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.meta.tree import ROOT
from tests.releases.old_code import PREVIOUS
from tests.releases.public_names import EXPORTING

pytestmark = pytest.mark.slow

HERE = Path(__file__).parent


def parse(names: str) -> dict[str, list[str]]:
    return {path: parameters for path, *parameters in map(str.split, names.splitlines())}


@pytest.fixture(scope="module")
def now() -> dict[str, list[str]]:
    """Today's names, from another process: importing Celery's backend would add its models to this one."""
    command = [sys.executable, "-m", "tests.releases.public_names"]
    return parse(subprocess.check_output(command, cwd=ROOT, text=True))


@pytest.fixture
def released() -> dict[str, list[str]]:
    return parse((HERE / f"names-{PREVIOUS}.txt").read_text())


def takes(now: list[str], before: list[str]) -> bool:
    """Whether a function with the parameters of now can be called as before."""
    by_place = before[: before.index("*")] if "*" in before else before
    return now[: len(by_place)] == by_place and set(before) <= set(now)


def name_to_use(path: str, parameters: list[str]) -> str:
    """What a program writes for this path: for an argument of a command, the command."""
    first, last = path.partition(".")[0], path.rpartition(".")[2]
    is_argument = first.startswith(("durable_", "run_queues")) and parameters[:1] != ["*"]
    return first if is_argument else last


def list_breaks(released: dict[str, list[str]], now: dict[str, list[str]]) -> Iterator[str]:
    """Yield each name or flag that is gone, and each function that can't be called as before."""
    for path, parameters in released.items():
        if path.startswith("agents.") and "agents" not in EXPORTING:
            continue
        flags = {name for name in parameters if name.startswith("-")}
        if flags and path in now:
            yield from flags - set(now[path])
        elif path not in now or not takes(now[path], parameters):
            yield path.rpartition(".")[2]


def test_the_changelog_names_each_public_name_that_is_gone_or_takes_other_arguments(released, now):
    entry = (ROOT / "docs/changelog.md").read_text().split("\n## ")[1]
    named = set(re.findall(r"[\w-]+", " ".join(re.findall(r"`([^`]+)`", entry))))
    assert set(list_breaks(released, now)) - named == set()


def find_words(source: str) -> set[str]:
    """Return the names that code uses, and the words of its strings. Comments and docstrings don't count."""
    nodes = list(ast.walk(ast.parse(source)))
    docstrings = {node.value for node in nodes if isinstance(node, ast.Expr)}
    words = {getattr(node, field, None) for node in nodes for field in ("id", "attr", "arg")}
    for node in nodes:
        if isinstance(node, ast.Constant) and isinstance(node.value, str) and node not in docstrings:
            for word in node.value.split():
                words.add(re.split("[=(]", word)[0])  # as in --slots=2, or a call in generated code
                if word.startswith("django_durable."):  # a path in a setting
                    words.add(re.split("[.:]", word)[-1])
    return words


def list_keywords_and_flags(parameters: list[str]) -> set[str]:
    keywords = parameters[parameters.index("*") + 1 :] if "*" in parameters else []
    flags = [name for name in parameters if name.startswith("--")]
    return {name for name in keywords + flags if not name.startswith("**")}


def test_every_released_name_and_option_that_still_exists_is_used_by_a_test(released, now):
    wanted = set()
    for path in released.keys() & now.keys():
        wanted.add(name_to_use(path, released[path]))
        wanted |= list_keywords_and_flags(released[path]) & set(now[path])
    for path in HERE.parent.rglob("*.py"):
        source = path.read_text()
        if path.name != "public_names.py" and any(name in source for name in wanted):
            wanted -= find_words(source)
    assert sorted(wanted) == []
