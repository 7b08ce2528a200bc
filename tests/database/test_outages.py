"""Only an unavailable database counts as an outage. Similar errors from user code are failures."""

import select
import socket
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import psycopg
import pytest
from django.db import DatabaseError, InterfaceError, OperationalError, connection, connections, transaction
from django.db.backends.signals import connection_created

from django_durable.core.retry import Backoff
from django_durable.database import retry
from django_durable.database.losses import forget_losses
from django_durable.database.retry import is_conflict, is_outage, retry_on_outage
from django_durable.models import Queue
from tests.support.faults import fault


def caused_by_the_driver(kind, cause):
    error = kind("as the driver said")
    error.__cause__ = cause
    return error


AWAY = caused_by_the_driver(OperationalError, psycopg.OperationalError("server closed the connection"))


def judged_by_a_thread_without_a_connection(error):
    with ThreadPoolExecutor(1) as thread:
        return thread.submit(is_outage, error, "default").result()


@pytest.mark.parametrize("kind", [OperationalError, InterfaceError])
def test_an_error_of_user_code_is_not_an_outage_even_before_the_thread_has_connected(kind):
    assert not judged_by_a_thread_without_a_connection(kind("the payment service is away"))


@pytest.mark.parametrize(
    "error", [ValueError(), DatabaseError(), psycopg.OperationalError(), KeyboardInterrupt()]
)
def test_generic_exceptions_are_not_outages_even_on_a_thread_without_a_connection(error):
    assert not judged_by_a_thread_without_a_connection(error)


def test_a_driver_error_is_an_outage_if_no_connection_can_be_opened():
    assert judged_by_a_thread_without_a_connection(AWAY)


def test_a_driver_error_is_not_an_outage_if_the_connection_still_answers(db):
    assert not is_outage(AWAY, "default")


def test_a_failed_transaction_is_not_an_outage(db):
    @transaction.atomic
    def break_the_transaction():
        try:
            with connection.cursor() as cursor:
                cursor.execute("SELECT 1 / 0")
        finally:
            judged.append(is_outage(AWAY, "default"))

    judged: list[bool] = []
    with pytest.raises(DatabaseError):
        break_the_transaction()
    assert judged == [False]


@pytest.mark.django_db(transaction=True)
def test_a_connection_that_the_server_ended_is_an_outage():
    def lose_the_connection():
        try:
            with connections["default"].cursor() as cursor:
                cursor.execute("SELECT pg_terminate_backend(pg_backend_pid())")
        except OperationalError as error:
            return is_outage(error, "default")
        finally:
            connections["default"].close()

    with ThreadPoolExecutor(1) as thread:
        assert thread.submit(lose_the_connection).result()


def in_a_thread_of_its_own(judge):
    def judged():
        forget_losses("default")
        try:
            return judge()
        finally:
            connections["default"].close()

    with ThreadPoolExecutor(1) as thread:
        return thread.submit(judged).result()


@pytest.mark.django_db(transaction=True)
def test_an_error_of_another_database_is_not_an_outage_on_a_threads_first_connection():
    def judge():
        connections["default"].ensure_connection()
        return is_outage(AWAY, "default")

    assert not in_a_thread_of_its_own(judge)


@pytest.mark.django_db(transaction=True)
def test_driver_errors_count_as_an_outage_until_the_record_of_lost_connections_is_cleared():
    def judge():
        for _ in range(2):
            connections["default"].close()
            connections["default"].ensure_connection()
        before = [is_outage(AWAY, "default"), is_outage(AWAY, "default")]
        forget_losses("default")
        return [*before, is_outage(AWAY, "default")]

    assert in_a_thread_of_its_own(judge) == [True, True, False]


@pytest.mark.django_db(transaction=True)
def test_retry_on_outage_reconnects_until_a_connection_stays_open():
    """The server ends the thread's connection, and the next two right after they open."""
    opened = []

    def end_the_next_two(connection, **_):
        opened.append(connection.connection.info.backend_pid)
        if len(opened) <= 2:
            end_backend(opened[-1])

    def select_one():
        with connections["default"].cursor() as cursor:
            return cursor.execute("SELECT 1").fetchone()[0]

    def judge():
        end_backend(connections["default"].connection.info.backend_pid)
        connection_created.connect(end_the_next_two)
        try:
            return retry_on_outage(select_one, "default")
        finally:
            connection_created.disconnect(end_the_next_two)

    def connected_judge():
        connections["default"].ensure_connection()
        return judge()

    assert in_a_thread_of_its_own(connected_judge) == 1
    assert len(opened) == 3


def end_backend(pid):
    own = connections["default"].get_connection_params()
    where = {name: own[name] for name in ("host", "port", "dbname", "user", "password") if name in own}
    with psycopg.connect(**where, autocommit=True) as other:
        other.execute("SELECT pg_terminate_backend(%s, 5000)", [pid])


