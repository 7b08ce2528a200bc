"""Run the tests of Django and django-tasks-db, and Wagtail if it is installed, on DurableBackend."""

import os
import subprocess
import sys
from collections.abc import Iterable
from importlib.util import find_spec
from pathlib import Path

from tests.system.upstream_suites.suites import REWRITTEN, write_suites

ROOT = REWRITTEN.parents[1]


def main() -> int:
    failed = run("settings", map(str, write_suites()))
    if find_spec("wagtail"):
        failed = run("wagtail_settings", [str(Path(__file__).with_name("wagtail_site.py"))]) or failed
    else:
        say_not_run("Wagtail's tasks, because Wagtail is not installed")
    return failed


def say_not_run(what: str) -> None:
    sys.stdout.write(f"NOT RUN: {what}. `.ci/run conformance` runs all suites.\n")


def run(settings: str, modules: Iterable[str]) -> int:
    path = os.pathsep.join(map(str, (ROOT, ROOT / "example_project", REWRITTEN)))
    pytest = [sys.executable, "-m", "pytest", f"--rootdir={REWRITTEN}", "-c", os.devnull, "-rs", "-q"]
    plugins = ["-p", "tests.system.upstream_suites.skipped", "-p", "no:cacheprovider", "-p", "no:randomly"]
    return subprocess.call(
        [*pytest, *plugins, f"--ds=tests.system.upstream_suites.{settings}", *modules, *sys.argv[1:]],
        env={**os.environ, "PYTHONPATH": path},
    )


if __name__ == "__main__":
    sys.exit(main())
