"""The ways to enqueue a job with one argument, and the table to which each adds a row."""

from celery import Celery
from django.apps import apps
from django.db import models
from django.tasks import task

from django_durable import workflow

RUNS = "durable_workflow_status"
celery = Celery("shop", broker_transport="django_durable.contrib.celery.transport:Transport")


class Ticket(models.Model):
    order = models.IntegerField()

    class Meta:
        app_label = "shop"

    def __str__(self):
        return f"Ticket for order {self.order}"


@task
def own_task(order):
    pass


def job(order):
    pass


SIDES = {
    "insert": (lambda order: Ticket.objects.create(order=order), "shop_ticket"),
    "task": (own_task.enqueue, RUNS),
    "workflow": (workflow(name="flow", queue="flows")(job).enqueue, RUNS),
    "delay": (celery.task(name="delayed")(job).delay, RUNS),
}
if apps.is_installed("procrastinate.contrib.django"):
    from procrastinate.contrib.django import app

    deferred = app.task(name="deferred")(job)
    SIDES["procrastinate"] = (lambda order: deferred.defer(order=order), "procrastinate_jobs")
if apps.is_installed("django_tasks_db"):
    from django_tasks_db.models import DBTaskResult

    @task(backend="other")
    def other_task(order):
        pass

    SIDES["django-tasks-db"] = (other_task.enqueue, DBTaskResult._meta.db_table)
