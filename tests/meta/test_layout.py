"""The test folders mirror the package, so that a module's tests can be found from its name."""

from __future__ import annotations

from tests.meta.tree import PACKAGE, ROOT
from tests.stages import SLOW, TESTS

SOURCE = ROOT / PACKAGE
CONFIGURATION = {"__init__", "conftest", "mypy_settings", "settings", "stages", "urls"}
TESTED_ELSEWHERE = {"contrib"}  # in tests/celery_adapter and tests/embedded


def list_modules(folder):
    return {path.stem for path in folder.glob("*.py")}


def list_packages(folder):
    return {path.parent.name for path in folder.glob("*/*.py")}


def test_the_root_test_folder_has_only_configuration_and_tests_of_top_level_modules():
    allowed = CONFIGURATION | {f"test_{name}" for name in list_modules(SOURCE)}
    assert list_modules(TESTS) - allowed == set()


def test_each_subpackage_has_a_test_folder():
    assert list_packages(SOURCE) - list_packages(TESTS) == TESTED_ELSEWHERE


def test_the_workflow_tests_have_the_same_subfolders_as_the_package():
    assert list_packages(TESTS / "workflows") == list_packages(SOURCE / "workflows")


def test_the_support_folder_has_no_tests():
    assert list((TESTS / "support").rglob("test_*.py")) == []


def test_the_slow_stage_lists_only_existing_tests():
    assert [entry for entry in SLOW if not (TESTS / entry).exists()] == []
