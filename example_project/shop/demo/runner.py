"""Runs the demo from start to finish."""

import signal
import time
from collections.abc import Iterator, Sequence
from contextlib import closing, contextmanager
from types import FrameType
from typing import NoReturn

from django.core.management.base import CommandError, OutputWrapper
from django.db import transaction

from django_durable import get_event, retrieve
from shop import orders
from shop.demo import checks, customers, prepare, report
from shop.demo.bar import ProgressBar
from shop.demo.kill import Kill, is_due, kill_busy_worker
from shop.demo.options import Options
from shop.demo.results import Results
from shop.demo.watchdog import Watchdog
from shop.demo.work import Work
from shop.demo.worker import Worker
from shop.models import BodyRun
from shop.progress import ENDED

POLL_INTERVAL = 0.1  # seconds
STARTUP_TIMEOUT = 300  # seconds; a worker shows no progress while it imports the project


def run(options: Options, out: OutputWrapper) -> None:
    """Run the demo and print its report. Raise CommandError if it stalls or a check fails."""
    bar = ProgressBar(out)
    report.print_title(bar)
    prepare.migrate()
    report.print_setup(bar, prepare.create_admin())
    report.print_leftovers(bar, prepare.count_unfinished_runs())
    products = prepare.stock_products(options)
    with _start_workers(options) as workers, closing(bar):
        report.print_workers(bar, workers, options.slots)
        _wait_for_workers(workers, options)
        # Commit everything at once, so that the workers can't finish before the demo starts watching.
        with transaction.atomic():
            catalogue_import = orders.start_import(options.rows)
            work = Work(list(customers.place_orders(options.orders, products)), catalogue_import)
        started = time.monotonic()
        report.print_work(bar, work)
        kill = _watch(work, workers, options, bar)
        elapsed = time.monotonic() - started
        question = customers.ask_for_refund(work.orders)
        _wait_for_support(question, workers, options)
    results = Results(work)
    findings = [checks.check_takeover(results, kill)] if kill else []
    findings += [*checks.check_work(results), checks.check_support(question)]
    report.print_findings(bar, findings)
    if kill:
        report.print_rate(bar, results, elapsed)
    report.print_next_steps(bar, question)
    if any(finding.problems for finding in findings):
        raise CommandError("Some work was lost, duplicated or left unfinished. See the checks above.")
    if kill is None:
        raise CommandError("The work finished before a worker could be killed. Use more --orders or --rows.")


def _wait_for_workers(workers: Sequence[Worker], options: Options) -> None:
    watchdog = Watchdog(max(options.patience, STARTUP_TIMEOUT))
    while not all(ready := [worker.is_ready() for worker in workers]):
        watchdog.check(ready)
        _sleep_and_check(workers)


def _watch(work: Work, workers: Sequence[Worker], options: Options, bar: ProgressBar) -> Kill | None:
    """Show the progress until the work is done, and kill one worker partway through."""
    kill = None
    watchdog = Watchdog(options.patience)
    while not work.is_done(progress := work.get_progress()):
        bar.update(work.fraction(progress), work.describe(progress))
        # Any new step counts as progress, because the workers may be busy with the runs of an earlier demo.
        watchdog.check((progress, BodyRun.objects.last()))
        if kill is None and is_due(work, progress) and (kill := kill_busy_worker(workers, work)):
            report.print_kill(bar, kill, progress)
        _sleep_and_check(workers)
    bar.update(1.0, work.describe(progress))
    return kill


def _wait_for_support(run_id: str, workers: Sequence[Worker], options: Options) -> None:
    """Wait until the support agent has asked for approval, or its run has ended."""
    run = retrieve(run_id)
    watchdog = Watchdog(options.patience)
    while not get_event(run_id, "approval", timeout=0) and run.status not in ENDED:
        watchdog.check(len(run.steps()))
        _sleep_and_check(workers)


def _sleep_and_check(workers: Sequence[Worker]) -> None:
    """Wait until the next poll, and raise CommandError if a worker has exited."""
    time.sleep(POLL_INTERVAL)
    for worker in workers:
        if not worker.is_running and not worker.is_killed:
            raise CommandError(
                f"Worker {worker.name} exited unexpectedly. {worker.log} ends with:\n{worker.read_log_tail()}"
            )


@contextmanager
def _start_workers(options: Options) -> Iterator[list[Worker]]:
    """Start the workers, and stop them when the block ends, even after an error or a signal."""
    environ = {"DURABLE_LEASE": str(options.lease), "SHOP_GATEWAY_SECONDS": str(options.gateway_delay)}
    previous_handler = signal.signal(signal.SIGTERM, _exit)
    workers: list[Worker] = []
    try:
        for name in options.workers:
            workers.append(Worker(name, options.slots, environ))
        yield workers
    finally:
        for worker in workers:
            worker.terminate()
        for worker in workers:
            worker.wait()
        signal.signal(signal.SIGTERM, previous_handler)


def _exit(signum: int, frame: FrameType | None) -> NoReturn:
    raise SystemExit(128 + signum)
