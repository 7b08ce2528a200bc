"""A Celery app that sends some queues to PostgreSQL, and the others to its broker.

A project imports this module before Django has loaded the models.
"""

from collections.abc import Callable
from functools import cached_property
from typing import Any

import celery
import kombu
from celery.app import amqp, control

from django_durable.contrib.celery.project import TRANSPORT, get_moved_queues
lazy from django_durable.contrib.celery.executing import revocations


class AMQP(amqp.AMQP):  # type: ignore[misc]
    @cached_property
    def send_task_message(self) -> Callable[..., Any]:
        send = super().send_task_message

        def send_to_its_queue(producer: Any, name: str, message: Any, **options: Any) -> Any:
            if not self._has_moved(options.get("queue"), options.get("exchange"), options.get("routing_key")):
                return send(producer, name, message, **options)
            with kombu.Connection(transport=TRANSPORT) as connection:
                return send(self.Producer(connection), name, message, **options)

        return send_to_its_queue

    def _has_moved(self, queue: Any, exchange: Any, routing_key: str | None) -> bool:
        """Return whether a message is routed to one of the PostgreSQL queues in CELERY_DURABLE_QUEUES."""
        moved = get_moved_queues(self.app)
        if not exchange and getattr(queue, "exchange", None) and queue.exchange.type != "direct":
            exchange = queue.exchange
        # Try the exchange and routing key first, because in a retry `queue` is merely the default queue.
        if routing_key and (name := getattr(exchange, "name", exchange)):
            with kombu.Connection(transport=TRANSPORT) as connection:
                try:
                    sides = {
                        each in moved for each in connection.default_channel.find_queues(name, routing_key)
                    }
                except LookupError, NotImplementedError:  # a broadcast, or a queue of another service
                    return False
            if len(sides) == 1:
                return sides.pop()
        return getattr(queue, "name", queue) in moved


class Control(control.Control):  # type: ignore[misc]
    def revoke(
        self, task_id: Any, destination: Any = None, terminate: bool = False, *args: Any, **kwargs: Any
    ) -> Any:
        """Revoke the task in PostgreSQL and through the broker, as its id doesn't say where it is."""
        revocations.revoke(task_id, terminate=terminate, signal=args[0] if args else kwargs.get("signal"))
        return super().revoke(task_id, destination, terminate, *args, **kwargs)


class Celery(celery.Celery):  # type: ignore[misc]
    """A replacement for `celery.Celery` that lets a project move to PostgreSQL one queue at a time.

    Tasks for the queues in CELERY_DURABLE_QUEUES go to PostgreSQL. All others still go to the broker.
    """

    amqp_cls = f"{__name__}:AMQP"
    control_cls = f"{__name__}:Control"
