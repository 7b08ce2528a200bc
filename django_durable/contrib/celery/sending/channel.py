"""The kombu channel of the PostgreSQL transport. It receives messages once they are routed and serialized."""

import logging
import operator
from collections import deque
from collections.abc import Iterator
from dataclasses import dataclass
from functools import cache, partial
from queue import Empty
from typing import Any, NoReturn

from kombu.serialization import dumps, loads
from kombu.transport import virtual
from kombu.transport.virtual.base import queue_declare_ok_t

from django_durable.contrib import integration
from django_durable.contrib.celery.blocking import allow_on_event_loop
from django_durable.contrib.celery.context import keep_trying
from django_durable.contrib.celery.executing import runs
from django_durable.contrib.celery.messages import TaskMessage
from django_durable.contrib.celery.project import get_app
from django_durable.contrib.celery.sending import remote

NO_CONSUMERS = "Tasks in PostgreSQL have no Celery workers or monitors. Run `manage.py run_queues` instead."
NO_PURGE = "To empty the queue {!r}, cancel its runs in the admin or with django_durable.control.cancel()."
NO_BROADCASTS = "A task runs on one worker, so it can't be broadcast to {!r}. Give each worker its own queue."
NO_QUEUE = "No queue in task_queues is bound to the exchange {!r} with the routing key {!r}."
NOT_A_TASK = "Only Celery's tasks can be sent, and task_protocol must be 2. Other messages need a broker."
NO_EVENTS = "Celery's events are dropped, because nothing can receive them. Use the admin instead of Flower."

logger = logging.getLogger("django_durable.celery")

_call_from_anywhere = allow_on_event_loop(operator.call)

# The replies to remote commands, by queue. Celery sends a command and reads them on different connections.
_replies: dict[str, deque[dict[str, Any]]] = {}


@dataclass
class LazyQueueStatus:
    """A queue's name, length and number of workers. The counts are queried only when they are accessed."""

    queue: str

    @property
    def message_count(self) -> int:
        return remote.count_messages(self.queue)

    @property
    def consumer_count(self) -> int:
        return remote.count_consumers(self.queue)

    def __iter__(self) -> Iterator[Any]:
        return (getattr(self, name) for name in queue_declare_ok_t._fields)

    def __getitem__(self, index: int) -> Any:
        return tuple(self)[index]


class Channel(virtual.Channel):  # type: ignore[misc]
    """A kombu channel that enqueues each published task as a run, in the caller's transaction.

    Exchanges and bindings are managed in memory by the base class.
    """

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._declared: set[Any] = set()  # the app's queues whose bindings this channel has made

    def basic_publish(self, message: dict[str, Any], exchange: str, routing_key: str, **_: Any) -> None:
        # Each replay would build a different message. Only a run of 0.12.0 hasn't been refused before this.
        if "task" in message["headers"] and (seal := integration.seal_here.get()) is not None:
            seal.check("sent a Celery task")
        publish = integration.bind_request_tenants(self._publish)
        _call_from_anywhere(publish, message, exchange, routing_key)

    def _publish(self, message: dict[str, Any], exchange: str, routing_key: str) -> None:
        if "task" in message["headers"]:
            message["properties"]["delivery_info"].update(exchange=exchange, routing_key=routing_key)
            for queue in self.find_queues(exchange, routing_key):
                runs.send(TaskMessage.from_kombu(message, queue))
        elif exchange == get_app().control.mailbox.exchange.name:
            self._execute_command(message)
        elif exchange == get_app().conf.event_exchange:
            _warn_about_events()
        else:
            raise NotImplementedError(NOT_A_TASK)

    def find_queues(self, exchange: str, routing_key: str) -> list[str]:
        if not exchange:
            return [routing_key]
        for queue in list(get_app().amqp.queues.values()):  # With a broker, the workers declare them.
            if queue not in self._declared:
                queue(self).declare()
                self._declared.add(queue)
        kind = self.typeof(exchange)
        if kind.type == "fanout":
            raise NotImplementedError(NO_BROADCASTS.format(exchange))
        bindings = self.get_table(exchange) if exchange in self.get_exchanges() else []
        if not (queues := sorted(kind.lookup(bindings, exchange, routing_key, None))):
            raise LookupError(NO_QUEUE.format(exchange, routing_key))
        return queues

    def _execute_command(self, message: dict[str, Any]) -> None:
        content_type = message["content-type"]  # This process has just encoded the command.
        command = loads(message["body"], content_type, message["content-encoding"], accept=[content_type])
        replies = keep_trying(partial(remote.execute, command))
        if reply_to := command.get("reply_to"):
            queue = "{routing_key}.{exchange}".format(**reply_to)
            _replies[queue] = deque()
            for reply in replies:
                content_type, encoding, body = dumps(reply, get_app().control.mailbox.serializer)
                super().basic_publish(self.prepare_message(body, None, content_type, encoding), "", queue)

    def _put(self, queue: str, message: dict[str, Any]) -> None:
        _replies[queue].append(message)

    def _get(self, queue: str) -> dict[str, Any]:
        if queue not in _replies:
            raise NotImplementedError(NO_CONSUMERS)
        if not _replies[queue]:
            raise Empty
        return _replies[queue].popleft()

    def _size(self, queue: str) -> int:
        return remote.count_messages(queue)

    def _purge(self, queue: str) -> NoReturn:
        raise NotImplementedError(NO_PURGE.format(queue))

    def basic_consume(self, queue: str, *args: Any, **kwargs: Any) -> None:
        if queue not in _replies:
            raise NotImplementedError(NO_CONSUMERS)
        super().basic_consume(queue, *args, **kwargs)

    def after_reply_message_received(self, queue: str) -> None:
        del _replies[queue]
        for exchange, routing_key, _ in list(self.state.queue_bindings(queue)):
            self.queue_unbind(queue, exchange, routing_key)

    def queue_declare(self, queue: str = "", passive: bool = False, **options: Any) -> Any:
        """Return the queue's name, its length and the number of its workers.

        Celery also calls this before it sends a task. In that case, return a lazy object, so that sending a
        task doesn't count the runs in the queue.
        """
        status = LazyQueueStatus(queue)
        return status if "nowait" in options and not passive else queue_declare_ok_t(*status)


@cache
def _warn_about_events() -> None:
    logger.warning(NO_EVENTS, extra={"event": "celery_events"})
