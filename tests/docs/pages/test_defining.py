import time
from unittest.mock import Mock

import pytest
from django.contrib.auth.models import User
from django.core.management import get_commands
from django.db import transaction
from django.tasks.exceptions import InvalidTask

from django_durable import control, gather, retrieve
from django_durable.exceptions import TransitionRefused
from django_durable.testing import advance, assert_not_enqueued, drain, enqueued
from django_durable.worker.in_web_server import BackgroundWorker
from tests.docs.blocks import commands_to_run
from tests.support.crashes import DieOnce

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page, settings):
    page = load_page("tasks/defining.md", bank=Mock(), models=Mock())
    settings.DURABLE = {"QUEUES": {"mail": {"concurrency": 5}}}
    return page


@pytest.fixture
def send_mail(page, monkeypatch):
    monkeypatch.setattr("shop.tasks.send_mail", mock := Mock(return_value="sent"))
    return mock


@pytest.fixture
def user(db):
    return User.objects.create_user("ada", "ada@example.org")


def test_a_new_user_is_welcomed(page, rf, mailoutbox):
    page.sign_up(rf.post("/", {"name": "ada", "email": "ada@example.org"}))
    assert mailoutbox == []
    drain(raise_errors=True)
    assert [mail.to for mail in mailoutbox] == [["ada@example.org"]]


def test_a_rollback_discards_the_task(page, rf):
    with transaction.atomic():
        page.sign_up(rf.post("/", {"name": "ada", "email": "ada@example.org"}))
        transaction.set_rollback(True)
    assert_not_enqueued(page.send_welcome)


def test_an_interrupted_payout_is_made_only_by_a_retry_and_never_after_it_is_done(page):
    payout = page.Payout.objects.get()
    crash = DieOnce()
    page.bank.transfer.side_effect = lambda account, amount: crash()
    run = crash.then_run(retrieve(page.pay_out.enqueue(7).id))
    assert (run.status, payout.state, page.bank.transfer.call_count) == ("ERROR", "running", 1)
    run.retry()
    page.pay_out.enqueue(7)
    drain(raise_errors=True)
    assert (payout.state, page.bank.transfer.call_count) == ("done", 2)


def test_the_urgent_task_starts_at_once_and_the_delayed_one_after_an_hour(page, user):
    page.run_snippet("run_after", user=user)
    assert [drain(), advance(3500), advance(100)] == [1, 0, 1]


def test_a_task_rejects_an_undeclared_queue_and_creates_a_declared_one_on_first_use(page, user):
    with pytest.raises(InvalidTask, match="reports"):
        page.send_welcome.using(queue_name="reports")
    page.send_welcome.using(queue_name="mail").enqueue(user.pk)
    assert drain("mail") == 1


def test_a_unique_task_can_be_enqueued_again_only_after_it_has_finished(page):
    first = page.pay_out.enqueue(7)
    assert page.pay_out.enqueue(7).id == first.id != page.pay_out.enqueue(8).id
    drain()
    assert page.pay_out.enqueue(7).id != first.id


@pytest.mark.parametrize(
    ("on_duplicate", "runs", "status"), [(None, 1, "FAILED"), ("follow", 2, "SUCCESSFUL")]
)
def test_a_unique_task_can_enqueue_itself_only_with_follow(page, user, send_mail, on_duplicate, runs, status):
    welcome = page.send_welcome.using(unique=True, on_duplicate=on_duplicate)
    send_mail.side_effect = lambda *_: send_mail.call_count == 1 and welcome.enqueue(user.pk).id
    result = welcome.enqueue(user.pk)
    drain()
    result.refresh()
    assert (send_mail.call_count, result.status) == (runs, status)


@pytest.mark.parametrize(("error", "output"), [(None, "sent"), (OSError("full"), "OSError: full")])
def test_a_result_has_the_return_value_or_the_traceback(page, user, send_mail, capsys, error, output):
    send_mail.side_effect = error
    page.run_snippet("result_id =", user=user)
    drain()
    page.run_snippet("get_result")
    assert output in capsys.readouterr().out


def test_a_cancelled_task_has_an_error_and_no_return_value(page):
    result = page.send_welcome.enqueue(7)
    retrieve(result.id).cancel()
    page.run_snippet("get_result", result_id=result.id)
    assert (result.status, page.result.status) == ("READY", "FAILED")
    with pytest.raises(ValueError, match="failed"):
        _ = page.result.return_value


def test_task_call_runs_the_task_directly(page, user):
    assert page.send_welcome.call(user.pk) == 1
    assert not enqueued()


def test_the_worker_command_exists():
    (command,) = commands_to_run("docs/tasks/defining.md")
    assert get_commands()[command.removeprefix("python manage.py ")] == "django_durable"


def test_a_task_that_has_succeeded_cannot_be_cancelled(page, user):
    result = page.send_welcome.enqueue(user.pk)
    drain()
    with pytest.raises(TransitionRefused):
        retrieve(result.id).cancel()


def test_the_options_of_the_backend_apply_to_every_task(page, user, send_mail, settings):
    settings.TASKS = page.TASKS
    send_mail.side_effect = OSError
    page.send_welcome.enqueue(user.pk)
    advance(60)
    assert send_mail.call_count == 3


@pytest.mark.django_db(transaction=True)
def test_failed_payouts_that_are_retried_together_make_one_transfer(page):
    payout = page.Payout.objects.get.return_value
    page.bank.transfer.side_effect = ConnectionError
    for _ in range(3):
        page.pay_out.enqueue(7)
        drain()
    page.bank.transfer = Mock(side_effect=lambda *_: time.sleep(0.2))
    runs = control.retry(control.list_workflows(status="failed"))
    worker = BackgroundWorker(slots=3, poll_interval=0.05)
    worker.start()
    try:
        gather(*runs)
    finally:
        worker.stop()
    assert (len(runs), payout.state, page.bank.transfer.call_count) == (1, "done", 1)
