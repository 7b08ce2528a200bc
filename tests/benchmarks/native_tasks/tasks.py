"""The functions of the Celery tasks, as tasks of `django.tasks`."""

from django_durable.tasks import task
from tests.benchmarks import celery_project


@task
def block(gate: str) -> None:
    celery_project.wait_at(gate)


@task
def query(number: int) -> int:
    return celery_project.load_customer(number)
