"""Sends the replacement of a task once, although Celery gives its parts new ids in a repeated attempt."""

from __future__ import annotations

from collections.abc import Callable
from typing import Any

from django.db import transaction

from django_durable import control
from django_durable.contrib.celery import runs
from django_durable.contrib.celery.attempts import current_attempt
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
        try:
            return on_replace(task, signature)
        finally:
            attempt.replacement = None
            if messages:
                _enqueue(messages, f"{attempt.key}, replaced")

    return replace


def _enqueue(messages: list[Message], sender: str) -> None:
    """Enqueue all the messages, unless the sender has already enqueued a replacement."""
    alias = runs.get_database(messages[0].queue)
    with control.use_database(alias), transaction.atomic(alias):
        if not control.list_workflows(attributes={"sent_by": sender}, limit=1):
            for message in messages:
                runs.enqueue(message, sender)
