"""The test folders mirror the package, so that a module's tests can be found from its name."""

import pytest

from tests.meta.tree import PACKAGE, ROOT
from tests.stages import SLOW, TESTS, THOROUGH

SOURCE = ROOT / PACKAGE
CONFIGURATION = {"__init__", "conftest", "mypy_settings", "settings", "stages", "urls"}
OTHER_FOLDERS = {  # "Tests" in docs/contributing.md describes them.
    *("docs", "example_project", "meta"),  # the rest of the repository
    *("benchmarks", "releases", "system", "types"),  # the package as a whole
    *("factories", "support", "testapp"),  # helpers
}


def list_modules(folder):
    return {path.stem for path in folder.glob("*.py")}


def list_packages(folder):
    return {path.parent.name for path in folder.glob("*/*.py")}


def test_the_root_test_folder_has_only_configuration_and_tests_of_top_level_modules():
    allowed = CONFIGURATION | {f"test_{name}" for name in list_modules(SOURCE)}
    assert list_modules(TESTS) - allowed == set()


@pytest.mark.parametrize("parent", [".", "contrib", "worker", "workflows"])
def test_each_subpackage_has_a_test_folder(parent):
    assert list_packages(SOURCE / parent) - list_packages(TESTS / parent) == set()


@pytest.mark.parametrize("parent", [".", "contrib", "worker", "workflows"])
def test_each_test_folder_is_named_after_a_part_of_the_package(parent):
    parts = list_packages(SOURCE / parent) | list_modules(SOURCE / parent)
    assert list_packages(TESTS / parent) - parts == (OTHER_FOLDERS if parent == "." else set())


def test_the_support_folder_has_no_tests():
    assert list((TESTS / "support").rglob("test_*.py")) == []


def test_the_stages_list_only_existing_tests():
    assert [entry for entry in (*SLOW, *THOROUGH) if not (TESTS / entry).exists()] == []
