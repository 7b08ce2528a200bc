"""Reading a primary key sends no query, but the row is loaded before a write that might change it."""

from contextlib import suppress

import pytest
from asgiref.sync import async_to_sync
from django.db import DatabaseError, connection, models, transaction
from django.db.models import F, Model
from django.test import override_settings

from django_durable import step, workflow
from django_durable.exceptions import ReferenceLost
from django_durable.tasks import task
from django_durable.testing import drain
from tests.testapp.models import Account, Owner
from tests.workflows.instances.steps import (
    change,
    count_queries,
    evaluate,
    perform,
    start,
    strict_only,
)

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}


def use_key(account, same):
    """Return how many queries it takes to use the key in every way."""

    def use():
        assert account.pk == account.id == same.pk
        assert account
        assert isinstance(account, Account)
        assert account == same == Account(pk=account.pk) == account
        assert account != Owner(pk=account.pk)
        assert hash(account) == hash(account.pk)
        assert account in {same}

    return count_queries(use)


def add_fee(account):
    Account.objects.filter(pk=account.pk).update(balance=F("balance") + 5)
    account.balance += 5
    account.save()


with override_settings(TASKS=TASKS):

    @task
    def call_in_a_task(name, *accounts):
        return globals()[name](*accounts)


def in_a_task(function, *accounts):
    with override_settings(TASKS=TASKS):
        result = call_in_a_task.enqueue(function.__name__, *accounts)
        drain()
        result.refresh()
    return result.return_value


def in_a_step(function, *accounts):
    return start(lambda *rows: step(function)(*rows), *accounts).result()


def in_an_atomic_step(function, *accounts):
    return start(lambda *rows: step(atomic=True)(function)(*rows), *accounts).result()


def in_a_function(function, *accounts):
    return start(function, *accounts).result()


def in_a_lenient_function(function, *accounts):
    return start(function, *accounts, is_lenient=True).result()


def in_a_view(function, *accounts):
    return function(*start(lambda *rows: rows, *accounts).result())


@pytest.mark.parametrize("call", [in_a_task, in_a_step, in_a_function, in_a_lenient_function, in_a_view])
def test_using_the_key_sends_no_query(account, call):
    assert call(use_key, account, account) == 0


@pytest.mark.parametrize("call", [in_a_task, in_a_step, in_an_atomic_step, in_a_lenient_function, in_a_view])
def test_an_update_by_key_that_is_repeated_on_the_instance_counts_once(account, call):
    call(add_fee, account)
    assert Account.objects.get().balance == 5


def test_a_write_by_a_part_of_a_composite_key_loads_the_row(create_model):
    numbers = {name: models.IntegerField(default=1) for name in ["shop", "number", "total"]}
    model = create_model(pk=models.CompositePrimaryKey("shop", "number"), **numbers)

    @step
    def add_fee(order):
        model.objects.filter(shop=order.shop).update(total=F("total") + 5)
        return order.total

    assert start(lambda order: (add_fee(order), add_fee(order)), model.objects.create()).result() == (1, 6)


@pytest.mark.parametrize("is_closure", [False, True])
def test_a_row_that_was_deleted_by_its_key_is_not_saved_again(account, is_closure):
    def body(account):
        perform(account, "Account.objects.filter(pk=account.pk).delete()")
        if is_closure:
            step(name="save")(lambda: account.save())()
        else:
            perform(account, "account.name = 'sent'; account.save()")

    with pytest.raises(ReferenceLost):
        start(body, account).result()
    assert not Account.objects.exists()


def on_a_loop(account):
    async def read():
        return account.pk

    return async_to_sync(read)()


def after_a_deletion(account):
    Account.objects.all().delete()
    return account.pk


def before_a_rollback(account):
    with transaction.atomic():
        transaction.set_rollback(True)
        return account.pk


def after_failed_sql(account):
    with transaction.atomic():
        with suppress(DatabaseError):
            connection.cursor().execute("SELECT 1 / 0")
        key = account.pk
        transaction.set_rollback(True)
    return key


def during_a_copy(account):
    with connection.cursor().copy("COPY testapp_place FROM STDIN"):
        return account.pk


def during_executemany(account):
    with connection.cursor() as cursor:
        cursor.executemany("DELETE FROM testapp_place WHERE id = %s", ([each.pk] for each in [account]))
    return account.pk


@pytest.mark.parametrize(
    "read",
    [on_a_loop, after_a_deletion, before_a_rollback, after_failed_sql, during_a_copy, during_executemany],
)
def test_the_key_is_readable_where_the_row_is_not(execute, account, read):
    assert execute(lambda row: step(atomic=True)(read)(row)) == account.pk


@strict_only
def test_with_tenants_the_key_is_readable_without_its_table(execute, account, monkeypatch):
    @step(atomic=True)
    def read(account):
        connection.cursor().execute("SET search_path TO nowhere")
        with monkeypatch.context() as patch:
            patch.setattr(connection, "set_tenant", None, raising=False)
            key = account.pk
        connection.cursor().execute("RESET search_path")
        return key

    assert execute(read) == account.pk


def test_an_execute_wrapper_can_read_the_key(execute):
    @step(atomic=True)
    def count(account):
        def tag(execute, sql, *args):
            return execute(f"{sql} /* {account.pk} */", *args)

        with connection.execute_wrapper(tag):
            return Owner.objects.count()

    assert execute(count) == 1


@strict_only
def test_a_foreign_key_does_not_load_what_an_earlier_step_has_cached(execute):
    @step
    def visit(account):
        Owner.objects.filter(pk=account.owner_id).update(visits=5)
        return account.owner.visits

    assert execute(lambda row: evaluate(row, "account.owner.name") and visit(row)) == 5


@strict_only
def test_code_that_loads_a_row_can_read_the_key_of_that_instance(execute, account, monkeypatch):
    @step
    def read(current):
        def initialize(self, *args):
            Model.__init__(self, *args)
            self.loaded_for = current.pk

        monkeypatch.setattr(Account, "__init__", initialize)
        return current.pk, current.balance

    assert execute(lambda row: change(balance=1) or read(row)) == (account.pk, 1)


@strict_only
@pytest.mark.parametrize("is_loaded", [False, True])
def test_passing_an_instance_on_loads_nothing(execute, is_loaded):
    child = workflow(name="keys.child")(lambda accounts: None)

    @step(atomic=True)
    def pass_on(account):
        child.enqueue([account])
        return [account]

    def body(account):
        if is_loaded:
            evaluate(account, "account.name")
        return count_queries(lambda: [child.enqueue(account), pass_on(account)])

    assert execute(body) == 0
