"""Configures a second database for the tests in this folder only."""

from copy import deepcopy

import pytest
from django.core.management import call_command
from django.db import connections

from django_durable.declarations.registry import workflows
from django_durable.models import Queue
from tests.system.several_databases.project import DECLARATIONS, ROUTERS, SETTING


@pytest.fixture(scope="module", autouse=True)
def _second_alias(second_name, django_db_setup, django_db_blocker):
    connections.settings["second"] = {**deepcopy(connections.settings["default"]), "NAME": second_name}
    with django_db_blocker.unblock():
        call_command("migrate", database="second", verbosity=0)
    yield
    connections["second"].close()
    del connections["second"], connections.settings["second"]


@pytest.fixture(autouse=True)
def _routed(db, settings, _only_the_declarations_of_the_project):
    for declaration in DECLARATIONS:
        workflows.add(declaration)
    settings.DURABLE, settings.DATABASE_ROUTERS = SETTING, ROUTERS
    Queue.objects.using("second").all().delete()
    for name in ("default", "bulk", "mail"):
        Queue.objects.set(name)
