"""Sends the replacement of a task once, although Celery gives its parts new ids in a repeated attempt."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Any

from celery import states
from celery.exceptions import Ignore
from django.db import transaction

from django_durable import control
from django_durable.contrib.celery.context import current_attempt, keep_trying
from django_durable.contrib.celery.executing import outcomes, runs
from django_durable.contrib.celery.messages import Message

IN_TRANSACTION = "Call replace() outside atomic(). It raises Ignore, which would roll the replacement back."

Hook = Callable[[Any, Any], Any]


def prepare_task(task: Any, **_: Any) -> None:
    """Wrap the task's `on_replace()`, as `task_annotations` would. Celery replaces an earlier wrapper."""
    if current_attempt.get() is not None:
        task.add_around("on_replace", _send_once)


def _send_once(on_replace: Hook) -> Hook:
    """Collect the messages that the hook sends, and enqueue them together."""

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
            keep_trying(partial(_enqueue, messages, sender))  # A task with its own hook may go on.

    return replace


def _enqueue(messages: list[Message], sender: str) -> None:
    """Enqueue all the messages, unless the sender has already enqueued a replacement."""
    if not messages:
        return
    alias = runs.get_database(messages[0].queue)
    with control.use_database(alias), transaction.atomic(alias):
        if not control.list_workflows(attributes={"sent_by": sender}, limit=1):
            for message in messages:
                runs.enqueue(message, sender)
