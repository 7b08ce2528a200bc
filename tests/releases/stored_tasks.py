"""Tasks with `at_most_once`, an order or a schedule, in the dumps from 0.10.0 on. Leave them as they are."""

import os
import signal

from django.test import override_settings

from django_durable.tasks import task
from tests.releases.stored_features import HOUR, perform
from tests.releases.stored_schedules import TASKS

QUEUE = "payouts"
SCHEDULE_QUEUE = "statements"
DURABLE = {"QUEUES": {QUEUE: {}, SCHEDULE_QUEUE: {}}}

with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE, at_most_once=True, max_attempts=3, takes_context=True)
    def pay_out(context, seller):
        if "KILLS_WORKER" in os.environ:
            os.kill(os.getpid(), signal.SIGKILL)
        return [perform(f"pay {seller}"), context.was_interrupted]

    @task(queue_name=QUEUE, limit_key="books", ordered=True, max_attempts=2, interval=HOUR)
    def post(entry):
        return perform(f"post {entry}")

    @task(queue_name=SCHEDULE_QUEUE, schedulable=True)
    def file_statement(folder, url):
        return folder / url.host
