"""The task that is between two redeliveries in the dumps from 0.5.0 on. Leave the task as it is."""

import json
import os
import signal

from django.core.management import call_command

from tests.releases.celery_project.tasks import app

QUEUE = "celery-redelivery"
RUN = "celery redelivered"


# The time limit gives the task a process of its own.
@app.task(name="stored.survive", bind=True, acks_late=True, reject_on_worker_lost=True, time_limit=60)
def survive(self, name):
    from django_durable import control

    is_redelivered = self.request.delivery_info["redelivered"]
    if os.environ.get("KILLS_TASK"):
        if is_redelivered:
            control.pause(QUEUE)  # Otherwise, the next redelivery would follow at once.
        os.kill(os.getpid(), signal.SIGKILL)
    return [name, is_redelivered, self.request.retries]


def work():
    call_command("run_queues", "--burst", "--no-scheduler", f"--queue={QUEUE}", "-v0")


def lose():
    from django_durable.models import Queue

    Queue.objects.set(QUEUE)
    os.environ["KILLS_TASK"] = "1"
    result = survive.apply_async(["survivor"], task_id=RUN, queue=QUEUE)
    work()
    assert not result.ready(), result.result


def redeliver():
    work()
    result = app.AsyncResult(RUN)
    print(json.dumps([result.state, result.result], default=repr))
