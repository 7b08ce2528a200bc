"""Runs a worker on a thread of the web server, for hosts that are too small for a separate process."""

import asyncio
import logging
import sys
import threading
from collections.abc import Awaitable, Callable
from functools import partial
from typing import Any

from django.core.exceptions import ImproperlyConfigured
from django.db import connections

from django_durable.core.own_threads import OwnThread
from django_durable.database.connections import watch_connects
from django_durable.database.reuse import close_all
from django_durable.instrumentation import without_sentry_spans
from django_durable.worker.options import parse_keywords
from django_durable.worker.signals import StopRequests
lazy from django_durable.worker.package import load_package
lazy from django_durable.worker.startup import wait_until_prepared
lazy from django_durable.worker.worker import Worker, check_gevent

GRACE = 10.0  # seconds beyond the shutdown timeout
SHUTDOWN_TIMEOUT = 20.0  # seconds; gunicorn and Kubernetes kill a process after 30
NO_LIFESPAN = (
    "The worker gets no ASGI lifespan events, so it cannot drain when the server stops, and the steps in "
    "progress will be repeated. Enable lifespan events, and wrap the outermost application in with_worker()."
)

Application = Callable[[Any, Any, Any], Awaitable[None]]

logger = logging.getLogger("django_durable.worker")


class BackgroundWorker:
    """A worker on a thread of the current process. It doesn't survive a fork, so start it afterwards.

    It takes the options of `run_queues` as keywords, such as `slots=2` or `queue="mail"`. Here,
    `shutdown_timeout` defaults to 20 seconds.
    """

    def __init__(self, *, database: str | None = None, **options: Any) -> None:
        if database and database not in connections:
            raise ImproperlyConfigured(f"There is no database {database!r} in DATABASES.")
        keywords = {"database": database, "shutdown_timeout": SHUTDOWN_TIMEOUT, **options}
        self.options = parse_keywords(keywords)
        self._requests = StopRequests()
        self._thread: threading.Thread | None = None

    def start(self) -> None:
        """Start the worker, unless it is already running, and return immediately."""
        if self._thread is not None and self._thread.is_alive():
            return
        check_gevent()
        load_package()
        self._requests = StopRequests()
        create_worker = partial(Worker, self.options, self._requests)

        @without_sentry_spans()
        def work(worker: Worker) -> None:
            watch_connects(connections[self.options.using])
            try:
                wait_until_prepared(self.options.using, worker.requests)
                close_all()
                worker.run()
                while not (worker.requests.wants_stop or self.options.burst):  # It has reached `max_tasks`.
                    create_worker().run()
            finally:
                close_all()

        self._thread = OwnThread(target=work, args=[create_worker()], name="durable-worker", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """Wait up to the shutdown timeout for active runs, then release the rest to their queues."""
        self._requests.stop()
        if self._thread is not None:
            self._thread.join(self.options.shutdown_timeout + GRACE)


def with_worker(application: Application, **options: Any) -> Application:
    """Wrap the outermost ASGI application so that a worker runs from the server's startup to its shutdown.

    The options are those of `BackgroundWorker`. If the server sends no lifespan events, the worker starts
    with the first request.

    Example::

        application = with_worker(get_asgi_application(), slots=2)
    """
    worker = BackgroundWorker(**options)  # Servers ignore errors in lifespan events, so validate now.
    has_started = False

    async def serve(scope: Any, receive: Any, send: Any) -> None:
        nonlocal has_started
        is_first = not has_started
        has_started = True
        if scope["type"] == "lifespan":
            return await _follow_lifespan(worker, receive, send)
        if is_first:
            _stop_with_server(worker)
            await asyncio.to_thread(worker.start)
        return await application(scope, receive, send)

    return serve


async def _follow_lifespan(worker: BackgroundWorker, receive: Any, send: Any) -> None:
    await receive()
    try:
        await asyncio.to_thread(worker.start)
    except Exception as error:
        await send({"type": "lifespan.startup.failed", "message": f"The worker cannot start: {error!r}"})
        raise
    await send({"type": "lifespan.startup.complete"})
    await receive()
    await asyncio.to_thread(worker.stop)
    await send({"type": "lifespan.shutdown.complete"})


def _stop_with_server(worker: BackgroundWorker) -> None:
    """Make the worker shut down gracefully when Daphne stops. Under any other server, log a warning.

    An `atexit` handler would be too late, because runs can no longer start threads by then.
    """
    reactor = sys.modules.get("twisted.internet.reactor")
    if reactor is not None and reactor.running:
        reactor.addSystemEventTrigger("after", "shutdown", worker.stop)
    else:
        logger.warning(NO_LIFESPAN, extra={"event": "no_lifespan"})
