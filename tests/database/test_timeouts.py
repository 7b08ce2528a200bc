"""The timeouts of a role or server apply to users' queries. The package sets its own."""

import pytest
from django.db import OperationalError, connection, transaction

from django_durable import Status, set_event, step, workflow
from django_durable.database import statements
from django_durable.database.retry import bounded_transaction
from tests.support.faults import fault
from tests.support.mutants import in_sql
from tests.testapp.workflows import echo

pytestmark = pytest.mark.slow


@pytest.fixture(params=["lock_timeout", "statement_timeout"])
def limit(request):
    return request.param


@pytest.fixture
def own(limit, monkeypatch):
    """What the limit is while a statement of the package runs."""
    in_sql("select_time", "clock_timestamp()", f"current_setting('{limit}')")(monkeypatch)
    return lambda: statements.fetch("select_time", {}, "default")[0][0]


@pytest.fixture
def of_users(limit, transactional_db):
    """Read the limit that a user's statement has now, or set it first."""

    def of_users(value: str | None = None) -> str:
        with connection.cursor() as cursor:
            if value is not None:
                cursor.execute(f"SET {limit} = '{value}'")
            return cursor.execute(f"SHOW {limit}").fetchone()[0]

    yield of_users
    connection.close()


def test_a_short_statement_timeout_is_increased_only_for_the_packages_own_statements(own, of_users):
    of_users("5200ms")
    for _ in range(3):  # sent whole, then by a plan
        assert own() in ("10s", "1min")
        assert of_users() == "5200ms"


def test_the_users_timeout_is_restored_after_a_package_statement_in_a_transaction(own, of_users):
    with transaction.atomic():
        of_users("5200ms")
        assert own() in ("10s", "1min")
        assert of_users() == "5200ms"


@pytest.mark.parametrize("value", ["0", "5min"])
def test_a_disabled_or_long_timeout_is_not_changed(own, of_users, value):
    of_users(value)
    assert own() == value


def test_jit_is_off_for_package_statements_including_the_first(transactional_db, monkeypatch):
    in_sql("select_time", "clock_timestamp()", "current_setting('jit')")(monkeypatch)
    connection.close()
    assert [statements.fetch("select_time", {}, "default") for _ in range(3)] == [[("off",)]] * 3


def test_maintenance_uses_its_own_statement_timeout(db, monkeypatch):
    in_sql("select_time", "clock_timestamp()", "current_setting('statement_timeout')")(monkeypatch)
    with bounded_transaction("default"):
        assert statements.fetch("select_time", {}, "default") == [("30s",)]


@pytest.mark.parametrize("code", ["55P03", "57014"])
def test_a_statement_of_the_package_that_took_too_long_is_retried(drain, caplog, code):
    @workflow
    def publishes():
        set_event("stage", 1)
        return "done"

    run = publishes.enqueue()
    with fault(code, times=40, verb="INSERT", table="durable_event"):
        drain()
    assert run.result() == "done"
    assert "timed out" in caplog.text


def test_a_lock_timeout_in_a_users_step_fails_the_step_without_another_try(drain):
    tries = []

    @step(atomic=True)
    def waits_for_a_lock():
        tries.append(1)
        with connection.cursor() as cursor:
            cursor.execute("DO $$ BEGIN RAISE EXCEPTION 'locked' USING ERRCODE = '55P03'; END $$")

    @workflow
    def body():
        waits_for_a_lock()

    run = body.enqueue()
    drain()
    assert (run.status, len(tries)) == (Status.ERROR, 1)


def test_cancel_raises_a_lock_timeout_to_its_caller(transactional_db):
    run = echo.enqueue()
    with fault("55P03", times=1), pytest.raises(OperationalError, match="a fault"):
        run.cancel()
