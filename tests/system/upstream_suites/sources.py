"""Downloads the source releases that contain the third-party tests."""

import re
import subprocess
import sys
import tarfile
from collections.abc import Iterable
from pathlib import Path

CACHE = Path(__file__).resolve().parents[3] / ".conformance"

Replacement = tuple[str, str]  # a pattern, and what stands in its place


def source_of(package: str, version: str) -> Path:
    """The folder of an unpacked source release, fetched once by pip."""
    name = f"{package.replace('-', '_')}-{version}".lower()
    folder = CACHE / name
    if not folder.exists():
        pip = [sys.executable, "-m", "pip", "download", "--quiet", "--no-deps", "--no-binary", package]
        subprocess.run([*pip, "--dest", str(CACHE), f"{package}=={version}"], check=True)
        with tarfile.open(CACHE / f"{name}.tar.gz") as archive:
            archive.extractall(CACHE, filter="data")
    return folder


def rewrite(source: Path, target: Path, replacements: Iterable[Replacement]) -> None:
    """Copy a module; each pattern has to be found in it, so that a new release is not half rewritten."""
    text = source.read_text()
    for pattern, instead in replacements:
        text, found = re.subn(pattern, instead, text)
        if not found:
            raise LookupError(f"{source.name} holds nothing like {pattern!r}")
    target.write_text(text)
