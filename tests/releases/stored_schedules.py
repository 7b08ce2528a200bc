"""The schedule and the task that are in the dumps from 0.2.0 on. Leave them as they are."""

from typing import Any

from django.test import override_settings

from django_durable import keyed, recv, schedule, schedules, step, workflow
from django_durable.tasks import task

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
asked: list[str] = []  # the steps of tasks that this process has called


@step
def ask(name):
    asked.append(name)
    return name


def declare() -> Any:
    """Declare the workflow and its schedule. At import, they would reach the workers of all tests."""

    @schedule(name="yearly", cron="0 0 1 1 *", args=["declared"])
    @workflow(name="stored.report", schedulable=True)
    def report(value):
        return value, schedules.occurrence()

    return report


with override_settings(TASKS=TASKS):

    @task(max_attempts=2, unique=True)
    def confirm(name):
        with keyed(name):
            return [ask(name), recv()]
