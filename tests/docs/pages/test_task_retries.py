import re
from unittest.mock import Mock

import pytest
import requests
from django.core.management import call_command

from django_durable import retrieve
from django_durable.tasks.declaration import build_retry_policy
from django_durable.testing import advance, drain
from tests.docs.page import DOCS

pytestmark = pytest.mark.slow

EMAIL = "ada@example.org"


@pytest.fixture
def crm(monkeypatch):
    """The mock that receives all HTTP requests."""
    monkeypatch.setattr("requests.Session.request", request := Mock())
    return request


@pytest.fixture
def page(load_page, crm):
    return load_page("tasks/retries.md")


def test_support_is_told_after_the_last_attempt(page, crm, mailoutbox):
    crm.side_effect = requests.Timeout
    page.remove_contact.enqueue(EMAIL)
    advance(3600)
    assert (crm.call_count, [mail.body for mail in mailoutbox]) == (5, [EMAIL])


def test_the_table_has_the_real_delays(monkeypatch):
    monkeypatch.setattr("django_durable.core.retry.JITTER", 0)
    text = (DOCS / "tasks/retries.md").read_text()
    rows = re.findall(r"^\| `(.+)` \| (.+) \| (\d+) (second|minute|hour)s? \|$", text, re.MULTILINE)
    assert rows
    for source, listed, total, unit in rows:
        options = {name: int(value) for name, value in re.findall(r"(\w+)=(\d+)", source)}
        policy = build_retry_policy(options)
        delays = [policy.delay(attempt) for attempt in range(1, options["max_attempts"])]
        assert ", ".join(f"{delay:g}" for delay in delays).startswith(listed.removesuffix("…"))
        assert round(sum(delays) / {"second": 1, "minute": 60, "hour": 3600}[unit]) == int(total)


@pytest.mark.parametrize(("error", "attempts"), [(requests.Timeout, 5), (KeyError, 1)])
def test_only_the_errors_in_retry_on_are_retried(page, crm, error, attempts):
    crm.side_effect = error
    result = page.add_contact.enqueue(EMAIL)
    advance(150)
    result.refresh()
    assert (result.status, result.errors[-1].exception_class, crm.call_count) == ("FAILED", error, attempts)


def test_retry_sets_the_delay_and_uses_an_attempt(page, crm):
    crm.return_value = Mock(status_code=429, headers={"Retry-After": "600"})
    result = page.rename_contact.using(max_attempts=2).enqueue(EMAIL, "Ada")
    assert [advance(550), advance(50)] == [1, 1]
    result.refresh()
    assert result.status == "FAILED"


def test_fail_ends_the_task_in_its_first_attempt(page, crm):
    crm.return_value.status_code = 404
    result = page.rename_contact.enqueue(EMAIL, "Ada")
    drain()
    result.refresh()
    assert (result.status, crm.call_count) == ("FAILED", 1)


def test_the_command_retries_a_failed_task(page, crm):
    crm.side_effect = [KeyError, Mock()]
    result = page.add_contact.enqueue(EMAIL)
    drain()
    call_command("durable_runs", "retry", "--status=failed", "--name=shop.tasks.add_contact")
    drain()
    result.refresh()
    assert result.status == "SUCCESSFUL"


def test_the_failure_handler_is_called_for_a_cancelled_task(page, mailoutbox):
    retrieve(page.remove_contact.enqueue(EMAIL).id).cancel()
    drain()
    assert len(mailoutbox) == 1
