"""Builds a reader's project from the blocks of a page, each of which names its file in its first line."""

import os
import re
import sys
from pathlib import Path

# -S and this path hide the example project of an editable install: its app is called shop, too.
PROGRAMS = {"python": [sys.executable, "-S"], "django-admin": [sys.executable, "-S", "-m", "django"]}
PYTHONPATH = os.pathsep.join(folder for folder in sys.path if Path(folder).name != "example_project")
HEADER = re.compile(r"(?:#|<!--) (?P<path>[\w/]+\.(?:py|html))(?P<append> \(add at the end\))?")


def write_file(folder: Path, code: str) -> None:
    """Write a block to the file that it names, as a reader would."""
    header = HEADER.match(code)
    assert header, f"This block does not name its file:\n{code}"
    path = folder / header["path"]
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a" if header["append"] else "w") as file:
        file.write(code)
