"""Undos and failure handlers use their run's app version, or the latest if that has no worker."""

from types import SimpleNamespace

import pytest
from django.core.management import call_command

from django_durable import Status, control, recv, send, step, workflow
from tests.factories import ExecutorFactory

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True), pytest.mark.rotating]


@pytest.fixture
def shop(settings):
    """A run that has charged on version 1 and is waiting, after version 2 has been deployed."""
    log = []

    def note(text):
        log.append(f"{text} on {settings.DURABLE['APP_VERSION']}")

    @step
    def refund():
        note("refund")

    @step(undo=refund)
    def charge():
        pass

    @step
    def close():
        note("close")

    @workflow
    def handler(run):
        close()
        recv()

    @workflow(on_failure=handler)
    def buy():
        charge()
        recv()

    def work(version):
        settings.DURABLE = {"APP_VERSION": version}
        call_command("run_queues", "--burst", verbosity=0)

    run = buy.enqueue()
    work("1")
    work("2")
    return SimpleNamespace(run=run, log=log, work=work)


def test_undos_and_failure_handlers_use_the_original_app_version_if_it_has_a_live_worker(shop):
    ExecutorFactory.create(app_version="1")
    control.cancel(shop.run.id)
    shop.work("2")
    assert shop.log == []
    shop.work("1")
    assert shop.log == ["refund on 1", "close on 1"]


@pytest.mark.parametrize("old_worker", ["is gone", "stops after the cancel", "serves another queue"])
def test_undos_and_failure_handlers_use_the_latest_app_version_if_their_own_has_no_worker(shop, old_worker):
    worker = ExecutorFactory.create(app_version="1", queues=["other"] if "another" in old_worker else [])
    if old_worker == "is gone":
        worker.delete()
    control.cancel(shop.run.id)
    if old_worker == "stops after the cancel":
        worker.delete()
    shop.work("2")
    assert shop.log == ["refund on 2", "close on 2"]


def test_undos_and_failure_handlers_use_the_original_app_version_if_its_worker_comes_back(shop):
    control.cancel(shop.run.id)
    shop.work("1")
    assert shop.log == ["refund on 1", "close on 1"]


def test_a_failure_handler_that_has_started_continues_only_on_the_same_app_version(shop):
    control.cancel(shop.run.id)
    shop.work("1")
    handler = shop.run.follow_ups()[-1]
    send(handler.id, None)
    shop.work("2")
    assert handler.status != Status.SUCCESS
    shop.work("1")
    assert handler.status == Status.SUCCESS
