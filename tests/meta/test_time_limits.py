"""A test that reaches its time limit fails, whatever becomes of the exception."""

import os
import subprocess
import sys

import pytest

from tests.stages import TESTS

SAMPLES = """
import time
from contextlib import suppress

import pytest

pytestmark = pytest.mark.timeout(0.5)

def hang():
    with suppress(BaseException):
        time.sleep(3600)

@pytest.fixture
def hanging_teardown():
    yield
    hang()

def test_caught_twice():
    hang()
    hang()

@pytest.mark.xfail
def test_expected_to_fail():
    time.sleep(3600)

def test_teardown(hanging_teardown):
    pass

@pytest.mark.timeout(60)
def test_in_time():
    pass
"""


@pytest.mark.slow
def test_a_test_that_catches_its_timeout_fails(tmp_path):
    (tmp_path / "test_samples.py").write_text(SAMPLES)
    output = subprocess.run(
        [sys.executable, "-m", "pytest", "-rA", "-p", "pytest_timeout", "-p", "tests.support.time_limits"],
        cwd=tmp_path,
        env={**os.environ, "PYTHONPATH": str(TESTS.parent), "PYTEST_DISABLE_PLUGIN_AUTOLOAD": "1"},
        capture_output=True,
        text=True,
        timeout=60,
        check=False,
    ).stdout
    assert "FAILED test_samples.py::test_caught_twice" in output
    assert "FAILED test_samples.py::test_expected_to_fail" in output
    assert "ERROR test_samples.py::test_teardown" in output
    assert "PASSED test_samples.py::test_in_time" in output
    assert ", in hang\n" in output
