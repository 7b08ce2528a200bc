"""Pausing, holding and discarding Celery tasks."""

import pytest
from celery import chord
from django.core.management import call_command

from django_durable import control, retrieve, workflow
from django_durable.models import Limit
from django_durable.models.limit import read_holds
from django_durable.testing import drain, shift
from django_durable.worker.in_web_server import BackgroundWorker
from tests.contrib.celery.project import add, calls, echo, flaky, total

pytestmark = pytest.mark.slow


def test_a_chord_waits_for_a_paused_member_without_calling_its_errback():
    control.pause_workflows("add")
    result = chord([add.s(1, 2), echo.s(4)])(total.s().on_error(echo.si("errback")))
    drain()
    assert calls == [4]
    control.unpause_workflows("add")
    drain()
    assert result.get() == 7
    assert "errback" not in calls


@pytest.mark.parametrize("end_hold", [lambda: shift(3600), lambda: Limit.objects.lift("celery:flaky")])
def test_pausing_a_task_blocks_new_calls_and_retries_even_if_it_has_no_rate_limit(end_hold, capsys):
    retrying = flaky.delay(1)
    drain()
    call_command("durable_limits", "hold", "celery:flaky", "1h")
    queued = flaky.delay(0)
    shift(120)
    assert drain() == 0
    assert control.Cause.LIMIT_HELD in [reason.cause for reason in control.why_waiting(queued.id)]
    capsys.readouterr()
    call_command("durable_status")
    assert "celery:flaky" in capsys.readouterr().out
    end_hold()
    drain()
    assert retrying.state == queued.state == "SUCCESS"


def test_pausing_a_celery_task_does_not_block_a_workflow_with_the_same_name():
    workflow(name="shop.sync")(lambda: None).enqueue()
    Limit.objects.hold("celery:shop.sync", 3600)
    assert drain() == 1


@pytest.mark.django_db(transaction=True)
def test_a_worker_starts_a_task_when_the_pause_on_its_limit_key_expires():
    run = retrieve(add.delay(1, 2).id)
    Limit.objects.hold("celery:add", 3)
    until = read_holds("default")["celery:add"]
    worker = BackgroundWorker(slots=1)
    worker.start()
    try:
        run.result(timeout=60)
    finally:
        worker.stop()
    assert run.record.started_at >= until


def test_durable_discard_calls_neither_the_callback_nor_the_errback_of_a_half_finished_chord():
    chord([add.s(1, 2), add.s(3, 4).set(countdown=60)])(total.s().on_error(echo.si("errback")))
    drain()
    call_command("durable_discard", "--noinput")
    shift(3600)
    assert drain() == 0
    assert calls == []


def test_a_hold_on_a_mistyped_task_warns_but_takes_effect(capsys):
    call_command("durable_limits", "hold", "celery:flaky", "1h")
    assert capsys.readouterr().err == ""
    call_command("durable_limits", "hold", "celery:flakey", "1h")
    assert "lift celery:flakey" in capsys.readouterr().err
    assert "celery:flakey" in read_holds("default")


@pytest.mark.django_db(transaction=True)
def test_a_worker_leaves_a_task_alone_while_it_is_paused_in_the_admin(admin_client):
    pauses = "/admin/durable/queue/pauses/"
    assert "is paused" in admin_client.post(pauses, {"name": "add"}, follow=True).text
    paused, other = retrieve(add.delay(1, 2).id), retrieve(echo.delay(4).id)
    worker = BackgroundWorker(slots=1)
    worker.start()
    try:
        other.result(timeout=60)
        assert paused.record.started_at is None
        assert "no longer paused" in admin_client.post(f"{pauses}?resume=add", follow=True).text
        paused.result(timeout=60)
    finally:
        worker.stop()
