"""A run that returns before the end of its history succeeds, and its activity says so."""

from __future__ import annotations

import pytest
from django.contrib.auth.models import User
from django.core.management import call_command

from django_durable import Status, arecv, control, recv, send, step, workflow
from django_durable.testing import drain
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.run_page import page

pytestmark = pytest.mark.django_db


@step
def load(pk):
    return User.objects.get(pk=pk)


@step(atomic=True)
def activate(pk):
    User.objects.filter(pk=pk).update(is_active=True)


@workflow
def welcome(pk):
    if load(pk).is_active:
        return "early"
    activate(pk)
    return recv()


@workflow
async def async_welcome(pk):
    user = await load.acall(pk)
    if user.is_active:
        return "early"
    await activate.acall(pk)
    return await arecv()


@pytest.fixture(params=[welcome, async_welcome], ids=["sync", "async"])
def run(request, db):
    run = request.param.enqueue(User.objects.create(username="ada", is_active=False).pk)
    drain()
    send(run, "late")
    return run


def list_early_ends(run):
    return [entry["step"] for entry in run.record.activity or () if entry["event"] == "ended_early"]


def test_the_log_the_page_and_the_command_report_an_early_end(run, admin_client, caplog, capsys):
    drain()
    call_command("durable_runs", "show", run.id)

    assert (run.status, run.result()) == (Status.SUCCESS, "early")
    assert "code has changed" in caplog.text
    assert "model instance" in caplog.text
    assert "without reaching step 2" in admin_client.get(page(run)).text
    assert "without reaching step 2" in capsys.readouterr().out


def test_the_activity_has_one_entry_after_several_early_ends(run):
    drain()
    run.rewind()
    drain()

    assert run.result() == "early"
    assert list_early_ends(run) == [2]


def test_a_dry_run_and_a_complete_replay_add_no_entry(run):
    control.replay(run)
    User.objects.update(is_active=False)
    drain()

    assert run.result() == "late"
    assert list_early_ends(run) == []


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_a_worker_records_an_early_end(run):
    worker = BackgroundWorker()
    worker.start()
    try:
        assert run.result(30) == "early"
    finally:
        worker.stop()
    assert list_early_ends(run) == [2]
