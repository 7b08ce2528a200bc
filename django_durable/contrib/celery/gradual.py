"""A Celery app that sends some queues to PostgreSQL, and the others to its broker.

A project imports this module before Django has loaded the models.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import cached_property
from typing import Any

import celery
import kombu
from celery.app import amqp, control

from django_durable.contrib.celery.project import TRANSPORT, get_moved_queues


class AMQP(amqp.AMQP):  # type: ignore[misc]
    @cached_property
    def send_task_message(self) -> Callable[..., Any]:
        send = super().send_task_message

        def send_to_its_queue(producer: Any, name: str, message: Any, **options: Any) -> Any:
            queue = options.get("queue")
            if getattr(queue, "name", queue) not in get_moved_queues(self.app):
                return send(producer, name, message, **options)
            with kombu.Connection(transport=TRANSPORT) as connection:
                return send(self.Producer(connection), name, message, **options)

        return send_to_its_queue


class Control(control.Control):  # type: ignore[misc]
    def revoke(
        self, task_id: Any, destination: Any = None, terminate: bool = False, *args: Any, **kwargs: Any
    ) -> Any:
        """Revoke the task on both sides, because its id doesn't say where it is."""
        from django_durable.contrib.celery import revocations

        revocations.revoke(task_id, terminate=terminate, signal=args[0] if args else kwargs.get("signal"))
        return super().revoke(task_id, destination, terminate, *args, **kwargs)


class Celery(celery.Celery):  # type: ignore[misc]
    """Use this in place of `celery.Celery` to move only the queues in CELERY_DURABLE_QUEUES."""

    amqp_cls = f"{__name__}:AMQP"
    control_cls = f"{__name__}:Control"
