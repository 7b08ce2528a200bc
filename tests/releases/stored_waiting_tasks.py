"""The tasks that sleep or wait for another task, in the dumps from 0.11.0 on. Leave them as they are."""

from django.test import override_settings

from django_durable import retrieve, sleep
from django_durable.tasks import task
from tests.releases.stored_features import HOUR, perform, record
from tests.releases.stored_schedules import TASKS

QUEUE = "waiting-tasks"
DURABLE = {"QUEUES": {QUEUE: {}}}

with override_settings(TASKS=TASKS, DURABLE=DURABLE):

    @task(queue_name=QUEUE)
    def welcome(customer):
        greeting = record(f"welcome {customer}")
        sleep(HOUR)
        return [greeting, record(f"remind {customer}")]

    @task(queue_name=QUEUE)
    def render(page):
        return perform(f"render {page}")

    @task(queue_name=QUEUE)
    def publish(page, part_id=None):
        rendered = retrieve(render.using(id=part_id).enqueue(page).id).result()
        return [rendered, perform(f"publish {page}")]
