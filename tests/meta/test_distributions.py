"""The wheel and the source distribution are complete, and ready for a package index."""

import re
import subprocess
import sys
import tarfile
import zipfile
from importlib.metadata import distributions
from pathlib import Path

import pytest

from django_durable import __version__
from tests.meta.tree import PACKAGE, ROOT, git_files, tracked

pytestmark = pytest.mark.slow


def lost_on_the_way(root: Path, wheel: Path) -> set[str]:
    """Files of the package that the wheel lacks, and files of the wheel that are not the package's."""
    kept = {path.relative_to(root).as_posix() for path in tracked(root)}
    shipped = {name for name in zipfile.ZipFile(wheel).namelist() if ".dist-info/" not in name}
    return {name for name in kept if name.startswith(f"{PACKAGE}/")} ^ shipped


def build(target: str, folder: Path) -> Path:
    command = [sys.executable, "-m", "hatchling", "build", "-t", target, "-d", folder]
    subprocess.run(command, cwd=ROOT, check=True, capture_output=True)
    return next(folder.iterdir())


@pytest.fixture(scope="module")
def wheel(tmp_path_factory: pytest.TempPathFactory) -> Path:
    return build("wheel", tmp_path_factory.mktemp("wheel"))


def test_the_wheel_carries_the_whole_package_and_nothing_else(wheel):
    assert lost_on_the_way(ROOT, wheel) - _not_added_yet() == set()


def _not_added_yet() -> set[str]:
    """Files that the builder sees and git does not: somebody is at work on them."""
    return set(git_files(ROOT, "--others", "--exclude-standard"))


def test_the_wheel_says_that_it_is_typed_and_how_it_is_licensed(wheel):
    names = zipfile.ZipFile(wheel).namelist()
    assert f"{PACKAGE}/py.typed" in names
    assert any(name.endswith(".dist-info/licenses/LICENSE") for name in names)


def test_the_metadata_has_the_version_and_a_description_without_relative_links(wheel):
    (distribution,) = distributions(path=[str(wheel)])
    description = distribution.metadata["Description"]
    assert distribution.version == __version__
    assert f"pip install '{distribution.name}" in description
    assert re.findall(r"\]\((?!https://).*?\)", description) == []


def test_the_sdist_has_every_file_of_the_repository_and_nothing_else(tmp_path):
    with tarfile.open(build("sdist", tmp_path)) as sdist:
        shipped = {name.partition("/")[2] for name in sdist.getnames()}
    kept = {path.relative_to(ROOT).as_posix() for path in tracked(ROOT)}
    assert (kept ^ shipped) - _not_added_yet() - {"PKG-INFO"} == set()
