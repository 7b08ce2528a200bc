"""The runs with what only a worker leaves behind, in the dumps from 0.9.0 on. Leave them as they are."""

import logging
import os
import signal
from contextlib import contextmanager

from django.test import override_settings

from django_durable import recv, step, workflow
from django_durable.run_logs import RunLogHandler
from django_durable.tasks import task
from tests.releases.stored_features import perform
from tests.releases.stored_schedules import TASKS

QUEUE = "workers"
DURABLE = {"QUEUES": {QUEUE: {}}}
logger = logging.Logger("stored")


@contextmanager
def storing_logs():
    handler = RunLogHandler()
    logger.addHandler(handler)
    try:
        yield
    finally:
        handler.flush()
        logger.removeHandler(handler)


@step
def weigh(parcel):
    logger.warning("The %s is too heavy", parcel)
    return perform(f"weigh {parcel}")


@workflow(name="stored.deliver")
def deliver(parcel):
    logger.info("Received the %s", parcel)
    weight = weigh(parcel)
    logger.info("Waiting for a courier")
    recv()
    logger.info("Delivered the %s", parcel)
    return weight


with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE)
    def resize(image):
        if "KILLS_WORKER" in os.environ:
            os.kill(os.getpid(), signal.SIGKILL)
        return perform(f"resize {image}")
