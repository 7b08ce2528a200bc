"""Fixtures for a project that can run on either Celery's worker or the adapter."""

from contextlib import closing

import pytest

from tests.system.production_stack.processes import Project
from tests.system.production_stack.servers import Postgres

SETTINGS = """
CELERY_WORKER_POOL = "prefork"
CELERY_WORKER_LOST_WAIT = 0.5
if "REDIS" in os.environ:
    CELERY_BROKER_URL = CELERY_RESULT_BACKEND = os.environ["REDIS"]
else:
    INSTALLED_APPS += ["django_durable.contrib.celery"]
    CELERY_BROKER_TRANSPORT = "django_durable.contrib.celery.transport:Transport"
    CELERY_RESULT_BACKEND = "django_durable.contrib.celery.results:Backend"
"""


@pytest.fixture(scope="module")
def server():
    with closing(Postgres()) as postgres:
        yield postgres.create()


@pytest.fixture(scope="module")
def project(server, tmp_path_factory):
    """A project that uses Celery's own worker if the variable REDIS is set, and otherwise the adapter."""
    with closing(Project(tmp_path_factory.mktemp("project"), server.url())) as project:
        project.write("settings.py", SETTINGS)
        project.write("app/__init__.py", "from tests.system.beside_celery.tasks import app")
        project.environment["C_FORCE_ROOT"] = "1"
        project.manage("migrate")
        yield project
