"""The main loop of a worker process: starts its threads, monitors them, and stops them on request."""

from __future__ import annotations

import logging
import os
import sys
import time

from django.core.exceptions import ImproperlyConfigured

from django_durable.conf import settings
from django_durable.worker.command_line import WorkerOptions
from django_durable.worker.connection_budget import connections_needed
from django_durable.worker.cpu_cores import pin_to_core
from django_durable.worker.stop_signals import ExitStatus, StopRequests, fork_signals, log_stacks
from django_durable.worker.threads import WorkerThreads
from django_durable.worker.when_to_exit import ExitCondition

WATCH = 1.0  # seconds between checks of the threads
QUICK_CHECK_INTERVAL = 0.02  # seconds between checks in burst mode and while draining
GRACE = 5.0  # seconds to write and release after the drain
GRACE_WHEN_FORCED = 2.0  # replaces GRACE after a second signal

logger = logging.getLogger("django_durable.worker")


def refuse_gevent() -> None:
    """Raise if threads are greenlets: Django would see the worker's event loop in all of them."""
    monkey = sys.modules.get("gevent.monkey")
    if monkey is not None and monkey.is_module_patched("threading"):
        raise ImproperlyConfigured(
            "A worker needs real threads, but gevent has patched this process. Run `manage.py run_queues` "
            "in a process without gevent's patches, or give gunicorn `--worker-class gthread`."
        )


class Worker:
    """One worker. At a stop request it drains and releases the rest; a second signal skips the drain."""

    def __init__(self, options: WorkerOptions, requests: StopRequests) -> None:
        self.options = options
        self.requests = requests
        self.threads = WorkerThreads(options, settings(), requests.wakeup)
        self.exit_condition = ExitCondition(options, self.threads)

    @fork_signals.enabled()
    def run(self) -> ExitStatus:
        began = time.monotonic()
        if self.options.core is not None:
            pin_to_core(self.options.core)
        self.threads.start()
        self._announce()
        while not self.requests.wants_stop and not self.exit_condition.is_met():
            self.requests.wakeup.wait(QUICK_CHECK_INTERVAL if self.options.burst else WATCH)
            self._watch()
        is_hung = not self._stop()
        self._close(time.monotonic() - began)
        return ExitStatus(self.requests.exit_code, is_hung)

    def _stop(self) -> bool:
        """Drain and stop the worker. Returns whether all threads ended."""
        running, limit = len(self.threads.slots.owned), self.options.shutdown_timeout
        if running:
            message = "stopping: %d runs have %g s to end; a second signal (Ctrl-C) releases them now"
            _say("stopping", message, running, limit)
        else:
            _say("stopping", "stopping")
        self.threads.stop_claiming()
        drained_by = time.monotonic() + self.options.shutdown_timeout
        while not self.threads.is_drained and time.monotonic() < drained_by and not self.requests.wants_force:
            self.requests.wakeup.wait(QUICK_CHECK_INTERVAL)
            self._watch()
        return self.threads.finish(
            time.monotonic() + (GRACE_WHEN_FORCED if self.requests.wants_force else GRACE)
        )

    def _watch(self) -> None:
        if self.requests.wants_stacks:
            self.requests.wants_stacks = False
            log_stacks()
        for job_thread in self.threads.job_threads.values():
            if not job_thread.is_alive and not job_thread.is_stopping:
                logger.critical(
                    "%s stopped unexpectedly; restarting it", job_thread.name, extra=_event("dead_part")
                )
                job_thread.start()
        self.threads.watchdog.check()

    def _announce(self) -> None:
        names = ", ".join(self.options.queues) or "all"
        if self.options.exclude:
            names += f" but {', '.join(self.options.exclude)}"
        needed = connections_needed(self.options)
        extra = _event("start", queues=names, slots=self.options.slots, connections=needed, pid=os.getpid())
        message = "worker %d: queues %s, %d slots, up to %d connections to the database %r"
        logger.info(message, os.getpid(), names, self.options.slots, needed, self.options.using, extra=extra)
        self._check_interval(settings().lease)

    def _check_interval(self, lease: float) -> None:
        """Warn if --poll-interval is not below the lease. A system check covers the setting."""
        if self.options.poll_interval >= lease > settings().poll_interval:
            message = (
                "the poll interval of this worker (%g s) is not below DURABLE['LEASE'] (%g s): "
                "recovered runs may wait longer than a lease for the next poll"
            )
            logger.warning(message, self.options.poll_interval, lease, extra=_event("seldom"))

    def _close(self, seconds: float) -> None:
        done = dict(self.threads.slots.counts.done)
        given_back = done.pop("released", 0)
        counts = ", ".join(f"{count} {word}" for word, count in done.items()) or "nothing claimed"
        extra = _event("end", seconds=seconds, released=given_back, **done)
        message = "worker %d ends after %.1f s: %s, %d released"
        logger.info(message, os.getpid(), seconds, counts, given_back, extra=extra)


def _say(event: str, message: str, *args: object) -> None:
    logger.info(message, *args, extra=_event(event))


def _event(event: str, **facts: object) -> dict[str, object]:
    return {"event": event, **facts}
