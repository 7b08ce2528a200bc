"""`enqueue()` stores a run with its options, in the caller's transaction."""

import logging
from datetime import UTC, datetime, timedelta, timezone
from decimal import Decimal
from zoneinfo import ZoneInfo

import pytest
from asgiref.sync import async_to_sync
from django.db import connection, transaction
from django.test.utils import CaptureQueriesContext

from django_durable import Options, Status, enqueue_by_name, workflow
from django_durable.database.statements import CHARACTERS_PER_STATEMENT
from django_durable.models import WorkflowStatus
from django_durable.signals import workflow_enqueued
from tests.factories import QueueFactory
from tests.support.worker_jobs import claim_ready
from tests.testapp.workflows import echo

pytestmark = pytest.mark.django_db

OPTIONS = {
    "id": "order-1",
    "queue": "mail",
    "priority": 7,
    "partition_key": "tenant-1",
    "limit_key": "stripe",
    "deduplication_id": "once",
    "timeout": timedelta(minutes=5),
    "max_attempts": 3,
    "app_version": "v1",
    "attributes": {"order": 1, "big": 10**20, "text": "ä\U0001f600"},
    "deadline": datetime(2100, 1, 1, tzinfo=UTC),
    "expires_at": datetime(2099, 1, 1, tzinfo=UTC),
}


def by_the_function(**options):
    return echo.using(**options).enqueue(1, a=2)


def by_name(**options):
    return enqueue_by_name("testapp.echo", 1, options=Options(**options), a=2)


def in_bulk(**options):
    (handle,) = echo.using(**options).enqueue_many([((1,), {"a": 2})])
    return handle


@pytest.mark.parametrize("door", [by_the_function, by_name])
def test_every_option_is_stored_as_it_was_given(door):
    run = door(**OPTIONS).record
    assert {name: getattr(run, name) for name in OPTIONS} == OPTIONS
    assert (run.name, run.status) == ("testapp.echo", Status.ENQUEUED)


def test_enqueue_many_stores_every_shared_option():
    shared = {name: value for name, value in OPTIONS.items() if name not in ("id", "deduplication_id")}
    run = in_bulk(**shared).record
    assert {name: getattr(run, name) for name in shared} == shared


def test_decorator_options_apply_unless_the_call_overrides_them():
    @workflow(queue="mail", priority=3, timeout=60, max_attempts=4, limit_key="stripe")
    def body():
        pass

    plain, other = body.enqueue().record, body.using(priority=-3, queue="slow").enqueue().record
    assert (plain.queue, plain.priority, plain.timeout) == ("mail", 3, timedelta(minutes=1))
    assert (plain.max_attempts, plain.limit_key) == (4, "stripe")
    assert (other.queue, other.priority, other.limit_key) == ("slow", -3, "stripe")


def test_the_using_method_does_not_modify_the_original_workflow():
    echo.using(priority=5).using(queue="mail")
    assert (echo.enqueue().record.priority, echo.enqueue().record.queue) == (0, "default")


INSTANT = datetime(2100, 7, 1, 12, 0, 0, 123456, tzinfo=UTC)


@pytest.mark.slow
@pytest.mark.parametrize("option", ["run_at", "expires_at", "deadline"])
@pytest.mark.parametrize(
    "zone",
    [UTC, timezone(timedelta(hours=14)), ZoneInfo("Asia/Kolkata"), ZoneInfo("America/New_York")],
    ids=str,
)
@pytest.mark.parametrize("session", ["UTC", "Asia/Kolkata", "America/Caracas"])
def test_a_datetime_is_stored_exactly_whatever_zone_it_is_written_in(option, zone, session, execute):
    execute(f"SET LOCAL timezone = '{session}'")
    echo.using(**{option: INSTANT.astimezone(zone)}).enqueue()
    column = "delay_until" if option == "run_at" else option
    ((seconds,),) = execute(f"SELECT extract(epoch FROM {column}) FROM durable_workflow_status")
    assert seconds == Decimal(int(INSTANT.timestamp())) + Decimal("0.123456")


def test_run_at_distinguishes_both_occurrences_of_the_hour_repeated_by_daylight_saving():
    twice = datetime(2099, 11, 1, 1, 30, tzinfo=ZoneInfo("America/New_York"))
    first, second = (echo.using(run_at=twice.replace(fold=fold)).enqueue().record for fold in (0, 1))
    assert second.delay_until - first.delay_until == timedelta(hours=1)


def test_a_delay_uses_the_database_clock_and_keeps_the_run_out_of_the_queue(drain):
    run = echo.using(delay=60).enqueue().record
    assert run.status == Status.DELAYED
    assert run.delay_until - run.created_at == timedelta(seconds=60)
    assert run.line is None
    assert drain() == 0


@pytest.mark.parametrize("options", [{"delay": 0}, {"run_at": datetime(2000, 1, 1, tzinfo=UTC)}])
def test_a_run_whose_delay_has_already_passed_is_queued_immediately(options):
    assert echo.using(**options).enqueue().record.status == Status.ENQUEUED


