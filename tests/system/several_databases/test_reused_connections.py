"""A dead connection that a worker kept between tasks doesn't fail the next task, in any database."""

import threading
from contextlib import nullcontext, suppress

import pytest
from django.db import DatabaseError, connections, transaction

from django_durable import retrieve
from django_durable.tasks import task
from django_durable.worker.in_web_server import BackgroundWorker
from django_durable.workflows.runtime import hosting

pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=["default", "second"], transaction=True)]
calls = []


def ask(alias, query):
    with connections[alias].cursor() as cursor:
        cursor.execute(query)
        return cursor.fetchone()[0]


@pytest.fixture
def get_backend(settings, monkeypatch):
    is_idle = threading.Event()
    clean_up = hosting.clean_up

    def clean_up_and_report():
        clean_up()
        is_idle.set()

    def get_backend(*args):
        is_idle.clear()
        backend = retrieve(read_backend.enqueue(*args).id).result(timeout=60)
        assert is_idle.wait(60)  # The result is stored before the worker has reset the connection.
        return backend

    monkeypatch.setattr(hosting, "clean_up", clean_up_and_report)
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    calls.clear()
    worker = BackgroundWorker(slots=1, no_scheduler=True)
    worker.start()
    yield get_backend
    worker.stop()


@task
def read_backend(alias, is_atomic, ignores_first_error=False):
    calls.append(alias)
    with transaction.atomic(alias) if is_atomic else nullcontext(), connections[alias].cursor() as cursor:
        if ignores_first_error:  # django-tenants does this when it sets the search path on a new cursor.
            with suppress(DatabaseError):
                cursor.execute("SELECT 1")
        cursor.execute("SELECT pg_backend_pid()")
        return cursor.fetchone()[0]


@pytest.mark.parametrize("alias", ["default", "second"])
def test_a_connection_that_the_server_ended_is_replaced_before_the_task_starts(get_backend, alias):
    first = get_backend(alias, False)
    assert ask(alias, f"SELECT pg_terminate_backend({first}, 30000)")
    assert get_backend(alias, False) != first
    assert len(calls) == 2


@pytest.mark.parametrize("ignores_first_error", [False, True])
@pytest.mark.parametrize("is_atomic", [False, True])
def test_a_task_is_repeated_if_its_connection_died_silently(
    get_backend, monkeypatch, is_atomic, ignores_first_error
):
    monkeypatch.setattr("django_durable.database.reuse._is_ended_by_server", lambda connection: False)
    first = get_backend("second", is_atomic)
    assert ask("second", f"SELECT pg_terminate_backend({first}, 30000)")
    assert get_backend("second", is_atomic, ignores_first_error) != first
    assert len(calls) == 3


@task
def wrap_errors():
    try:
        return read_backend.call("second", False)
    except DatabaseError as error:
        raise RuntimeError("The import failed.") from error


def test_a_task_is_repeated_if_it_wraps_the_error_of_a_dead_connection(get_backend, monkeypatch):
    monkeypatch.setattr("django_durable.database.reuse._is_ended_by_server", lambda connection: False)
    first = get_backend("second", False)
    assert ask("second", f"SELECT pg_terminate_backend({first}, 30000)")
    assert retrieve(wrap_errors.enqueue().id).result(timeout=60) != first
