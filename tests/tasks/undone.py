"""A task with an undo and a failure handler. Import this only once TASKS is set."""

from __future__ import annotations

from django_durable import step, workflow
from django_durable.tasks import task


@workflow
def report(run):
    return run.arguments()


@step
def unbook(seat):
    return f"{seat} is free"


@step(undo=unbook)
def book(seat):
    pass


@task(takes_context=True, schedulable=True, on_failure=report)
def overbook(context, seat, row=1):
    book(seat)
    raise ValueError("overbooked")
