"""The check that ends the tests in `.ci/run`, on the reports of real pytest runs in a small project."""

import os
import subprocess
import sys
from xml.etree.ElementTree import ParseError

import pytest

from tests.meta.check_skips import main

FILES = {
    "conftest.py": """
from importlib.util import find_spec

collect_ignore = [] if find_spec("rare") else ["test_ignored.py"]
""",
    "test_ignored.py": "def test_ignored(): pass",
    "test_module.py": """
import pytest

pytest.importorskip("rare")

def test_first(): pass
def test_second(): pass
""",
    "test_single.py": """
from importlib.util import find_spec

import pytest

def test_import():
    pytest.importorskip("rare")

@pytest.mark.parametrize("library", ["json", "rare"])
def test_parameter(library):
    pytest.importorskip(library)

class TestClass:
    @pytest.mark.skipif(not find_spec("rare"), reason="rare, in any words")
    def test_mark(self): pass

if find_spec("rare"):
    def test_conditional(): pass

@pytest.mark.skip(reason="run with THOROUGH=1")
def test_thorough(): pass

@pytest.mark.xfail
def test_known_fault():
    raise ValueError
""",
}
STAGES = {
    "without": ["-p", "xdist.plugin", "-n1"],
    "with": ["-o", "pythonpath=libraries"],
    "partly": ["-o", "pythonpath=libraries", "-k", "not test_second"],
}
MISSING = "could not import 'rare': No module named 'rare'"


@pytest.fixture(scope="module")
def project(tmp_path_factory):
    """A project with a report for each of the stages, which run without or with the library `rare`."""
    root = tmp_path_factory.mktemp("project")
    files = {f"tests/{name}": source for name, source in FILES.items()}
    for name, source in (files | {"pytest.ini": "", "libraries/rare.py": ""}).items():
        (root / name).parent.mkdir(exist_ok=True)
        (root / name).write_text(source)
    environment = {name: value for name, value in os.environ.items() if not name.startswith("PYTEST_")}
    environment["PYTEST_DISABLE_PLUGIN_AUTOLOAD"] = "1"
    for stage, arguments in STAGES.items():
        command = [sys.executable, "-m", "pytest", f"--junitxml={stage}.xml", *arguments]
        done = subprocess.run(command, cwd=root, env=environment, capture_output=True, text=True)
        assert done.returncode == 0, done.stdout + done.stderr
    return root


@pytest.fixture
def check(project, monkeypatch, capsys):
    """A function that checks the reports of some stages. It returns the exit code and the tests named."""
    monkeypatch.chdir(project)

    def check(*stages):
        code = main([f"{stage}.xml" for stage in stages])
        lines = capsys.readouterr().out.splitlines()
        return code, dict(line.strip().split(": ", 1) for line in lines if line.startswith("  "))

    return check


def test_each_test_that_a_missing_library_kept_from_running_is_named(check):
    code, named = check("without")
    assert code == 1
    assert named == {
        "tests.test_ignored.test_ignored": "no stage collected it",
        "tests.test_module": MISSING,
        "tests.test_module.test_first": MISSING,
        "tests.test_module.test_second": MISSING,
        "tests.test_single.TestClass.test_mark": "rare, in any words",
        "tests.test_single.test_conditional": "no stage collected it",
        "tests.test_single.test_import": MISSING,
        "tests.test_single.test_parameter[rare]": MISSING,
    }


def test_a_test_may_be_skipped_in_one_stage_if_it_runs_in_another(check):
    assert check("without", "with") == check("with", "without") == (0, {})


def test_running_a_part_of_a_skipped_module_does_not_excuse_the_rest(check):
    assert check("without", "partly") == (1, {"tests.test_module.test_second": MISSING})


def test_a_skip_for_an_accepted_reason_is_listed_and_does_not_fail(project, monkeypatch, capsys):
    monkeypatch.chdir(project)
    assert main(["with.xml"]) == 0
    assert capsys.readouterr().out == "1 skipped for an accepted reason: run with THOROUGH=1\n"


def test_a_missing_or_unfinished_report_is_an_error(check, project):
    with pytest.raises(FileNotFoundError):
        check("with", "never_ran")
    (project / "unfinished.xml").write_text("<testsuites>")
    with pytest.raises(ParseError):
        check("with", "unfinished")
