"""A kombu transport that only publishes. It gets each message after Celery's routing and serializers."""

from __future__ import annotations

import logging
from functools import cache
from typing import Any, NoReturn

from celery import current_app
from celery.utils.nodenames import gethostname
from kombu.serialization import loads
from kombu.transport import virtual

from django_durable import Status, control
from django_durable.contrib.celery import revocations, runs
from django_durable.contrib.celery.attempts import current_attempt
from django_durable.contrib.celery.blocking import allow_on_event_loop
from django_durable.contrib.celery.messages import Message

NO_CONSUMERS = "Tasks in PostgreSQL have no Celery workers or monitors. Run `manage.py run_queues` instead."
NO_REMOTE_CONTROL = (
    "Workers don't receive Celery's remote commands, such as {!r}. Use the admin, "
    "`manage.py durable_status`, `manage.py durable_health` or django_durable.control instead."
)
NO_PURGE = "To empty the queue {!r}, cancel its runs in the admin or with django_durable.control.cancel()."
NO_BROADCASTS = "A task runs on one worker, so it can't be broadcast to {!r}. Give each worker its own queue."
NO_QUEUE = "No queue in task_queues is bound to the exchange {!r} with the routing key {!r}."
NOT_A_TASK = "Only Celery's tasks can be sent, and task_protocol must be 2. Other messages need a broker."
NO_EVENTS = "Celery's events are dropped, because nothing can receive them. Use the admin instead of Flower."

logger = logging.getLogger("django_durable.celery")


class Channel(virtual.Channel):  # type: ignore[misc]
    """Enqueues tasks in the caller's transaction. kombu's base class keeps the exchanges and bindings."""

    @allow_on_event_loop
    def basic_publish(self, message: dict[str, Any], exchange: str, routing_key: str, **_: Any) -> None:
        conf = current_app.conf
        if exchange == f"{conf.control_exchange}.pidbox":
            kind = message["content-type"]  # This process has just encoded the command.
            _obey(loads(message["body"], kind, message["content-encoding"], accept=[kind]))
        elif exchange == conf.event_exchange:
            _warn_about_events()
        elif "task" not in message["headers"]:
            raise NotImplementedError(NOT_A_TASK)
        else:
            message["properties"]["delivery_info"].update(exchange=exchange, routing_key=routing_key)
            for queue in self._find_queues(exchange, routing_key):
                _send(Message.from_kombu(message, queue))

    def _find_queues(self, exchange: str, routing_key: str) -> list[str]:
        if not exchange:
            return [routing_key]
        for queue in list(current_app.amqp.queues.values()):  # With a broker, the workers declare them.
            queue(self).declare()
        kind = self.typeof(exchange)
        if kind.type == "fanout":
            raise NotImplementedError(NO_BROADCASTS.format(exchange))
        bindings = self.get_table(exchange) if exchange in self.get_exchanges() else []
        if not (queues := sorted(kind.lookup(bindings, exchange, routing_key, None))):
            raise LookupError(NO_QUEUE.format(exchange, routing_key))
        return queues

    def queue_declare(self, queue: str | None = None, passive: bool = False, **kwargs: Any) -> Any:
        """A passive declaration is how monitoring code asks for the length of a queue."""
        declared = super().queue_declare(queue, **kwargs)
        if not passive:
            return declared
        with control.use_database(runs.get_database(declared.queue)):
            counts = control.counts(queue=declared.queue, status=Status.ENQUEUED)
        return declared._replace(message_count=sum(counts.values()))

    def queue_purge(self, queue: str, **_: Any) -> NoReturn:
        raise NotImplementedError(NO_PURGE.format(queue))

    def basic_consume(self, *args: Any, **kwargs: Any) -> NoReturn:
        raise NotImplementedError(NO_CONSUMERS)

    basic_get = basic_consume


class Transport(virtual.Transport):  # type: ignore[misc]
    Channel = Channel
    driver_type = driver_name = "durable"
    default_connection_params: dict[str, Any] = {}  # Otherwise kombu warns that no host is set.


def is_transport_of(app: Any) -> bool:
    """Return whether all of the app's queues are in PostgreSQL."""
    given = app.conf.broker_transport
    return given is Transport or given in (f"{__name__}:Transport", f"{__name__}.Transport")


def _send(message: Message) -> None:
    attempt = current_attempt.get()
    if attempt is None:
        runs.enqueue(message, None)
    elif message.is_retry_of(attempt.message):
        attempt.retry = message  # The run takes it over, so it survives a rollback of the task's transaction.
    elif attempt.replacement is not None:
        attempt.replacement.append(message)
    else:
        runs.enqueue(message, attempt.key)


def _obey(command: dict[str, Any]) -> None:
    if command["method"] != "revoke":
        raise NotImplementedError(NO_REMOTE_CONTROL.format(command["method"]))
    arguments = command["arguments"]
    revocations.revoke(arguments["task_id"], terminate=bool(arguments.get("terminate")))
    if ticket := command.get("ticket"):  # The caller wants a reply, and looks here before it asks the broker.
        current_app.control.mailbox.unclaimed[ticket] = [{gethostname(): {"ok": revocations.REASON}}]


@cache
def _warn_about_events() -> None:
    logger.warning(NO_EVENTS, extra={"event": "celery_events"})
