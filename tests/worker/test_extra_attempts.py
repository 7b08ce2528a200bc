"""A table that doesn't match its model, or a full disk, starts no undos if the step is safe to repeat."""

import asyncio
from contextlib import contextmanager, nullcontext, suppress
from unittest.mock import patch
from uuid import uuid4

import pytest
from asgiref.sync import async_to_sync
from django.contrib.auth.models import Group, Permission
from django.db import IntegrityError, connection, transaction
from django.test import override_settings
from django.urls import reverse

from django_durable import Status, control, health, in_batches, retrieve, step, workflow
from django_durable.exceptions import TooManyBranches
from django_durable.models import Queue, WorkflowStatus
from django_durable.tasks import task
from django_durable.testing import drain, shift
from django_durable.worker.in_web_server import BackgroundWorker
from tests.support.run_page import page
from tests.support.waiting import until
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow, pytest.mark.rotating]
effects = []
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

ADDED_COLUMN = ("ALTER TABLE auth_group ADD is_new bool NOT NULL", "ALTER TABLE auth_group DROP is_new")
RENAMED_COLUMN = (
    "ALTER TABLE auth_group RENAME name TO title",
    "ALTER TABLE auth_group RENAME title TO name",
)
FULL_DISK = (
    "CREATE FUNCTION full_disk() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';"
    "CREATE TRIGGER full_disk BEFORE INSERT ON auth_group EXECUTE FUNCTION full_disk()",
    "DROP FUNCTION full_disk CASCADE",
)


def execute(sql):
    with connection.cursor() as cursor:
        cursor.execute(sql)


class Database:
    def __init__(self):
        self.repairs = []

    def change(self, change):
        execute(change[0])
        self.repairs.append(change[1])

    def repair(self):
        while self.repairs:
            execute(self.repairs.pop())


@pytest.fixture(autouse=True)
def database(transactional_db):
    effects.clear()
    Queue.objects.get_or_create(name="default")
    database = Database()
    yield database
    database.repair()


@pytest.fixture
def worker(database):
    worker = BackgroundWorker(slots=2, poll_interval=0.05)
    worker.start()
    yield worker
    worker.stop()


@step
def refund():
    effects.append("refund")


@step(undo=refund)
def charge():
    effects.append("charge")


def insert():
    effects.append("attempt")
    Group.objects.create(name="parcel")


@step(atomic=True)
def ship():
    insert()


@step
def ship_with_key(idempotency_key):
    insert()


@step(max_attempts=2, interval=0.01)
def ship_with_retries():
    insert()


@step
async def ship_async(idempotency_key):
    await Group.objects.acreate(name="parcel")


@step(atomic=True)
def ship_batch(rows):
    insert()


@step(atomic=True)
def ship_with_own_error():
    try:
        insert()
    except IntegrityError as error:
        raise ValueError("no parcel") from error


@workflow
def ship_in_child():
    ship()


@workflow
async def ship_in_tasks():
    await asyncio.gather(ship_async(), asyncio.sleep(0))


with override_settings(TASKS=TASKS):

    @task
    def notify():
        effects.append("email")
        ship.call()


def order(action):
    @workflow(name="shop.order")
    def fulfil():
        charge()
        action()

    return fulfil.enqueue()


@contextmanager
def begun_by_earlier_release():
    """Make the runs that the block enqueues lenient, so that their functions may query."""
    with transaction.atomic():
        yield
        WorkflowStatus.objects.update(last_executor=uuid4())


def as_step(function, **options):
    return step(name="shop.step", **options)(function)


def wait_for_extra_attempt(attempts=None):
    """Return the id of the run that has been suspended until its extra attempt."""

    def find():
        if attempts is not None and effects.count("attempt") < attempts:
            return None
        runs = control.list_workflows(status="extra-attempt")
        return next((run.id for run in runs if run.status == Status.WAITING), None)

    return until(find)


SAFE = {
    "atomic": ship,
    "key": ship_with_key,
    "policy": ship_with_retries,
    "wrapped": ship_with_own_error,
    "child": ship_in_child,
    "async": lambda: ship_in_tasks.enqueue().result(),
    "batches": lambda: in_batches(Queue.objects.filter(name="default"), ship_batch),
}


@pytest.mark.parametrize("kind", SAFE)
def test_a_step_that_is_safe_to_repeat_outlasts_a_migration(worker, database, kind):
    database.change(ADDED_COLUMN)
    run = order(SAFE[kind])
    waiting = wait_for_extra_attempt()
    database.repair()
    control.set_delay(waiting, delay=0)
    run.result(timeout=30)
    assert (effects.count("charge"), effects.count("refund"), Group.objects.count()) == (1, 0, 1)
    assert health.problems(deep=True) == []


