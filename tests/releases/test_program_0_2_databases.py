"""The program against 0.2.0, continued: a queue in a second database. Leave it as it is."""

from __future__ import annotations

import os
from copy import deepcopy

import psycopg
import pytest
from django.core.management import call_command
from django.db import connections

from django_durable import control, exceptions, models, retrieve, workflow
from django_durable.testing import drain

pytestmark = [
    pytest.mark.django_db(databases=["default", "bulk"]),
    pytest.mark.filterwarnings("default::DeprecationWarning"),
]


class QueueRouter:
    def db_for_write(self, model, **hints):
        return "bulk" if hints.get("queue") == "imports" else None

    def allow_migrate(self, db, app_label, **hints):
        return app_label == "durable" if db == "bulk" else None


@pytest.fixture(scope="module", autouse=True)
def _second_database(django_db_setup, django_db_blocker):
    name = f"released_bulk_{os.getpid()}"
    with psycopg.connect(os.environ["DATABASE_URL"], autocommit=True) as server:
        server.execute(f"CREATE DATABASE {name}")
        connections.settings["bulk"] = {**deepcopy(connections.settings["default"]), "NAME": name}
        try:
            with django_db_blocker.unblock():
                call_command("migrate", "durable", database="bulk", verbosity=0)
            yield
        finally:
            connections["bulk"].close()
            del connections["bulk"], connections.settings["bulk"]
            server.execute(f"DROP DATABASE {name} WITH (FORCE)")


def test_a_run_stays_in_the_database_of_its_queue(settings):
    settings.DURABLE, settings.DATABASE_ROUTERS = {"EXTRA_DATABASES": ["bulk"]}, [QueueRouter()]
    models.Queue.objects.set("imports")
    load = workflow(name="program.load", queue="imports")(lambda: 42)
    run, parent = load.enqueue(), workflow(name="program.onboard")(lambda: load()).enqueue()
    drain()
    assert (run.using, retrieve(run.id).result()) == ("bulk", 42)
    assert [row.id for row in control.list_workflows()] == [parent.id]
    with control.use_database("bulk"):
        assert [row.id for row in control.list_workflows()] == [run.id]
    with pytest.raises(exceptions.WrongDatabase):
        parent.result()
