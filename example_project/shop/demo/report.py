"""The demo's output."""

import os
import sys
from collections.abc import Sequence
from pathlib import Path

from django.conf import settings
from django.db import connection
from django.utils import timezone

from shop.demo.bar import ProgressBar
from shop.demo.checks import Finding
from shop.demo.kill import Kill
from shop.demo.results import Results
from shop.demo.work import Progress, Work
from shop.demo.worker import Worker

SITE = "http://127.0.0.1:8000/"
MAX_ITEMS = 5  # Longer lists are truncated.


def print_title(bar: ProgressBar) -> None:
    bar.print("Windsock demo: kill a worker, and check that its workflows still finish\n")


def print_setup(bar: ProgressBar, admin: str) -> None:
    major, minor = connection.get_database_version()
    where = "DATABASE_URL" if settings.DATABASE_URL else _shorten(settings.DEVDB_ROOT)
    _print_row(bar, "database", f"PostgreSQL {major}.{minor}, {where}")
    _print_row(bar, "admin", admin)


def print_leftovers(bar: ProgressBar, count: int) -> None:
    if count:
        _print_row(bar, "earlier", f"{count} unfinished run(s) from before this demo will also continue")


def print_workers(bar: ProgressBar, workers: Sequence[Worker], slots: int) -> None:
    names = ", ".join(f"{worker.name} (process {worker.pid})" for worker in workers)
    _print_row(bar, "workers", f"{names}; {slots} slots each")


def print_work(bar: ProgressBar, work: Work) -> None:
    rows = work.catalogue_import.rows_total
    release = work.catalogue_import.version
    _print_row(
        bar, "work", f"{len(work.orders)} orders, an import of {rows:,} airports (airportsdata {release})\n"
    )


def print_kill(bar: ProgressBar, kill: Kill, progress: Progress) -> None:
    named = ", ".join(sorted(kill.run_ids, key=_import_first)[:MAX_ITEMS])
    others = f" and {len(kill.run_ids) - MAX_ITEMS} more" if len(kill.run_ids) > MAX_ITEMS else ""
    bar.print(f"\n  {_now()}  kill -9 worker {kill.worker.name} (process {kill.worker.pid})")
    bar.print(f"            {len(kill.run_ids)} workflows were running in it: {named}{others}")
    bar.print(f"            the import had reached row {progress.rows:,}\n")


def print_findings(bar: ProgressBar, findings: Sequence[Finding]) -> None:
    """Print the result of each check, followed by any problems."""
    bar.print("\nChecks")
    for finding in findings:
        bar.print(f"  {'WRONG' if finding.problems else 'ok':<5} {finding.title:<9} {finding.summary}")
        for problem in finding.problems[:MAX_ITEMS]:
            bar.print(f"          - {problem}")
        if len(finding.problems) > MAX_ITEMS:
            bar.print(f"          - and {len(finding.problems) - MAX_ITEMS} more")


def print_rate(bar: ProgressBar, results: Results, elapsed: float) -> None:
    orders, steps = len(results.orders), len(results.records)
    rows = results.work.catalogue_import.rows_total
    speed = f"{orders / elapsed:,.0f} orders, {steps / elapsed:,.0f} steps and {rows / elapsed:,.0f} rows/s"
    bar.print(f"        {'time':<9} {elapsed:.1f} s, including the wait for the lease to expire: {speed}")


def print_next_steps(bar: ProgressBar, question: str) -> None:
    manage = f"{_shorten(sys.executable)} {_shorten(settings.BASE_DIR / 'manage.py')}"
    bar.print(f"\nTo explore, run these in two terminals, and open {SITE} or {SITE}admin/")
    bar.print(f"  {manage} runserver")
    bar.print(f"  {manage} run_queues\n")
    bar.print("A refund needs your approval. Keep the customer's page open to see it update:")
    bar.print(f"  customer's page  {SITE}questions/{question}/")
    bar.print(f"  approval page    {SITE}admin/durable/workflowstatus/{question}/change/\n")


def _print_row(bar: ProgressBar, title: str, text: str) -> None:
    bar.print(f"  {title:<9} {text}")


def _import_first(workflow_id: str) -> bool:
    return not workflow_id.startswith("import-")


def _now() -> str:
    return timezone.localtime().strftime("%H:%M:%S")


def _shorten(path: str | Path) -> str:
    """Return the relative or the absolute path, whichever is shorter."""
    return min(os.path.relpath(path), str(path), key=len)
