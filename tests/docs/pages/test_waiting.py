from datetime import timedelta
from unittest.mock import Mock

import pytest

from django_durable import read_stream, send
from django_durable.models import Message
from django_durable.testing import advance, drain, shift

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    return load_page("workflows/waiting.md", payments=Mock(), warehouse=Mock())


def test_an_event_has_its_latest_value_and_a_stream_has_all_of_them(page, capsys):
    run = page.refund_all.enqueue([1, 2])
    drain()
    page.run_snippet("read_stream", run_id=run.id)
    assert capsys.readouterr().out == "done\nRefunded order 1\nRefunded order 2\n"
    assert list(read_stream(run.id, "log", position=1)) == ["Refunded order 2"]


def test_a_run_sleeps_for_three_days(page, mailoutbox):
    run = page.onboard.enqueue("ada@example.org")
    drain()
    assert (run.status, len(mailoutbox)) == ("WAITING", 0)
    shift(timedelta(days=3))
    drain()
    assert (run.status, len(mailoutbox)) == ("SUCCESS", 1)


def test_continue_as_new_keeps_messages_and_clears_the_history(page, monkeypatch):
    monkeypatch.setattr("shop.workflows.range", lambda stop: range(2), raising=False)  # short rounds
    run = page.count_points.enqueue()
    for points in (1, 2, 3, "close account"):
        send(run, points, "points")
    drain()
    assert (run.result(), len(run.steps())) == (6, 2)


def test_polling_ends_with_the_delivery_or_the_timeout(page):
    page.warehouse.is_delivered.side_effect = [ConnectionError, False]
    delivered, lost = page.track.enqueue(7), page.track.enqueue(8)
    drain()
    assert delivered.status == "WAITING"
    page.warehouse.is_delivered.side_effect = lambda order_id: order_id == 7
    for delay in (3600, 14 * 24 * 3600):
        shift(delay)
        drain()
    assert (delivered.status, lost.status) == ("SUCCESS", "CANCELLED")


def test_a_webhook_that_arrives_early_and_twice_is_received_once(page, rf):
    page.payments.verify_event.return_value = Mock(id="event-1", reference=7, status="paid")
    assert page.payment_webhook(rf.post("/")).status_code == 404
    paid, unpaid = page.start_collecting(7), page.start_collecting(8)
    assert [page.payment_webhook(rf.post("/")).status_code for _ in range(2)] == [200, 200]
    assert Message.objects.count() == 1
    drain()
    shift(3600)
    drain()
    assert (paid.result(), unpaid.result()) == ("paid", "expired")


def test_a_webhook_that_arrives_after_the_timeout_is_reported(page, rf, monkeypatch):
    monkeypatch.setattr("shop.views.mail_admins", mail_admins := Mock())
    page.payments.verify_event.return_value = Mock(id="event-1", reference=7, status="paid")
    run = page.start_collecting(7)
    advance(timedelta(minutes=61))
    assert page.payment_webhook(rf.post("/")).status_code == 200
    assert (run.result(), mail_admins.call_count) == ("expired", 1)
