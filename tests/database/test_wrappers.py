"""The package works under execute wrappers and cursors that change its queries."""

from contextlib import nullcontext

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.db import connection, transaction
from django.db.backends.utils import CursorWrapper

from django_durable import Status, control, recv, send, step, workflow
from django_durable.testing import drain
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db(transaction=True)]

TEXT = "100% 'sure' %s %(a)s"
FIRST = "SELECT set_config('shop.label', 'ada', true); {}"
LAST = "{}; SELECT 'on'"
BOTH = FIRST.format(LAST)
ALL = 100
# With any other number of skipped results, the ORM itself would read the wrong one.
SAFE_FOR_THE_ORM = [(FIRST, ALL), (FIRST, 1), (LAST, 0), (BOTH, 1)]


def adding(template, skipped):
    """Return a wrapper that puts each query into `template`, and then skips this many results."""

    def wrapper(execute, sql, params, many, context):
        if ";" not in sql and (template, skipped) not in SAFE_FOR_THE_ORM:
            return execute(sql, params, many, context)
        result = execute(template.format(sql), params, many, context)
        for _ in range(skipped):
            context["cursor"].nextset()
        return result

    return wrapper


def add_parameter(execute, sql, params, many, context):
    return execute(f"{sql} /* %s */", (params or ()) + (7,), many, context)


WRAPPERS = {
    "a statement first, on the last result": adding(FIRST, ALL),
    "a statement first, on the next result": adding(FIRST, 1),
    "a statement first, on its result": adding(FIRST, 0),
    "a statement last, on the first result": adding(LAST, 0),
    "a statement last, on its result": adding(LAST, ALL),
    "a statement at each end, on the second result": adding(BOTH, 1),
    "a statement at each end, on the last result": adding(BOTH, ALL),
    "a parameter": add_parameter,
}


@workflow
def listen():
    return recv()


@step(atomic=True)
def tell(listener):
    send(listener, echo.enqueue(TEXT).id)


@workflow
def relay(listener):
    tell(listener)


def use_main_api(block):
    listener, unwanted = listen.enqueue(), listen.enqueue()
    with block():
        echoes = [echo.enqueue(TEXT), *echo.enqueue_many([((TEXT,), {})] * 2)]
        relay.enqueue(listener.id)
        assert control.cancel(unwanted) == [unwanted.id]
    drain()
    with block():
        assert [run.result() for run in echoes] == [TEXT] * 3
        assert echo.using(id=listener.result()).enqueue(TEXT).result() == TEXT
        assert unwanted.status == Status.CANCELLED


@pytest.mark.parametrize("block", [nullcontext, transaction.atomic])
@pytest.mark.parametrize("adds", WRAPPERS)
def test_each_statement_gets_its_own_result_whatever_a_wrapper_adds(adds, block, caplog):
    with connection.execute_wrapper(WRAPPERS[adds]):
        use_main_api(block)
    assert [record.message for record in caplog.records if record.levelname != "INFO"] == []


@pytest.mark.parametrize(("template", "skipped"), SAFE_FOR_THE_ORM)
def test_a_custom_backends_cursor_may_add_statements_too(monkeypatch, template, skipped):
    class Cursor(CursorWrapper):
        def execute(self, sql, params=None):
            super().execute(template.format(sql), params)
            for _ in range(skipped):
                self.nextset()

    with monkeypatch.context() as patch:
        patch.setattr(connection, "make_cursor", lambda cursor: Cursor(cursor, connection))
        use_main_api(transaction.atomic)


def test_a_wrapper_gets_a_sequence_of_parameters_with_server_side_binding_too(monkeypatch):
    def copy_parameters(execute, sql, params, many, context):
        return execute(sql, params and list(params), many, context)

    monkeypatch.setitem(connection.settings_dict["OPTIONS"], "server_side_binding", True)
    connection.close()
    try:
        with connection.execute_wrapper(copy_parameters):
            use_main_api(nullcontext)
    finally:
        connection.close()


def query_afterwards(execute, sql, params, many, context):
    execute(sql, params, many, context)
    return execute("SELECT 'on'; " * 9, None, many, context)


def send_last_statement_alone(execute, sql, params, many, context):
    first, _, last = sql.rpartition(";")
    execute(first, params, many, context)
    return execute(last, None, many, context)


@pytest.mark.parametrize("wrapper", [query_afterwards, send_last_statement_alone, lambda *_: None])
def test_results_that_a_wrapper_has_discarded_are_reported_instead_of_being_guessed(wrapper):
    with connection.execute_wrapper(wrapper), pytest.raises(ImproperlyConfigured, match="execute wrapper"):
        echo.enqueue(1)


def test_a_wrapper_sees_the_packages_queries_without_their_values_and_can_refuse_them():
    seen = []

    def refuse(execute, sql, *_):
        seen.append(sql)
        raise PermissionError

    with connection.execute_wrapper(refuse), pytest.raises(PermissionError):
        echo.enqueue("a secret")
    [query] = seen
    assert "a secret" not in query
    assert drain() == 0
