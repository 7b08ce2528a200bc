"""A worker on a thread of the web server, for a small host that has no room for a process of its own."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Awaitable, Callable
from typing import Any

from django.db import connections

from django_durable.conf import settings
from django_durable.worker.command_line import WorkerOptions, database_of_queues
from django_durable.worker.stop_signals import StopRequests

GRACE = 10.0  # seconds beyond the shutdown timeout
Application = Callable[[Any, Any, Any], Awaitable[None]]


class BackgroundWorker:
    """Runs `run_queues` on a thread, with keyword options such as `slots=2`. Does not survive a fork."""

    def __init__(self, *, database: str | None = None, **options: Any) -> None:
        using = database or database_of_queues(options.get("queues", ()))
        own = settings()
        defaults = {"poll_interval": own.poll_interval, "listens": own.notify, "shutdown_timeout": 20.0}
        self.options = WorkerOptions(using=using, **{**defaults, **options})
        self._requests = StopRequests()
        self._thread: threading.Thread | None = None

    def start(self) -> None:
        """Begin to work on the queues; returns at once."""
        from django_durable.worker.worker import Worker  # needs the models

        supervisor = Worker(self.options, self._requests)

        def work() -> None:
            try:
                supervisor.run()
            finally:
                connections.close_all()

        self._thread = threading.Thread(target=work, name="durable-worker", daemon=True)
        self._thread.start()

    def stop(self) -> None:
        """Wait up to the shutdown timeout for active runs, then release the rest to their queues."""
        self._requests.stop()
        if self._thread is not None:
            self._thread.join(self.options.shutdown_timeout + GRACE)


def with_worker(application: Application, **options: Any) -> Application:
    """Wrap an ASGI application so that a worker runs from the server's startup to its shutdown."""

    async def serve(scope: Any, receive: Any, send: Any) -> None:
        if scope["type"] != "lifespan":
            return await application(scope, receive, send)
        worker = BackgroundWorker(**options)
        await receive()
        await asyncio.to_thread(worker.start)
        await send({"type": "lifespan.startup.complete"})
        await receive()
        await asyncio.to_thread(worker.stop)
        await send({"type": "lifespan.shutdown.complete"})

    return serve