def test_an_expired_run_is_not_started(drain):
    run = echo.using(expires_at=datetime(2000, 1, 1, tzinfo=UTC)).enqueue()
    assert claim_ready() == []
    assert drain() == 0
    assert run.status == Status.CANCELLED


class TestCallerTransaction:
    @transaction.atomic
    def enqueue_and_fail(self, workflow_id):
        echo.using(id=workflow_id).enqueue()
        raise ValueError("no")

    def test_a_rollback_discards_the_run(self):
        with pytest.raises(ValueError, match="no"):
            self.enqueue_and_fail("a")
        assert not WorkflowStatus.objects.exists()

    def test_a_savepoint_rollback_discards_only_the_runs_enqueued_inside_it(self, drain):
        with transaction.atomic():
            echo.using(id="kept").enqueue()
            with pytest.raises(ValueError, match="no"):
                self.enqueue_and_fail("taken back")
        drain()
        assert list(WorkflowStatus.objects.values_list("id", "status")) == [("kept", Status.SUCCESS)]

    def test_the_caller_can_read_the_run_before_it_is_committed(self):
        with transaction.atomic():
            assert echo.enqueue().status == Status.ENQUEUED


class TestEnqueueMany:
    def test_many_runs_keep_the_order_they_were_given_in(self, db, django_assert_max_num_queries):
        with django_assert_max_num_queries(6):  # three inserts, a look at the queue, two savepoints at most
            handles = echo.enqueue_many(((n,), {}) for n in range(2500))
        rows = WorkflowStatus.objects.order_by("seq").values_list("id", flat=True)
        assert list(rows) == [handle.id for handle in handles]
        assert [run.id for run in claim_ready(slots=2500)] == [handle.id for handle in handles]

    def test_runs_with_large_arguments_are_split_over_several_statements(self):
        half = "x" * (CHARACTERS_PER_STATEMENT // 2)
        with CaptureQueriesContext(connection) as queries:
            handles = echo.enqueue_many([((half,), {}), ((half,), {}), ((1,), {})])
        inserts = [query for query in queries if '"args' in query["sql"].replace("\\", "")]
        assert (len(handles), len(inserts)) == (3, 2)

    def test_enqueue_many_with_an_empty_list_runs_no_query(self, django_assert_num_queries):
        with django_assert_num_queries(0):
            assert echo.enqueue_many([]) == []

    def test_no_run_is_enqueued_if_one_of_them_cannot_be_stored(self):
        with pytest.raises(TypeError, match="argument 1"):
            echo.enqueue_many([((1,), {}), ((object(),), {})])
        assert not WorkflowStatus.objects.exists()


class TestUnknownQueues:
    def test_a_run_in_an_unknown_queue_waits_and_a_warning_is_logged(self, drain, caplog):
        with caplog.at_level(logging.WARNING, "django_durable"):
            run = echo.using(queue="not made yet").enqueue("a")
        assert "Queue 'not made yet'" in caplog.text
        assert drain() == 0
        QueueFactory(name="not made yet")
        drain()
        assert run.result() == "a"

    def test_an_existing_queue_causes_no_warning(self, caplog):
        QueueFactory(name="mail")
        echo.using(queue="mail").enqueue()
        assert caplog.text == ""


def test_generated_ids_are_unique_and_ascending():
    ids = [echo.enqueue().id for _ in range(100)]
    assert ids == sorted(ids)
    assert len(set(ids)) == 100


def test_the_workflow_enqueued_signal_carries_the_run_ids_and_tolerates_receiver_errors(caplog):
    told = []

    def listen(ids, name, queue, **_):
        told.append((ids, name, queue))
        raise ValueError("a receiver's own")

    workflow_enqueued.connect(listen)
    try:
        run = echo.enqueue()
    finally:
        workflow_enqueued.disconnect(listen)
    assert told == [([run.id], "testapp.echo", "default")]


def test_the_call_method_executes_a_workflow_function_without_creating_a_run():
    assert echo.call(1) == 1
    assert not WorkflowStatus.objects.exists()


def test_aenqueue_and_aenqueue_many_enqueue_runs():
    async def enqueue():
        one = await echo.using(id="a", priority=2).aenqueue(1, a=2)
        more = await echo.aenqueue_many([((n,), {}) for n in range(3)])
        return [one, *more]

    handles = async_to_sync(enqueue)()
    assert [handle.record.status for handle in handles] == [Status.ENQUEUED] * 4
    assert handles[0].record.priority == 2


def test_enqueue_by_name_accepts_an_alias_of_a_workflow(drain):
    workflow(name="shop.letter", aliases=["shop.old_letter"])(lambda to: f"Dear {to}")
    run = enqueue_by_name("shop.old_letter", "Ada")
    drain()
    assert run.result() == "Dear Ada"
