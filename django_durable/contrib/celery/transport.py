"""The kombu transport. The `celery` command imports this module without setting up Django."""

from collections.abc import Callable
from functools import partial
from typing import Any

from celery import bootsteps
from kombu.transport import virtual

from django_durable.contrib.celery.project import has_transport, is_own_transport, set_up_django
lazy from django_durable.contrib.celery.sending.channel import Channel

NO_WORKERS = (
    "Celery's worker can't execute tasks that are stored in PostgreSQL. Run `manage.py run_queues` instead. "
    "In a test, replace start_worker() with a call of django_durable.testing.drain() after sending the tasks."
)


class Transport(virtual.Transport):  # type: ignore[misc]
    driver_type = driver_name = "durable"
    default_connection_params: dict[str, Any] = {}  # Otherwise kombu warns that no host is set.

    def __init__(self, client: Any, **kwargs: Any) -> None:
        set_up_django()
        self.Channel = Channel
        super().__init__(client, **kwargs)

    def drain_events(self, connection: Any, timeout: float | None = None) -> None:
        """Deliver the next reply to a Celery remote command, such as `inspect active`.

        `timeout` is ignored, because all the replies were computed when the command was sent.
        """
        super().drain_events(connection, timeout=0)


class WorkerRefusal(bootsteps.Step):  # type: ignore[misc]
    """A bootstep that keeps a Celery worker from starting if the app uses the PostgreSQL transport.

    It raises in `__init__()`, because a later error would make Celery's `start_worker()` test helper hang.
    """

    def __init__(self, parent: Any, **_: Any) -> None:
        if has_transport(parent.app):
            raise NotImplementedError(NO_WORKERS)


def refuse_celery_worker(sender: Any, **_: Any) -> None:
    sender.app.steps["worker"].add(WorkerRefusal)  # Celery would only log an error of this receiver.


def ignore_broker_url(app: Any) -> None:
    """Make the Celery app ignore its broker URL when it connects with the PostgreSQL transport.

    Otherwise, a URL scheme such as `redis+socket` would override the transport. A system check isn't enough,
    because the URL may be set only in the environment of a web server, which runs no checks.
    """
    app.amqp.Connection = partial(_connect, type(app.amqp).Connection)


def _connect(connection_class: Callable[..., Any], hostname: Any = None, *args: Any, **kwargs: Any) -> Any:
    return connection_class(None if is_own_transport(kwargs.get("transport")) else hostname, *args, **kwargs)
