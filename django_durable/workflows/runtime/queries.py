"""Observes the queries of the project's code. Unlike the warnings in `guards`, this affects results.

A workflow function's query waits until the children that it has just started are committed, because it may
look for them. Any other query is noted, so that a step's model instances know what the step has written.
"""

from __future__ import annotations

import threading
from collections.abc import Callable
from functools import partial
from typing import Any

from django.db import DatabaseError, connections
from django.db.backends.base.base import BaseDatabaseWrapper
from django.db.backends.signals import connection_created

from django_durable import compat
from django_durable.database.unfit_tables import is_table_unfit
from django_durable.workflows.instances.tracking import note_statement
from django_durable.workflows.runtime.context import current_workflow
from django_durable.workflows.runtime.guards import check_query

_here = threading.local()


def watch_connections() -> None:
    """Observe the queries on this thread's connections and on all new ones."""
    if getattr(_here, "is_watched", False):
        return
    _here.is_watched = True
    connection_created.connect(_watch, dispatch_uid="django_durable.writes_of_bodies")
    for connection in connections.all(initialized_only=True):
        _watch(None, connection)


def _watch(sender: object, connection: BaseDatabaseWrapper, **_: object) -> None:
    compat.add_execute_wrapper(connection, _observe_query)


def _observe_query(execute: Callable[..., Any], sql: Any, params: Any, many: bool, details: Any) -> Any:
    context = current_workflow()
    if context is None:
        if isinstance(sql, str):
            note_statement(sql, params)
        return execute(sql, params, many, details)
    context.journal.await_children()
    try:
        return check_query(context, partial(execute, sql, params, many, details), sql, details["cursor"])
    except DatabaseError as error:
        if context.calls_before_unfit_table is None and is_table_unfit(error):
            context.calls_before_unfit_table = context.journal.calls
        raise
