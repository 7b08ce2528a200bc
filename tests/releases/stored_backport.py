"""The runs that the dump of 0.12.0 has from Python 3.11 and django-tasks. Leave them as they are.

They were recorded with the backport's classes. The imports below have followed the upgrade step since.
"""

import asyncio

from django.tasks import TaskResultStatus
from django.tasks.exceptions import InvalidTask, TaskResultDoesNotExist
from django.test import override_settings

from django_durable import arecv, recv, step, workflow
from django_durable.tasks import task
from tests.releases.stored_features import perform, record
from tests.releases.stored_schedules import TASKS

QUEUE = "backport"
DURABLE = {"QUEUES": {QUEUE: {}}}


@step
def read_status():
    perform("read status")
    return TaskResultStatus.SUCCESSFUL


@step
def read_missing_result():
    perform("read result")
    raise TaskResultDoesNotExist("gone")


@workflow(name="stored.audit")
def audit():
    status = read_status()
    try:
        outcome = read_missing_result()
    except TaskResultDoesNotExist:
        outcome = record("note missing")
    except Exception:
        outcome = record("note other")
    recv()
    return [status, outcome]


with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE)
    def describe(status):
        return status is TaskResultStatus.FAILED

    @task(queue_name=QUEUE)
    def reject():
        raise InvalidTask("no such task")


@workflow(name="stored.negotiate")
async def negotiate(seconds):
    """On Python 3.11, each `wait_for()` has started an asyncio task."""

    async def answer():
        offer = await record.acall("make offer")
        return [offer, await asyncio.wait_for(arecv(), seconds)]

    return [await asyncio.wait_for(answer(), seconds), await record.acall("close deal")]
