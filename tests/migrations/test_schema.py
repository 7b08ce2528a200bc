"""The schema handles large sequence values and restricted roles, and rejects invalid rows."""

import pytest
from django.db import IntegrityError, connection

from django_durable.core.durations import LONGEST_DURATION
from django_durable.core.options import LATEST
from django_durable import Status
from django_durable.models import Message, RateStart, StepOutput, WorkflowStatus
from django_durable.testing import drain
from tests.factories import LimitFactory, WorkflowFactory
from tests.testapp.workflows import echo, two_steps
from django.db.models.functions import Now

pytestmark = pytest.mark.django_db

PAST_32_BITS = 2**31 - 8
PAST_JAVASCRIPT = 2**53 - 2
MAY_BE_SMALL = {  # what one workflow, one machine or a person counts
    "attempt", "attempts", "claims", "consumed_step", "format", "max_attempts", "parent_step", "pid", "priority", "rank",
    "rules", "step", "slots", "async_slots",
    "concurrency", "worker_concurrency", "rate_limit", "partition_concurrency", "partition_worker_concurrency",
    "partition_rate_limit", "max_running", "max_starts",
}  # fmt: skip


def execute(statement: str, *params: object) -> list[tuple]:
    with connection.cursor() as cursor:
        cursor.execute(statement, params)
        return cursor.fetchall() if cursor.description else []


def sequences() -> list[str]:
    return [
        name
        for (name,) in execute("SELECT relname FROM pg_class WHERE relkind = 'S' AND relname ~ '^durable_'")
    ]


@pytest.mark.slow
@pytest.mark.parametrize("start", [PAST_32_BITS, PAST_JAVASCRIPT])
def test_runs_work_with_very_large_sequence_values(start):
    for name in sequences():
        execute(f"ALTER SEQUENCE {name} RESTART WITH {start}")
    LimitFactory(key="rate", max_running=None, max_starts=100, window="1 hour")
    echo.using(limit_key="rate").enqueue_many([((n,), {}) for n in range(20)])
    two_steps.enqueue_many([((), {})] * 20)
    assert drain() == 40
    assert set(WorkflowStatus.objects.values_list("status", flat=True)) == {Status.SUCCESS}
    assert StepOutput.objects.count() == 40
    message = Message.objects.create(workflow_id="a", payload="1", sent_at=Now())
    assert message.id >= start
    assert RateStart.objects.count() == 20
    assert RateStart.objects.order_by("-id").values_list("id", flat=True)[0] > start + 18
    assert WorkflowStatus.objects.order_by("-seq").values_list("seq", flat=True)[0] > start + 38


def test_every_column_that_grows_with_the_table_is_64_bits_wide():
    rows = execute(
        "SELECT column_name FROM information_schema.columns"
        " WHERE table_name LIKE 'durable\\_%%' AND data_type IN ('integer', 'smallint')"
    )
    assert {name for (name,) in rows} - MAY_BE_SMALL == set()


def test_a_role_that_may_not_create_anything_can_enqueue_claim_and_run():
    execute("CREATE ROLE durable_app NOLOGIN")
    execute("GRANT USAGE ON SCHEMA public TO durable_app")
    execute("GRANT SELECT, INSERT, UPDATE, DELETE ON ALL TABLES IN SCHEMA public TO durable_app")
    execute("GRANT USAGE ON ALL SEQUENCES IN SCHEMA public TO durable_app")
    execute("REVOKE CREATE ON SCHEMA public FROM PUBLIC")  # the default since PostgreSQL 15
    execute("SET LOCAL ROLE durable_app")
    assert execute("SELECT has_schema_privilege('public', 'CREATE')") == [(False,)]
    run = two_steps.enqueue()
    drain()
    assert run.result() == ["first", 1]


INSTANTS = ["created_at", "delay_until", "expires_at", "deadline", "wake_at"]


@pytest.mark.parametrize("column", INSTANTS)
@pytest.mark.parametrize("instant", ["infinity", "-infinity", "10000-01-01", "0044-03-15 BC"])
def test_the_table_rejects_a_datetime_that_python_cannot_read(column, instant):
    """One such row would break each claim and each list that it is part of."""
    run = WorkflowFactory.create(status=Status.DELAYED)
    with pytest.raises(IntegrityError, match="durable_times_readable"):
        execute(f"UPDATE durable_workflow_status SET {column} = %s WHERE id = %s", instant, run.pk)


@pytest.mark.parametrize("timeout", ["-1 second", "1000000 years", "178000000 years"])
def test_the_table_refuses_a_negative_or_huge_timeout(timeout):
    run = WorkflowFactory.create(status=Status.DELAYED)
    with pytest.raises(IntegrityError, match="durable_times_readable"):
        execute("UPDATE durable_workflow_status SET timeout = %s::interval WHERE id = %s", timeout, run.pk)


def test_the_longest_timeout_and_the_latest_deadline_are_accepted():
    run = echo.using(timeout=LONGEST_DURATION, expires_at=LATEST).enqueue()
    late = echo.using(deadline=LATEST, delay=LONGEST_DURATION).enqueue()
    drain()
    assert run.status == Status.SUCCESS
    assert late.record.deadline == LATEST


def test_the_table_rejects_a_row_without_an_id():
    with pytest.raises(IntegrityError, match="durable_id_not_empty"):
        WorkflowFactory.create(id="")
