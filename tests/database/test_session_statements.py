"""A change to the session is recognized wherever it is in a statement."""

import pytest

from django_durable.database.sessions import changes_session


@pytest.mark.parametrize(
    ("statement", "is_change"),
    [
        ("\n  SET work_mem = '71MB'", True),
        ("SELECT 1; LISTEN orders", True),
        ("/* report */ RESET ROLE", True),
        ("-- report\nSET ROLE reader", True),
        ("SELECT 1 INTO TEMP totals", True),
        ("CREATE TABLE pg_temp.totals ()", True),
        ("SELECT SET_CONFIG('app.tenant', 'acme', false)", True),
        ("SELECT pg_try_advisory_lock(7)", True),
        ("SET LOCAL work_mem = '71MB'", False),
        ('UPDATE "orders" SET "total" = 1', False),
        ('UPDATE "orders" SET "attempts" = 1', False),
    ],
)
def test_sql_statements_that_change_session_state_are_detected(statement, is_change):
    assert changes_session(statement) is is_change
