from __future__ import annotations

from datetime import timedelta
from unittest.mock import Mock

import pytest
from django.utils import timezone

from django_durable import Fail
from django_durable.testing import drain

EMAIL = "ada@example.org"
TASKS = r"""
# shop/tasks.py
import requests
from django.core.mail import send_mail

from django_durable import retrieve, workflow
from django_durable.exceptions import ResultTimeout
from django_durable.tasks import task

CRM_URL = "https://crm.example.org/contacts"


@task(max_attempts=5, interval=60)
def tell_support(run_id):
    run = retrieve(run_id)
    try:
        run.result(timeout=0)  # Raises the error that ended the run.
    except ResultTimeout:
        pass  # Someone has retried it in the meantime.
    except Exception as error:
        subject = f"{run.record.name} failed"
        body = f"Arguments: {run.arguments()}\nError: {error!r}"
        send_mail(subject, body, None, ["support@example.org"])


@workflow
def report_failure(run):
    tell_support.enqueue(run.id)


@task(max_attempts=5, interval=10, on_failure=report_failure)
def remove_contact(email):
    requests.delete(CRM_URL, json={"email": email}, timeout=10).raise_for_status()
"""


@pytest.fixture
def shop(load_code):
    return load_code(TASKS)


@pytest.mark.parametrize("error", [KeyError("email"), Fail("unknown email")])
def test_the_report_names_the_task_and_its_error(shop, mailoutbox, monkeypatch, error):
    monkeypatch.setattr("requests.delete", Mock(side_effect=error))
    shop.remove_contact.using(max_attempts=1).enqueue(EMAIL)
    drain()
    (mail,) = mailoutbox
    assert "remove_contact" in mail.subject
    assert error.args[0] in mail.body.partition("Error:")[2]


def test_nothing_is_reported_about_a_task_that_is_waiting_again(shop, mailoutbox):
    result = shop.remove_contact.using(run_after=timezone.now() + timedelta(days=1)).enqueue(EMAIL)
    shop.tell_support.enqueue(result.id)
    drain(raise_errors=True)
    assert mailoutbox == []
