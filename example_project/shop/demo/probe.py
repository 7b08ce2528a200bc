"""Logs each execution of a step in a worker, for the demo's checks. Your own app doesn't need this.

Every step of an order or an import begins with a query. A database execute wrapper can therefore log the step
before it has any effect, independently of django_durable's own records.
"""

import os
from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created
from django.dispatch import receiver

from django_durable import step_context
from django_durable.exceptions import OutsideWorkflow
from django_durable.signals import process_started, process_stopping
from shop.models import BodyRun

_last_logged: ContextVar[object] = ContextVar("last_logged", default=None)


@receiver(process_started)
def start(**kwargs: object) -> None:
    connection_created.connect(_install_wrapper)


@receiver(process_stopping)
def stop(**kwargs: object) -> None:
    connection_created.disconnect(_install_wrapper)


def _install_wrapper(connection: BaseDatabaseWrapper, **kwargs: object) -> None:
    if _wrap_query not in connection.execute_wrappers:
        connection.execute_wrappers.insert(0, _wrap_query)


def _wrap_query(execute: Callable[..., Any], *args: Any) -> Any:
    _log_current_step()
    return execute(*args)


def _log_current_step() -> None:
    try:
        step = step_context()
    except OutsideWorkflow:
        return
    # Each execution has its own context object, even if it repeats an interrupted attempt.
    if step is _last_logged.get() or step.workflow_id is None or step.number is None:
        return
    _last_logged.set(step)
    BodyRun.objects.using("outside").create(
        workflow_id=step.workflow_id, step=step.name, part=step.number, pid=os.getpid()
    )
