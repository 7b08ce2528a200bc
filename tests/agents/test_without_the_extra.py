"""Without a suitable pydantic-ai, the import error says what to install."""

import subprocess
import sys

import pytest

pytestmark = [pytest.mark.slow, pytest.mark.rotating]

PROGRAM = """
import sys
sys.modules["pydantic_ai"] = None
import django_durable.agents
assert not django_durable.agents.__path__
from django_durable.agents import DjangoDurability
"""


def test_the_import_error_names_the_missing_extra():
    done = subprocess.run([sys.executable, "-c", PROGRAM], capture_output=True, text=True)
    told = "ImportError: django_durable.agents.DjangoDurability requires the pydantic-ai extra"
    assert done.stderr.splitlines()[-1].startswith(told)


def test_the_import_error_names_the_version_that_is_needed():
    program = """
import sys, types, importlib.machinery
old = sys.modules["pydantic_ai"] = types.ModuleType("pydantic_ai")
old.__version__, old.__spec__ = "2.81.0", importlib.machinery.ModuleSpec("pydantic_ai", None)
import django_durable.agents
"""
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    assert done.stderr.splitlines()[-1].startswith(
        "ImportError: django_durable.agents requires pydantic-ai 2."
    )


@pytest.mark.parametrize(
    "name", ["_run_context.get_current_run_context", "durable_exec.BaseDurabilityCapability._patched"]
)
def test_the_import_error_names_a_missing_private_name(name):
    program = f"import pydantic_ai.durable_exec; del pydantic_ai.{name}; import django_durable.agents"
    done = subprocess.run([sys.executable, "-c", program], capture_output=True, text=True)
    error = done.stderr.splitlines()[-1]
    assert error.startswith("ImportError")
    assert name.rpartition(".")[2] in error
    assert "pip install" in error
