"""Committed work reaches a listening worker, whatever other transactions do meanwhile."""

from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import UTC, datetime

import pytest
from django.core.management import call_command
from django.db import connection, connections, transaction

from django_durable import arecv, control, recv, schedule, step, workflow
from django_durable.database import notifications
from django_durable.database.notifications import ANYTHING, READY, RUNS_AND_TIMERS, TIMERS
from django_durable.models import Queue, Schedule
from django_durable.schedules.sync import sync
from django_durable.testing import drain, shift
from django_durable.worker.maintenance.timers import cancel_overdue, enqueue_delayed
from tests.support.still_clock import StillClock
from tests.support.throttles import allow_notifications
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]


@pytest.fixture(autouse=True)
def throttle(monkeypatch):
    allow_notifications(monkeypatch)


@pytest.fixture
def payloads():
    """A function that returns the payloads that have arrived since its last call."""
    Queue.objects.get_or_create(name="default")
    with closing(connections.create_connection("default")) as listener:
        listener.ensure_connection()
        arrived = []
        listener.connection.add_notify_handler(lambda notification: arrived.append(notification.payload))
        listener.connection.execute("LISTEN durable_line")

        def take():
            listener.connection.execute("NOTIFY durable_line, 'end'")  # They arrive in commit order.
            found = arrived.copy()
            arrived.clear()
            return found

        yield take


@pytest.fixture
def received(payloads):
    """A function that counts the notifications that call workers."""
    return lambda: len(list(filter(notifications.CALL.fullmatch, payloads())))


@pytest.fixture
def subjects(payloads):
    return lambda: set(notifications.parse_calls(payloads()))


def on_another_connection(function):
    def call():
        with closing(connections["default"]):
            function()

    with ThreadPoolExecutor(1) as pool:
        pool.submit(call).result()


@pytest.mark.parametrize("enqueue", [echo.enqueue, lambda: echo.enqueue_many([((), {})] * 2)])
def test_an_enqueue_notifies_after_its_commit(received, enqueue):
    """A transaction that notifies holds a server-wide lock for as long as its commit takes."""
    at_commit = []
    with transaction.atomic():
        transaction.on_commit(lambda: at_commit.append(received()))
        enqueue()
    assert (at_commit, received()) == ([0], 1)


@pytest.mark.parametrize(
    ("options", "expected"),
    [
        ({}, READY + "default"),
        ({"queue": "two words", "timeout": 60, "limit_key": "key", "delay": 0}, READY + "two words"),
        ({"delay": 60}, TIMERS),
        ({"run_at": datetime(2020, 1, 1, tzinfo=UTC)}, RUNS_AND_TIMERS),
        ({"expires_in": 60}, RUNS_AND_TIMERS),
        ({"ordered": True, "limit_key": "key"}, RUNS_AND_TIMERS),
    ],
)
def test_an_enqueue_notification_says_what_kind_of_work_was_added(subjects, options, expected):
    echo.using(**options).enqueue()
    assert subjects() == {expected}
    echo.using(**options).enqueue_many([((), {})] * 2)
    assert subjects() == {expected}


def test_a_delayed_run_that_becomes_due_sends_a_notification_for_its_queue(subjects):
    echo.using(delay=60).enqueue()
    shift(61)
    subjects()
    enqueue_delayed("default")
    assert subjects() == {READY + "default"}


@pytest.mark.parametrize("autocommit", [True, False])
def test_a_transaction_sends_each_distinct_notification(subjects, autocommit):
    transaction.set_autocommit(autocommit)
    with transaction.atomic():
        echo.enqueue()
        echo.using(queue="other").enqueue()
        Queue.objects.update(concurrency=5)
    transaction.commit()
    transaction.set_autocommit(True)
    assert subjects() == {READY + "default", READY + "other", ANYTHING}


def test_sql_functions_notify_even_if_the_transaction_has_already_notified(subjects):
    run = workflow(name="receiver")(lambda: recv()).enqueue()
    drain()
    subjects()
    with transaction.atomic(), connection.cursor() as cursor:
        echo.enqueue()
        cursor.execute("SELECT durable_enqueue('job', 'other'), durable_send(%s, '1')", [run.id])
    assert subjects() == {READY + "default", READY + "other", RUNS_AND_TIMERS}


def test_syncing_a_schedule_notifies_only_if_it_is_new_or_changed(received):
    schedule(cron="0 * * * *")(workflow(name="hourly")(lambda: None))
    sync("default")
    assert received() == 1
    Schedule.objects.filter(workflow="hourly").update(cron="0 0 * * *")
    assert received() == 1
    assert [(sync("default"), received()) for _ in range(2)] == [(1, 1), (0, 0)]


def test_notifications_are_throttled_separately_for_each_database_and_subject(subjects, monkeypatch):
    StillClock(monkeypatch, "database.notifications")
    monkeypatch.setattr(notifications, "connections", {"default": connection, "other": connection})
    for _ in range(notifications.PER_SECOND + 1):
        notifications.notify_workers("default", TIMERS)
    subjects()
    for using, subject, expected in [
        ("default", TIMERS, set()),
        ("other", TIMERS, {TIMERS}),
        ("default", ANYTHING, {ANYTHING}),
    ]:
        notifications.notify_workers(using, subject)
        assert subjects() == expected