def test_a_missing_column_is_recognized_in_a_subquery(worker, database):
    database.change(RENAMED_COLUMN)
    rows = Permission.objects.filter(codename__in=Group.objects.values("name"))
    run = order(as_step(lambda: rows.count(), atomic=True))
    assert wait_for_extra_attempt() == run.id


def test_a_step_outlasts_a_full_disk(worker, database):
    database.change(FULL_DISK)
    run = order(ship)
    wait_for_extra_attempt()
    assert "disk" in str(control.why_waiting(run)[0])
    database.repair()
    control.set_delay(run, delay=0)
    run.result(timeout=30)
    assert "refund" not in effects


def test_the_run_is_undone_after_three_extra_attempts(worker, database):
    database.change(ADDED_COLUMN)
    run = order(ship)
    for attempts, minutes in enumerate([1, 10, 100], start=1):
        wait_for_extra_attempt(attempts)
        (row,) = control.list_workflows(status="extra-attempt")
        assert f"{attempts} of 3" in str(control.why_waiting(run)[0])
        assert (row.wake_at - row.updated_at).total_seconds() == pytest.approx(60 * minutes, abs=20)
        control.set_delay(run, delay=0)
    until(lambda: "refund" in effects)
    assert effects == ["charge", *["attempt"] * 4, "refund"]


def test_an_extra_attempt_uses_none_of_the_policys(worker, database):
    def flaky():
        insert()
        if effects.count("attempt") == 2:
            raise ConnectionError

    database.change(ADDED_COLUMN)
    run = order(as_step(flaky, atomic=True, max_attempts=2, interval=0.01, retry_on=ConnectionError))
    wait_for_extra_attempt()
    database.repair()
    control.set_delay(run, delay=0)
    run.result(timeout=30)
    assert effects == ["charge", *["attempt"] * 3]


@pytest.mark.parametrize("options", [{}, {"max_attempts": 3, "retry_on": ConnectionError}])
def test_any_other_step_is_not_repeated(worker, database, options):
    database.change(ADDED_COLUMN)
    order(as_step(insert, **options))
    until(lambda: "refund" in effects)
    assert effects == ["charge", "attempt", "refund"]


@pytest.mark.parametrize(
    "sql",
    [
        "INSERT INTO auth_group (name) VALUES (NULL)",
        "SELECT auth_group.typo FROM auth_group",
        "SELECT auth_group.name FROM auth_user",
        "SELECT name FROM auth_user",
        "SELECT FROM typo",
    ],
)
def test_an_ordinary_bug_gets_no_extra_attempt(worker, sql):
    run = order(as_step(lambda: execute(sql), atomic=True))
    until(lambda: "refund" in effects)
    assert run.status == Status.ERROR


def test_a_missing_value_is_an_ordinary_bug_even_if_a_table_has_its_columns_name(worker):
    with patch.object(Ledger._meta, "db_table", "name"):
        run = order(as_step(lambda: Group.objects.create(name=None), atomic=True))
        until(lambda: run.status in (Status.ERROR, Status.WAITING))
    assert run.status == Status.ERROR


def test_a_new_required_column_is_recognized_even_if_a_table_has_its_name(worker, database):
    database.change(ADDED_COLUMN)
    with patch.object(Ledger._meta, "db_table", "is_new"):
        run = order(ship)
        assert wait_for_extra_attempt() == run.id


@pytest.mark.parametrize(
    ("message", "status"),
    [
        ("列auth_group.nameは存在しません", Status.WAITING),
        ("列u0.nameは存在しません", Status.WAITING),
        ("列auth_group.typoは存在しません", Status.ERROR),
    ],
)
def test_a_missing_column_is_recognized_in_a_language_without_spaces(worker, message, status):
    sql = f"DO $$ BEGIN RAISE undefined_column USING MESSAGE = '{message}'; END $$"
    run = order(as_step(lambda: execute(sql), atomic=True))
    until(lambda: run.status in (Status.ERROR, Status.WAITING))
    assert run.status == status


def test_a_cleanup_gets_no_extra_attempt_for_the_error_that_it_handles(worker, database):
    plain = as_step(insert)
    clean_up = step(name="shop.clean_up", atomic=True)(lambda: 1 / 0)

    def ship_or_clean_up():
        try:
            plain()
        except IntegrityError:
            with suppress(ZeroDivisionError):
                clean_up()

    database.change(ADDED_COLUMN)
    assert order(ship_or_clean_up).result(timeout=30) is None


@pytest.mark.parametrize(("args", "kwargs"), [([None], {}), ([""], {}), ([], {"idempotency_key": None})])
def test_a_step_whose_key_is_empty_is_not_repeated(worker, database, args, kwargs):
    database.change(ADDED_COLUMN)
    order(lambda: ship_with_key(*args, **kwargs))
    until(lambda: "refund" in effects)
    assert effects == ["charge", "attempt", "refund"]


