"""Each PostgreSQL error code is classified as an outage, a conflict, a timeout or a user error."""

from unittest.mock import Mock

import psycopg.errors
import pytest
from django.db import DataError, InternalError, OperationalError, connection

from django_durable.database.errors import ErrorKind, classify_error, get_sqlstate, is_connection_shortage
from django_durable.payloads import serializer

CODES = sorted(
    code
    for kind in vars(psycopg.errors).values()
    if isinstance(kind, type) and isinstance(code := getattr(kind, "sqlstate", None), str)
)
CONNECTION_LOST = {
    *("08000", "08001", "08003", "08004", "08006", "08007", "08P01"),
    *("25P03", "25P04", "40003", "53300", "57000", "57P01", "57P02", "57P03", "57P04", "57P05"),
}
SERVER_FULL = {"53000", "53100", "53200", "58000", "58030"}
CONFLICT = {"40000", "40001", "40P01", "72000"}
TIME_LIMIT = {"55P03", "57014"}
CLASSES_OF_BAD_VALUES = (
    *(
        "09",
        "0A",
        "10",
        "20",
        "21",
        "22",
        "23",
        "27",
        "2F",
        "38",
        "39",
        "40002",
        "44",
        "54",
        "HV",
        "P0",
        "XX",
    ),
)


def expected(code: str) -> ErrorKind:
    named = {
        ErrorKind.CONNECTION_LOST: CONNECTION_LOST,
        ErrorKind.SERVER_FULL: SERVER_FULL,
        ErrorKind.CONFLICT: CONFLICT,
        ErrorKind.TIME_LIMIT: TIME_LIMIT,
        ErrorKind.READ_ONLY: {"25006"},
    }
    found = [meaning for meaning, codes in named.items() if code in codes]
    is_value = code.startswith(CLASSES_OF_BAD_VALUES)
    return (found or [ErrorKind.BAD_VALUE if is_value else ErrorKind.BAD_STATEMENT])[0]


def raised(code: str, kind: type[Exception] = OperationalError) -> Exception:
    """As Django raises what the driver reports."""
    error = kind("as the server said")
    error.__cause__ = psycopg.errors.lookup(code)()
    return error


def test_every_sqlstate_known_to_psycopg_is_classified_as_expected():
    assert len(CODES) > 200
    assert {code: classify_error(raised(code)) for code in CODES} == {code: expected(code) for code in CODES}


def test_errors_are_classified_by_sqlstate_rather_than_exception_class():
    assert classify_error(raised("25P03", InternalError)) is ErrorKind.CONNECTION_LOST


@pytest.mark.parametrize(
    ("code", "severity", "kind"),
    [
        ("XX000", b"FATAL", ErrorKind.CONNECTION_LOST),
        ("XX000", b"PANIC", ErrorKind.CONNECTION_LOST),
        ("26000", b"FATAL", ErrorKind.CONNECTION_LOST),
        ("XX000", b"ERROR", ErrorKind.BAD_VALUE),
        ("40001", b"FATAL", ErrorKind.CONFLICT),
    ],
)
def test_an_error_that_ends_the_session_is_not_blamed_on_the_statement(code, severity, kind):
    error = InternalError()
    error.__cause__ = psycopg.errors.lookup(code)(info={psycopg.pq.DiagnosticField.SEVERITY: severity})
    assert classify_error(error) is kind


@pytest.mark.django_db
def test_a_serialized_and_restored_database_error_is_still_classified_by_its_sqlstate():
    with pytest.raises(DataError) as caught, connection.cursor() as cursor:
        cursor.execute("SELECT 1 / 0")
    stored = serializer.decode_error(serializer.encode_error(caught.value), in_body=True)
    assert classify_error(stored) is ErrorKind.BAD_VALUE


def test_the_sqlstate_is_read_from_both_psycopg_and_django_errors():
    assert get_sqlstate(psycopg.errors.DiskFull()) == get_sqlstate(raised("53100")) == "53100"


def test_a_closed_connection_is_classified_as_lost_even_without_a_sqlstate():
    error = OperationalError("the connection is closed")
    error.__cause__ = psycopg.OperationalError("the connection is closed")
    assert classify_error(error) is ErrorKind.CONNECTION_LOST


@pytest.mark.parametrize("error", [OperationalError("no answer"), psycopg.OperationalError(), ValueError()])
def test_an_error_that_project_code_raised_is_not_classified(error):
    assert classify_error(error) is None


def test_a_project_error_chained_from_a_driver_error_is_not_a_database_error():
    error = ValueError("the order could not be stored")
    error.__cause__ = psycopg.errors.DeadlockDetected()
    assert classify_error(error) is None


@pytest.mark.parametrize(
    ("message", "is_shortage"),
    [
        ("sorry, too many clients already", True),
        ("zu viele Verbindungen von Rolle »shop«", True),
        ("désolé, trop de clients sont déjà connectés", True),
        ("現在クライアント数が多すぎます", True),
        ("Max client connections reached", True),
        ("(EMAXCONN) max client connections reached, limit: 200", True),
        ("MaxClientsInSessionMode: max clients reached", True),
        ("Max pools count reached", True),
        ("Tenant or user not found", False),
        ("the database system is starting up", False),
    ],
)
def test_a_shortage_of_connections_is_recognized_in_the_language_of_the_server(message, is_shortage):
    refusal = psycopg.OperationalError(
        f"connection failed: {message}", pgconn=psycopg.errors.FinishedPGconn()
    )
    assert is_connection_shortage(refusal) == is_shortage


@pytest.mark.parametrize(
    ("function", "kind"),
    [
        ("GetNewTransactionId", ErrorKind.SERVER_FULL),
        ("GetNewMultiXactId", ErrorKind.SERVER_FULL),
        ("index_form_tuple_context", ErrorKind.BAD_VALUE),
    ],
)
def test_an_exceeded_limit_is_an_outage_if_it_prevents_a_wraparound(monkeypatch, function, kind):
    monkeypatch.setattr(psycopg.errors.ProgramLimitExceeded, "diag", Mock(source_function=function))
    assert classify_error(raised("54000")) is kind