@pytest.mark.django_db(transaction=True)
def test_a_write_that_a_full_disk_refused_is_tried_until_it_succeeds(monkeypatch):
    Queue.objects.create(name="mail")
    monkeypatch.setattr(retry, "OUTAGE_BACKOFF", Backoff(0, 0))
    with fault("53100", times=2, table="durable_queue"):
        assert retry_on_outage(lambda: Queue.objects.update(concurrency=1), "default")


@pytest.mark.django_db(transaction=True)
@pytest.mark.parametrize("limit", ["idle_in_transaction_session_timeout", "transaction_timeout"])
def test_a_transaction_ended_by_a_server_timeout_is_retried(limit):
    connection.ensure_connection()
    if limit == "transaction_timeout" and connection.connection.info.server_version < 17_00_00:
        pytest.skip("transaction_timeout needs PostgreSQL 17")
    tries = []

    @transaction.atomic
    def rest():
        ours = connections["default"]
        with ours.cursor() as cursor:
            tries.append(limit)
            if len(tries) == 1:
                cursor.execute(f"SET LOCAL {limit} = '20ms'")
                select.select([ours.connection], [], [], 10)  # until the server says goodbye
            return cursor.execute("SELECT 1").fetchone()[0]

    assert in_a_thread_of_its_own(lambda: retry_on_outage(rest, "default")) == 1
    assert len(tries) == 2


def fail_on_another_alias(statement="SELECT 1", **settings):
    other = connection.copy("other")
    other.settings_dict.update(settings)
    with pytest.raises(OperationalError) as caught, closing(other):
        other.cursor().execute(statement)
    return caught.value


def test_failing_to_connect_to_another_database_is_not_an_outage_of_the_queue_database(db):
    assert not judged_by_a_thread_without_a_connection(fail_on_another_alias(NAME="no_such_database"))


@pytest.mark.parametrize(
    "statement", ["SELECT pg_terminate_backend(pg_backend_pid())", "DO $$ BEGIN RAISE disk_full; END $$"]
)
def test_an_error_on_another_alias_is_an_outage_only_if_the_alias_points_to_the_queue_database(db, statement):
    assert not judged_by_a_thread_without_a_connection(fail_on_another_alias(statement, NAME="postgres"))
    assert judged_by_a_thread_without_a_connection(fail_on_another_alias(statement))


def test_an_error_from_another_server_is_an_outage_only_if_the_queue_database_is_down_too(db, monkeypatch):
    with socket.socket() as closed, monkeypatch.context() as patch:
        closed.bind(("127.0.0.1", 0))
        host, port = closed.getsockname()
        error = fail_on_another_alias(HOST=host, PORT=port, NAME="other")
        assert not judged_by_a_thread_without_a_connection(error)

        patch.setitem(connection.settings_dict, "HOST", host)
        patch.setitem(connection.settings_dict, "PORT", port)
        assert judged_by_a_thread_without_a_connection(error)


@pytest.mark.parametrize(
    ("cause", "is_one"),
    [
        (psycopg.errors.SerializationFailure(), True),
        (psycopg.errors.DeadlockDetected(), True),
        (psycopg.errors.LockNotAvailable(), False),
        (None, False),
    ],
)
def test_only_serialization_failures_and_deadlocks_are_conflicts(cause, is_one):
    assert is_conflict(caused_by_the_driver(OperationalError, cause)) is is_one


class Deadlocked:
    """A transaction that PostgreSQL wants tried again so many times."""

    def __init__(self, times: float) -> None:
        self.times = times
        self.tries = 0

    def __call__(self) -> str:
        self.tries += 1
        if self.tries <= self.times:
            raise caused_by_the_driver(OperationalError, psycopg.errors.DeadlockDetected())
        return "done"


@pytest.fixture
def _without_pauses(monkeypatch):
    monkeypatch.setattr(retry, "CONFLICT_BACKOFF", Backoff(0, 0))


@pytest.mark.usefixtures("_without_pauses")
def test_a_conflicting_transaction_is_retried_until_it_succeeds(db, caplog):
    assert retry_on_outage(Deadlocked(3), "default") == "done"
    assert caplog.text == ""


@pytest.mark.usefixtures("_without_pauses")
def test_a_persistent_deadlock_is_logged_and_raised_after_the_last_retry(db, caplog):
    endless = Deadlocked(float("inf"))
    with pytest.raises(OperationalError):
        retry_on_outage(endless, "default")
    assert endless.tries == retry.MAX_CONFLICTS + 1
    assert [record.levelname for record in caplog.records] == ["WARNING", "ERROR"]
    assert "as the driver said" in caplog.text
