"""A task with a failure handler. Import this only once TASKS is set."""

from django_durable import workflow
from django_durable.tasks import task


@workflow
def report(run):
    return run.arguments()


@task(takes_context=True, schedulable=True, on_failure=report)
def overbook(context, seat, row=1):
    raise ValueError("overbooked")
