"""Lets a task pause itself while a worker is executing it."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor

from django.db import connection

from django_durable import control
from django_durable.workflows.runtime.context import enclosing_workflow
from tests.support.waiting import until


def pause_own_task():
    """Pause the current task as an operator would, and wait until its worker knows."""
    context = enclosing_workflow()
    with ThreadPoolExecutor(1) as operator:
        operator.submit(control.pause_workflows, context.run.name).result()
        operator.submit(lambda: connection.close()).result()
    until(lambda: context.run.name in context.host.paused_names)
