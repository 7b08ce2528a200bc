"""Keeps `Task.replace()` from enqueuing duplicate tasks if the calling task is repeated after a crash.

Duplicates can't be detected by their task ids, because Celery generates new ids each time.
"""

from collections.abc import Callable
from functools import partial
from typing import Any

from celery import states
from celery.exceptions import Ignore
from django.db import transaction

from django_durable import control
from django_durable.contrib.celery.context import current_attempt, keep_trying
from django_durable.contrib.celery.executing import outcomes, runs
from django_durable.contrib.celery.messages import TaskMessage

IN_TRANSACTION = "Call replace() outside atomic(). It raises Ignore, which would roll the replacement back."

Hook = Callable[[Any, Any], Any]


def prepare_task(task: Any, **_: Any) -> None:
    """Wrap a Celery task's `on_replace()`, so that `Task.replace()` enqueues the new tasks only once."""
    if current_attempt.get() is not None:
        # It's safe to repeat this, because add_around() discards the earlier wrapper.
        task.add_around("on_replace", _send_once)


def _send_once(on_replace: Hook) -> Hook:
    """Wrap Celery's `Task.on_replace()`, so that the tasks it sends are enqueued in a single transaction."""

    def replace(task: Any, signature: Any) -> Any:
        attempt = current_attempt.get()
        if attempt is None or task.request.is_eager:
            return on_replace(task, signature)
        if attempt.has_opened_transaction:
            raise RuntimeError(IN_TRANSACTION)
        messages = attempt.replacement = []
        sender = f"{attempt.key}, replaced"
        try:
            return on_replace(task, signature)
        except Ignore:
            enqueue = partial(_enqueue, messages, sender)
            outcomes.commit(attempt, {"state": states.IGNORED, "result": None}, writes=[enqueue])
            messages = []
            raise
        finally:
            attempt.replacement = None
            keep_trying(partial(_enqueue, messages, sender))  # A custom on_replace() may not raise Ignore.

    return replace


def _enqueue(messages: list[TaskMessage], sender: str) -> None:
    """Enqueue the tasks that `Task.replace()` sent, unless they are already enqueued.

    Each new run is tagged with `sender`, an id for the `replace()` call. A call that is repeated after a
    crash has the same id, so it finds the tagged runs and does nothing.
    """
    if not messages:
        return
    alias = runs.get_database(messages[0].queue)
    with control.use_database(alias), transaction.atomic(alias):
        if not control.list_workflows(attributes={"sent_by": sender}, limit=1):
            for message in messages:
                runs.enqueue(message, sender)
