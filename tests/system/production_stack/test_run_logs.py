"""The manual's LOGGING setting stores the lines of every kind of job in a real worker."""

import re

import pytest

from tests.docs.blocks import blocks
from tests.stages import only_if_thorough
from tests.support.projects import add_celery

pytestmark = only_if_thorough

JOBS = """
import logging, os
from celery.utils.log import get_task_logger
from django_durable.tasks import task

logger = logging.getLogger("app")

@task
def plain():
    logger.info("said-plain")

@task
async def awaited():
    logger.info("said-awaited")

@task(isolated="reuse")
def reused(name):
    logger.info("said-%s", name)

@task(isolated=True)
def crash():
    logger.info("said-crash")
    os._exit(1)

@shared_task
def celery():
    get_task_logger("app.celery").info("said-celery")
"""


@pytest.fixture
def project(project):
    add_celery(project)
    project.write("settings.py", 'TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}')
    project.write("app/tasks.py", JOBS)
    project.manage("migrate")
    return project


def add_handler(project):
    project.write("settings.py", blocks("py", "docs/production/monitoring.md")[0])


@pytest.mark.parametrize("options", [["--slots=1"], ["--processes=2", "--preload"]], ids=["one", "forked"])
def test_each_job_has_its_own_lines_and_the_worker_keeps_its_console(project, options):
    add_handler(project)
    project.python("""
        from app.tasks import *

        plain.enqueue(), awaited.enqueue(), reused.enqueue("one"), reused.enqueue("two"), crash.enqueue()
        celery.delay()
    """)
    console = project.manage("run_queues", "--burst", *options)
    shown = project.python("""
        from django.core.management import call_command
        from django_durable.models import WorkflowStatus

        for run in WorkflowStatus.objects.order_by("created_at"):
            call_command("durable_runs", "show", run.pk)
    """)

    names = ["plain", "awaited", "one", "two", "crash", "celery"]
    assert re.findall(r"log:\n.* INFO +said-(\w+)", shown) == names
    assert shown.count(" INFO ") == len(names)
    assert sorted(re.findall(r"said-(\w+)", console)) == sorted(names)


def test_the_worker_counts_one_more_connection(project):
    def count_connections():
        return int(re.search(r"up to (\d+) connections", project.manage("run_queues", "--burst"))[1])

    before = count_connections()
    add_handler(project)
    assert count_connections() == before + 1


def test_errors_outside_a_worker_are_still_printed(project):
    add_handler(project)
    output = project.python("from app.tasks import logger; logger.info('routine'); logger.error('broken')")
    assert output.split() == ["broken"]
