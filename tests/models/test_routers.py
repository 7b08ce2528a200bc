"""Limits and queues are saved in the workers' database, regardless of the project's routers."""

import pytest
from django.db import connection

from django_durable.models import Limit, Queue


class Elsewhere:
    """Sends every write to a database that is not there."""

    def db_for_write(self, model, **hints):
        return "elsewhere"


@pytest.fixture
def routed(db, settings):
    settings.DURABLE = {"DATABASE": "default"}
    settings.DATABASE_ROUTERS = [Elsewhere()]


def keys():
    with connection.cursor() as cursor:
        return [key for (key,) in cursor.execute("SELECT key FROM durable_limit").fetchall()]


def test_deleting_a_limit_ignores_project_routers(routed):
    limit = Limit.objects.set("k", max_running=1)
    limit.delete()
    assert keys() == []


def test_saving_a_limit_ignores_project_routers(routed):
    Limit(key="k", max_running=1).save()
    assert keys() == ["k"]


def test_a_queue_is_saved_and_deleted_in_the_database_that_workers_read(routed):
    queue = Queue.objects.set("mail", concurrency=1)
    queue.concurrency = 2
    queue.save()
    assert Queue.objects.using("default").get(pk="mail").concurrency == 2
    queue.delete()
    assert not Queue.objects.using("default").filter(pk="mail").exists()
