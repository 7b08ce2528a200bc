from threading import Event, Semaphore
from unittest.mock import Mock, call

import pytest

from django_durable import BackgroundWorker, Status, control, retrieve
from django_durable.management.commands.run_queues import Command
from django_durable.models.sync import sync_limits
from django_durable.testing import drain, shift
from tests.docs.blocks import commands_to_run

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page, settings):
    settings.DURABLE = {"QUEUES": {"mail": {}, "exports": {}}}
    page = load_page("flow/queues.md", mail=Mock(), exports=Mock())
    settings.DURABLE = page.DURABLE
    sync_limits("default")
    return page


def test_the_higher_priority_starts_first(page):
    page.send_email.enqueue(7, "newsletter")
    page.send_email.using(priority=10).enqueue(8, "password_reset")
    drain()
    assert page.mail.send.mock_calls == [call(8, "password_reset"), call(7, "newsletter")]


@pytest.mark.django_db(transaction=True)
def test_a_backlog_of_exports_leaves_room_for_an_email_and_for_another_customer(page, request):
    started, finish = Semaphore(0), Event()

    def write(customer_id):
        started.release()
        finish.wait(60)

    page.exports.write.side_effect = write
    for customer_id in [7] * 12 + [8]:
        page.run_snippet("partition_key", customer_id=customer_id)
    worker = BackgroundWorker(slots=10)
    worker.start()
    request.addfinalizer(worker.stop)
    request.addfinalizer(finish.set)
    assert all(started.acquire(timeout=30) for _ in range(8))
    retrieve(page.send_email.enqueue(7, "password_reset").id).result(timeout=30)
    assert control.counts(queue="exports") == {Status.RUNNING: 8, Status.QUEUED: 5}
    page.exports.write.assert_any_call(8)


def test_the_second_worker_excludes_what_the_first_serves():
    parser = Command().create_parser("manage.py", "run_queues")
    slow, other = (parser.parse_args(line.split()[3:]) for line in commands_to_run("docs/flow/queues.md"))
    assert slow.queues == other.exclude == ["exports"]


def test_a_late_login_code_is_not_sent(page):
    page.run_snippet("expires_in")
    shift(301)
    drain()
    assert control.counts() == {Status.CANCELLED: 1}
    page.mail.send.assert_not_called()


def test_tasks_are_enqueued_in_bulk(page):
    page.run_snippet("price_change", user_ids=[1, 2])
    drain()
    assert page.mail.send.mock_calls == [call(1, "price_change"), call(2, "price_change")]
