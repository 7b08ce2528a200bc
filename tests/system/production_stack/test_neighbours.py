"""The package works beside django-model-utils, Django REST framework and django-test-migrations."""

SETTINGS = """
INSTALLED_APPS += ["django.contrib.contenttypes"]
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
"""
MODELS = """
from django.db import models
from model_utils import FieldTracker

class Order(models.Model):
    status = models.TextField(default="new")
    tracker = FieldTracker()
"""
WORKFLOWS = """
from rest_framework import serializers

from django_durable import step, workflow
from django_durable.tasks import task

@step(atomic=True)
def advance(order, status):
    order.status = status
    previous = order.tracker.previous("status")
    order.save()
    return previous

@workflow
def fulfil(order):
    return [advance(order, "paid"), advance(order, "sent")]

class Customer(serializers.Serializer):
    name = serializers.CharField()

def validate():
    customer = Customer(data={})
    customer.is_valid()
    return customer.errors

@task
def compare(errors):
    return [errors, validate()]
"""


def install(project):
    project.write("settings.py", SETTINGS)
    project.write("app/models.py", MODELS)
    project.write("app/workflows.py", WORKFLOWS)
    project.manage("migrate", "--run-syncdb")


def test_steps_take_a_tracked_instance_and_tasks_take_and_return_validation_errors(project):
    install(project)
    project.worker()
    project.python("""
        from app.models import Order
        from app.workflows import compare, fulfil, validate
        from django_durable import retrieve

        assert fulfil.enqueue(Order.objects.create()).result(60) == ["new", "paid"]
        errors = {"name": ["This field is required."]}
        assert retrieve(compare.enqueue(validate()).id).result(60) == [errors, errors]
    """)


def test_runs_work_after_a_test_of_another_apps_migration(project):
    install(project)
    project.python("""
        from django_test_migrations.migrator import Migrator

        from app.workflows import compare
        from django_durable import retrieve
        from django_durable.testing import drain

        migrator = Migrator()
        migrator.apply_initial_migration(("contenttypes", "0001_initial"))
        migrator.apply_tested_migration(("contenttypes", "0002_remove_content_type_name"))
        migrator.reset()
        run = retrieve(compare.enqueue(7).id)
        drain()
        assert run.result(0)[0] == 7
    """)
