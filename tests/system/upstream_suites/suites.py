"""Lists the third-party test modules, and the substitutions that point them at this backend."""

from collections.abc import Iterable
from pathlib import Path

import django

from tests.system.upstream_suites.sources import CACHE, Replacement, rewrite, source_of

REWRITTEN = CACHE / "rewritten"
DJANGO_TASKS_DB = "0.13.0"

OURS = "tests.system.upstream_suites.backends"
IN_DATABASE: Replacement = (r"\bSimpleTestCase\b", "TestCase")  # which may ask it
ALL_APPS: Replacement = (r"available_apps = \[\]", "available_apps = None")  # the one with the table, too
DJANGO: dict[str, tuple[Replacement, ...]] = {
    "tasks": (),
    "test_custom_backend": (),
    "test_dummy_backend": (IN_DATABASE, ALL_APPS, (r"django\.tasks\.backends\.dummy\b", OURS)),
    "test_immediate_backend": (IN_DATABASE, ALL_APPS, (r"django\.tasks\.backends\.immediate\b", OURS)),
    "test_tasks": (IN_DATABASE, (r"django\.tasks\.backends\.(dummy|immediate)\b", OURS)),
}
DOORS = ("DatabaseBackend", "run_worker", "wait_for_worker")
DATABASE: dict[str, tuple[Replacement, ...]] = {
    "tests": (
        (
            r"from django_tasks_db import .*",
            f"from {OURS} import DatabaseBackend, run_worker, wait_for_worker",
        ),
        (r"import copy\n", r"import copy\nfrom tests.support.workers import database_url\n"),
        (r"from django_tasks_db\.\S+ import (?:\([^)]*\)|.*)", ""),  # for tests that are skipped
        (r"@exclusive_transaction\(\)", ""),
        (r"from tests import tasks as", "from tests.system.upstream_suites import db_tasks as"),
        (r"django_tasks_db\.DatabaseBackend", f"{OURS}.DatabaseBackend"),
        (r'"django_tasks_db"(?=, errors)', '"django_durable"'),  # what a check asks to install
        (r'call_command,\s+"db_worker"', "run_worker"),
        (r'"manage",\s+"db_worker"(?s:.*?)worker_id,\n', '"django", "run_queues",\n'),
        (r'\["--batch"\]', '["--burst"]'),
        (
            r'"tests.db_worker_test_settings",',
            '"tests.system.worker_processes.settings", '
            '"DATABASE_URL": database_url(), "PYTHONUNBUFFERED": "1",',
        ),
        (r"time\.sleep\(self\.WORKER_STARTUP_TIME\)", "wait_for_worker()"),
        (r"wait\(timeout=[\d.]+\)", "wait(timeout=20)"),
    )
}


def write_suites() -> list[Path]:
    """Fetch and rewrite the tests; returns the modules to run."""
    suites = [*_write(source_of("django-tasks-db", DJANGO_TASKS_DB) / "tests", "tasks_db", DATABASE)]
    suites += _write(source_of("Django", django.__version__) / "tests" / "tasks", "tasks", DJANGO)
    return suites


def _write(source: Path, package: str, modules: dict[str, tuple[Replacement, ...]]) -> Iterable[Path]:
    """Under the package's own name: the tests look for their tasks by it."""
    folder = REWRITTEN / package
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "__init__.py").touch()
    for name, replacements in modules.items():
        rewrite(source / f"{name}.py", folder / f"{name}.py", replacements)
        if name.startswith("test"):
            yield folder / f"{name}.py"
