"""Which tests run when. "Setting up" in docs/contributing.md describes the marks."""

import os
import re
from collections.abc import Collection, Iterable
from pathlib import Path
from zlib import crc32

import pytest

from tests.support.sizes import IS_THOROUGH

TESTS = Path(__file__).resolve().parent
SLOW_FILE = re.compile(r"^pytestmark = \[?\s*pytest\.mark\.slow\b", re.MULTILINE)
TURNS = 10

only_if_thorough = pytest.mark.skipif(not IS_THOROUGH, reason="runs with THOROUGH=1")
not_its_turn = pytest.mark.skip(reason="runs in another TURN, and with THOROUGH=1")


def thorough_cases(*cases: object) -> list[object]:
    """Return parameters that repeat a test, for THOROUGH=1. A case with several values is a tuple."""
    values = (case if isinstance(case, tuple) else (case,) for case in cases)
    return [pytest.param(*each, marks=only_if_thorough) for each in values]


def usually_only(usual: Collection[object], cases: Iterable[object]) -> list[object]:
    """Return the cases as parameters, and leave those that aren't in `usual` to THOROUGH=1."""
    cases = list(cases)
    assert all(case in cases for case in usual)
    return [*usual, *thorough_cases(*(case for case in cases if case not in usual))]


def wants_slow_tests(config: pytest.Config, path: Path) -> bool:
    """Return whether the command line has `--slow`, or names this file or a folder that contains it."""
    named = {(config.invocation_params.dir / each.partition("::")[0]).resolve() for each in config.args}
    named -= {config.rootpath, TESTS}
    return config.getoption("slow") or not named.isdisjoint([path, *path.parents])


def is_left_out(config: pytest.Config, path: Path) -> bool:
    """Return whether a file has only slow tests that weren't asked for, so that it needn't be imported."""
    is_slow = path.match("test_*.py") and SLOW_FILE.search(path.read_text())
    return bool(is_slow) and not wants_slow_tests(config, path)


def has_its_turn(item: pytest.Item) -> bool:
    mark = item.get_closest_marker("rotating")
    if mark is None or IS_THOROUGH or "TURN" not in os.environ:
        return True
    (group,) = mark.args or [item.nodeid]
    return crc32(group.encode()) % TURNS == int(os.environ["TURN"]) % TURNS


def select_stage(config: pytest.Config, items: list[pytest.Item]) -> None:
    """Deselect the slow tests unless they were asked for, and skip the rotating ones that have to wait."""
    kept: list[pytest.Item] = []
    deselected: list[pytest.Item] = []
    for item in items:
        if not has_its_turn(item):
            item.add_marker(not_its_turn)
        is_wanted = not item.get_closest_marker("slow") or wants_slow_tests(config, item.path)
        (kept if is_wanted else deselected).append(item)
    config.hook.pytest_deselected(items=deselected)
    items[:] = kept
