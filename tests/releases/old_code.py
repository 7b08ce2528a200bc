"""The code of the previous release, taken from the Git history."""

import atexit
import compileall
import io
import shutil
import subprocess
import sys
import tempfile
import zipfile
from functools import cache
from pathlib import Path

import pytest

from tests.meta.tree import PACKAGE, ROOT

COMMITS = {
    "0.1.0": "23315f8",
    "0.2.0": "e46308a",
    "0.3.0": "a20076b9",
    "0.4.0": "1d85a676",
    "0.5.0": "dae18aac",
    "0.6.0": "28085ea0",
    "0.7.0": "16c7969f",
    "0.8.0": "e46dbc50",
    "0.9.0": "5a6696b2",
    "0.10.0": "2203db3b",
    "0.11.0": "3a6acff1",
    "0.12.0": "001dca16",
}
PREVIOUS = "0.12.0"
# The newest with which the agents of those releases can be imported.
LIBRARIES = ["pydantic-ai-slim==2.85.0", "pydantic-graph==2.85.0"]


@cache
def extract(release: str, *other_paths: str, compiled: bool = True) -> Path:
    """Return a folder with the package and any other paths. Skip the test if the history lacks them.

    The tests share this folder. By default it is compiled in advance, so that no worker misses its deadline.
    """
    command = ["git", "-C", str(ROOT), "archive", "--format=zip", COMMITS[release], PACKAGE, *other_paths]
    try:
        archive = subprocess.run(command, capture_output=True, check=True).stdout
    except FileNotFoundError, subprocess.CalledProcessError:
        pytest.skip(f"needs Git, and a history that includes release {release} ({COMMITS[release]})")
    folder = Path(tempfile.mkdtemp(prefix=f"durable-{release}-"))
    atexit.register(shutil.rmtree, folder)
    with zipfile.ZipFile(io.BytesIO(archive)) as files:
        files.extractall(folder)
    if compiled:
        compileall.compile_dir(folder, quiet=1)
    return folder


@cache
def install_libraries() -> Path:
    """Return a folder with the libraries of which earlier releases need other versions."""
    folder = Path(tempfile.mkdtemp(prefix="durable-libraries-"))
    atexit.register(shutil.rmtree, folder)
    install = [sys.executable, "-m", "pip", "install", "--quiet", "--no-deps", "--no-compile"]
    subprocess.run([*install, "--target", folder, *LIBRARIES], check=True)
    return folder
