"""The program against 0.8.0: the embedded server, emails, and tasks that use runs. Leave it as it is."""

from __future__ import annotations

import logging
import os
import subprocess
import sys
from pathlib import Path

import django
import pytest
from django.db import transaction
from django.test import override_settings

import django_durable as durable
from django_durable import Status, control, step, workflow
from django_durable.exceptions import ControlFlow, UnexpectedStep, UnknownUndo
from django_durable.logs import BackgroundEmailHandler
from django_durable.tasks import task
from django_durable.testing import advance, drain

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
SETTINGS = """
from pathlib import Path

BASE_DIR = Path(__file__).parent
DATABASES = {
    "default": {"ENGINE": "django_durable.contrib.embedded", "NAME": "shop", "OPTIONS": {"data_dir": "var"}}
}
"""
QUERY = """
from django.db import connection

with connection.cursor() as cursor:
    cursor.execute("SELECT current_database()")
    print(*cursor.fetchone())
"""
payment_steps = []


@workflow(name="program.collect_messages")
def collect_messages():
    return list(iter(durable.recv, None))


@step
def pay_by_card(*, idempotency_key=""):
    raise TimeoutError


@step
def pay_by_invoice():
    return "invoiced"


@workflow(name="program.settle_order")
def settle_order():
    return payment_steps[-1]()


with override_settings(TASKS=TASKS):

    @task(takes_context=True, max_attempts=2, interval=600)
    def remind_waiting(context, ids):
        waiting = [id for id in ids if durable.retrieve(id).status == Status.WAITING]
        for id in waiting:
            durable.send(id, "reminder")
        if context.attempt == 1:
            raise ConnectionError
        return waiting

    @task
    def withdraw(id):
        with transaction.atomic():
            control.cancel(id)


@pytest.fixture(autouse=True)
def _backend(settings):
    settings.TASKS = TASKS


def test_the_embedded_server_keeps_its_data_in_the_chosen_folder(tmp_path):
    (tmp_path / "shop_settings.py").write_text(SETTINGS)
    environment = os.environ | {
        "DJANGO_SETTINGS_MODULE": "shop_settings",
        "PYTHONPATH": str(Path(durable.__file__).parents[1]),
    }
    output = subprocess.check_output([sys.executable, "-c", QUERY], cwd=tmp_path, env=environment, text=True)
    assert output == "shop\n"
    assert list(tmp_path.glob("var/**/PG_VERSION"))


def test_the_background_handler_emails_the_admins(settings, mailoutbox):
    address = "admin@example.com"
    settings.ADMINS = [address if django.VERSION >= (6, 0) else ("Admin", address)]
    settings.MAILERS = {"default": {"BACKEND": "django.core.mail.backends.locmem.EmailBackend"}}  # Django 6.1
    handler = BackgroundEmailHandler()
    handler.handle(logging.makeLogRecord({"msg": "Out of paper", "levelname": "ERROR"}))
    handler.flush()
    (email,) = mailoutbox
    assert email.to == [address]
    assert "Out of paper" in email.subject


def test_a_retried_task_reads_current_statuses_and_sends_no_message_twice():
    cancelled, reminded = collect_messages.enqueue(), collect_messages.enqueue()
    drain()
    result = remind_waiting.enqueue([cancelled.id, reminded.id])
    drain()
    cancelled.cancel()
    advance(3600)
    durable.send(reminded, None)
    drain()
    result.refresh()
    assert (result.return_value, reminded.result_now) == ([reminded.id], ["reminder"])


def test_a_task_controls_a_run_inside_its_own_transaction():
    run = collect_messages.enqueue()
    withdraw.enqueue(run.id)
    drain()
    assert run.status == Status.CANCELLED


def test_a_retry_cannot_replace_a_step_that_has_begun_with_a_key():
    payment_steps.append(pay_by_card)
    run = settle_order.enqueue()
    drain()
    payment_steps.append(pay_by_invoice)
    run.retry()
    drain()
    with pytest.raises(UnexpectedStep):
        run.result()


def test_a_missing_undo_is_not_an_ordinary_exception():
    assert issubclass(UnknownUndo, ControlFlow)
    assert not issubclass(UnknownUndo, Exception)
