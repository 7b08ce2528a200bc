"""The import contracts of `lint-imports` hold."""

import subprocess
import sys
from pathlib import Path

from tests.meta.tree import ROOT

RUN = "import sys; from importlinter.cli import lint_imports_command; sys.exit(lint_imports_command())"


def judge(root: Path) -> subprocess.CompletedProcess[str]:
    """The checker reads the package of the folder it runs in."""
    return subprocess.run([sys.executable, "-c", RUN, "--no-cache"], cwd=root, capture_output=True, text=True)


def test_imports_respect_the_layer_contracts():
    verdict = judge(ROOT)
    assert verdict.returncode == 0, verdict.stdout
