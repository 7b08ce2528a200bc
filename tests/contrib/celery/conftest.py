"""Installs the Celery adapter for the tests in this folder only."""

from contextlib import ExitStack
from copy import deepcopy
from unittest import mock

import pytest
from celery import Celery
from django.core.checks.registry import registry
from django.core.management import call_command
from django.test import modify_settings

from django_durable.core.adapters import adapters
from django_durable.core.prefork import prefork_sources
from django_durable.declarations.registry import workflows
from django_durable.signals import code_loaded, process_started, process_stopping
from tests.contrib.celery import project
from tests.support.workers import WorkerProcess


@pytest.fixture(scope="package", autouse=True)
def _installed(django_db_setup, django_db_blocker):
    # The change calls ready() again, after which everything would be logged twice.
    with (
        mock.patch("django_durable.logs.connect"),
        modify_settings(INSTALLED_APPS={"append": project.ADAPTER}),
    ):
        from django_durable.contrib.celery import checks, privacy, worker
        from django_durable.contrib.celery.executing import pool, runs
        from django_durable.contrib.celery.sending import beat

        code_loaded.disconnect(worker.load_project)  # Each test loads the project, and forgets it again.
        with django_db_blocker.unblock():
            call_command("migrate", "durable_celery", verbosity=0)
        yield
        with django_db_blocker.unblock():
            call_command("migrate", "durable_celery", "zero", verbosity=0)
    adapters.remove(privacy.adapter)
    prefork_sources.remove(pool.read_prefork)
    process_started.disconnect(worker.start_process)
    process_stopping.disconnect(worker.stop_process)
    registry.registered_checks.discard(checks.check_celery)
    for each in (beat.send_entry, runs.report_ending):
        workflows.remove(each.declaration)


@pytest.fixture(autouse=True)
def app(_installed, db):
    """The Celery app, whose settings a test may change."""
    from django_durable.contrib.celery import worker
    from django_durable.contrib.celery.executing import runs
    from django_durable.contrib.celery.sending import beat, channel

    for each in (beat.send_entry, runs.report_ending):
        workflows.add(each.declaration)
    for function in (runs.declare, worker.load_app, channel._warn_about_events):
        function.cache_clear()
    project.calls.clear()
    project.app.set_current()
    project.app.set_default()
    assert project.app.backend.expires  # The backend keeps the settings with which it is first used.
    before = deepcopy(dict(project.app.conf.finalize().changes))
    code_loaded.connect(worker.load_project)
    yield project.app
    code_loaded.disconnect(worker.load_project)
    project.app.conf.changes.clear()
    project.app.conf.changes.update(before)


@pytest.fixture
def new_app(app):
    """Create another app with these settings, and make it the current one."""
    with ExitStack() as apps:

        def create(kind=Celery, **config):
            created = apps.enter_context(kind("other", set_as_current=True))
            created.conf.update(project.CONFIG | config)
            return created

        yield create


@pytest.fixture
def start(transactional_db, tmp_path):
    """Start `run_queues` as a process of its own."""
    workers = []

    def start_worker(*arguments):
        settings = "tests.contrib.celery.settings"
        workers.append(WorkerProcess(tmp_path, *arguments, is_cold=True, DJANGO_SETTINGS_MODULE=settings))
        return workers[-1]

    yield start_worker
    for worker in workers:
        worker.kill()
        print(worker.lines)
