from datetime import timedelta
from types import SimpleNamespace

import pytest

from django_durable import step
from django_durable.testing import advance, crash_at, drain

pytestmark = pytest.mark.slow


@pytest.fixture
def calls():
    return []


@pytest.fixture
def front_page(load_page, calls):
    def build_step(name):
        return step(name=name)(lambda order_id: calls.append(name))

    steps = {name: build_step(name) for name in ("charge", "ship", "ask_for_review")}
    return load_page("index.md", steps=SimpleNamespace(**steps))


def test_the_task_sends_its_mail(front_page, mailoutbox):
    front_page.send_welcome.enqueue("ada@example.org")
    drain()
    assert len(mailoutbox) == 1


def test_the_workflow_survives_a_crash_and_waits_for_a_week(front_page, calls):
    front_page.fulfil.enqueue(42)
    with crash_at("ship"):
        drain()
    assert calls == ["charge", "ship"]
    advance(timedelta(days=7))
    assert calls == ["charge", "ship", "ask_for_review"]