def test_a_task_is_not_repeated_for_the_undos_of_its_parent(settings, worker, database):
    settings.TASKS = TASKS
    database.change(ADDED_COLUMN)
    order(lambda: retrieve(notify.enqueue().id).result())
    until(lambda: "refund" in effects)
    assert effects == ["charge", "email", "attempt", "refund"]


def test_a_run_without_undos_fails_at_once(worker, database):
    database.change(ADDED_COLUMN)
    with pytest.raises(IntegrityError):
        ship_in_child.enqueue().result(timeout=30)


def test_a_step_that_cannot_suspend_its_run_keeps_its_own_error(worker, database):
    async def await_step():
        await ship_async()

    database.change(ADDED_COLUMN)
    with pytest.raises(IntegrityError):
        order(lambda: async_to_sync(await_step)()).result(timeout=30)


def test_drain_grants_no_extra_attempt(database):
    database.change(ADDED_COLUMN)
    order(ship)
    drain()
    assert effects == ["charge", "attempt", "refund"]


def test_the_wait_needs_attention(worker, database, admin_client):
    database.change(ADDED_COLUMN)
    run = order(ship)
    wait_for_extra_attempt()
    shift(1)  # This rewrites the record.
    (reason,) = control.why_waiting(run)
    assert reason.needs_you
    assert reason.todo in admin_client.get(page(run)).text
    assert "status=extra_attempt" in admin_client.get(reverse("admin:app_list", args=["durable"])).text
    listed = admin_client.get(reverse("admin:durable_workflowstatus_changelist"), {"status": "extra_attempt"})
    assert run.id in listed.text
    assert "Retry now" in dict(listed.context["durable_commands"])
    (problem,) = health.problems(deep=True)
    assert "table" in problem


def test_a_waiting_run_can_be_cancelled(worker, database):
    database.change(ADDED_COLUMN)
    run = order(ship)
    wait_for_extra_attempt()
    run.cancel()
    until(lambda: "refund" in effects)
    assert health.problems(deep=True) == []


def test_a_pause_holds_the_extra_attempt(worker, database):
    database.change(ADDED_COLUMN)
    run = order(ship)
    wait_for_extra_attempt()
    worker.stop()
    control.pause_workflows("shop.order")
    database.repair()
    control.set_delay(run, delay=0)
    worker.start()
    workflow(name="shop.other")(lambda: None).enqueue().result(timeout=30)
    assert effects == ["charge", "attempt"]
    control.unpause_workflows("shop.order")
    run.result(timeout=30)


def test_a_lenient_run_that_has_reacted_to_its_failed_query_is_not_delayed(worker, database):
    mark = as_step(lambda state: effects.append(state))

    def ship_or_mark_failed():
        try:
            Group.objects.first()
        except Exception:
            mark("failed")
            raise
        mark("shipped")

    database.change(RENAMED_COLUMN)
    with begun_by_earlier_release():
        order(ship_or_mark_failed)
    until(lambda: "refund" in effects)
    assert effects == ["charge", "failed", "refund"]


def test_an_async_functions_own_query_delays_a_lenient_run(worker, database):
    @workflow(name="shop.order")
    async def fulfil():
        await charge.acall()
        await Group.objects.afirst()

    database.change(RENAMED_COLUMN)
    with begun_by_earlier_release():
        run = fulfil.enqueue()
    until(lambda: any(reason.error == "TableMismatch" for reason in control.why_waiting(run)))


def query_as_fallback():
    try:
        Permission.objects.get(pk=0)
    except Permission.DoesNotExist:
        Group.objects.first()


@step(atomic=True)
def count_groups(groups):
    groups.count()


def select_batches():
    in_batches(Group.objects.filter(name="none"), count_groups)


def confuse_the_engine():
    if "fixed" not in effects:
        raise TooManyBranches("order", 2)


@pytest.mark.parametrize(
    ("action", "error", "is_lenient"),
    [
        (Group.objects.first, "TableMismatch", True),
        (query_as_fallback, "TableMismatch", True),
        (select_batches, "TableMismatch", False),
        (confuse_the_engine, "TooManyBranches", False),
    ],
)
def test_the_workflow_functions_own_error_delays_the_run(worker, database, action, error, is_lenient):
    database.change(RENAMED_COLUMN)
    with begun_by_earlier_release() if is_lenient else nullcontext():
        run = order(action)
    until(lambda: any(reason.error == error and reason.needs_you for reason in control.why_waiting(run)))
    database.repair()
    effects.append("fixed")
    control.set_delay(run, delay=0)
    run.result(timeout=30)
    assert effects == ["charge", "fixed"]