def test_the_last_notification_before_some_are_dropped_says_so(payloads, monkeypatch):
    StillClock(monkeypatch, "database.notifications")
    warnings = []
    for _ in range(2 * notifications.PER_SECOND):
        echo.enqueue()
        warnings += [call.may_drop_next for call in notifications.parse_calls(payloads()).values()]
    assert warnings == [False] * (len(warnings) - 1) + [True]


def test_many_enqueues_to_one_queue_in_a_transaction_send_one_notification(
    received, django_assert_num_queries
):
    with django_assert_num_queries(33), transaction.atomic():  # with BEGIN, COMMIT and the notification
        for _ in range(30):
            echo.enqueue()
    assert received() == 1
    echo.enqueue()
    assert received() == 1


def test_an_open_transaction_does_not_delay_or_suppress_notifications_from_other_connections(received):
    def enqueue_in_a_transaction():
        with transaction.atomic():
            echo.enqueue()

    with transaction.atomic():
        echo.enqueue()
        for enqueue in (echo.enqueue, enqueue_in_a_transaction, lambda: echo.enqueue_many([((), {})] * 2)):
            on_another_connection(enqueue)
            assert received() == 1
        transaction.set_rollback(True)
    assert received() == 0


def test_a_transaction_begun_while_notifications_were_throttled_notifies_on_commit(received, monkeypatch):
    clock = StillClock(monkeypatch, "database.notifications")
    for _ in range(notifications.PER_SECOND):
        echo.enqueue()
    received()
    with transaction.atomic():
        echo.enqueue()
        clock.now += notifications.MAX_SILENCE
    assert received() == 1


def test_an_enqueue_notifies_after_an_earlier_one_was_rolled_back_to_a_savepoint(received):
    with transaction.atomic():
        with transaction.atomic():
            echo.enqueue()
            transaction.set_rollback(True)
        echo.enqueue()
    assert received() == 1


def test_a_transaction_with_autocommit_off_notifies_on_commit(received):
    control.pause("default")
    received()
    transaction.set_autocommit(False)
    try:
        control.unpause("default")
        transaction.commit()
        assert received() == 1
    finally:
        transaction.set_autocommit(True)


@pytest.mark.django_db
def test_an_enqueue_adds_no_callback_to_djangos_capture_on_commit_callbacks(
    django_capture_on_commit_callbacks,
):
    with django_capture_on_commit_callbacks() as callbacks:
        echo.enqueue()
    assert callbacks == []


def test_a_failure_to_notify_does_not_fail_a_committed_change(caplog):
    run = echo.using(delay=3600).enqueue()
    with transaction.atomic():
        transaction.on_commit(connection.connection.close)
        control.cancel(run)
    connection.close()
    assert "notify_failed" in [record.event for record in caplog.records]
    assert [row.id for row in control.list_workflows(status="CANCELLED")] == [run.id]


@pytest.mark.parametrize(
    "change",
    [
        lambda run: control.unpause("default"),
        lambda run: control.set_delay(run, delay=0),
        lambda run: control.cancel(run),
        lambda run: Queue.objects.update(concurrency=5),
    ],
    ids=["unpause", "set_delay", "cancel", "update"],
)
def test_any_change_that_may_unblock_a_run_notifies_workers(received, change):
    control.pause("default")
    run = echo.using(delay=3600).enqueue()
    received()
    change(run)
    assert received() == 1


@pytest.mark.parametrize("is_enabled", [True, False])
@pytest.mark.parametrize("end", ["cancel", "expire", "fail"])
def test_enqueueing_a_failure_handler_notifies_once_if_notifications_are_enabled(
    received, settings, end, is_enabled
):
    settings.DURABLE = {"NOTIFY": is_enabled}

    @workflow(on_failure=workflow(name="handler")(lambda run: None))
    def job():
        step(name="forget")(lambda: received())()
        raise ValueError

    run = job.using(expires_in=60).enqueue()
    if end == "fail":
        drain()
    else:
        shift(61)
        received()
        run.cancel() if end == "cancel" else cancel_overdue("default")
    assert (received(), len(run.follow_ups())) == (is_enabled, 1)


@pytest.mark.parametrize("is_async", [False, True])
def test_a_worker_without_maintenance_notifies_the_others_when_a_run_waits_with_a_timeout(
    subjects, caplog, is_async
):
    @workflow
    def wait_for_approval():
        recv("approval", timeout=3600)

    @workflow
    async def await_approval():
        await arecv("approval", timeout=3600)

    run = (await_approval if is_async else wait_for_approval).enqueue()
    subjects()
    call_command("run_queues", "--burst", "--no-maintenance")
    assert run.status == "WAITING"
    assert not [record for record in caplog.records if record.exc_info]
    assert RUNS_AND_TIMERS in subjects()
