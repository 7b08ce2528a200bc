"""Reading a primary key loads the row if that is possible, and works even if it isn't."""

from __future__ import annotations

import copy
from contextlib import suppress
from uuid import uuid4

import pytest
from asgiref.sync import async_to_sync
from django.db import DatabaseError, connection, models, transaction
from django.db.models import F, Model

from django_durable import step, workflow
from django_durable.testing import drain
from tests.testapp.models import Account, Owner
from tests.workflows.instances.steps import (
    change,
    count_queries,
    evaluate,
    perform,
)

pytestmark = pytest.mark.django_db


@pytest.mark.parametrize("is_loaded", [False, True])
@pytest.mark.parametrize(
    "decorate", [lambda function: function, step, step(atomic=True)], ids=["body", "step", "atomic"]
)
def test_an_update_by_key_that_is_repeated_on_the_instance_counts_once(execute, decorate, is_loaded):
    @decorate
    def add_fee(account):
        Account.objects.filter(pk=account.pk).update(balance=F("balance") + 5)
        account.balance += 5
        account.save()

    def body(account):
        if is_loaded:
            evaluate(account, "account.name")
        add_fee(account)

    execute(body)
    assert Account.objects.get().balance == 5


def test_a_part_of_a_composite_key_loads_the_row(execute, create_model):
    numbers = {name: models.IntegerField(default=1) for name in ["shop", "number", "total"]}
    model = create_model(pk=models.CompositePrimaryKey("shop", "number"), **numbers)

    @step
    def add_fee(order):
        model.objects.filter(shop=order.shop).update(total=F("total") + 5)
        return order.total

    def body(account):
        order = model.objects.create()
        return add_fee(order), add_fee(order)

    assert execute(body) == (1, 6)


def test_a_key_that_was_given_as_a_string_stays_one(execute, create_model):
    model = create_model(id=models.UUIDField(primary_key=True), name=models.TextField())
    key = str(uuid4())

    def body(account):
        row = model.objects.create(pk=key)
        evaluate(row, "account.name")
        perform(model, "account.objects.update(name='new')")
        return evaluate(row, "account.pk, account.name")

    assert execute(body) == (key, "new")


def test_async_code_can_use_an_instance_whose_key_has_been_read(execute, account):
    async def read(account):
        return account.balance

    assert execute(lambda row: (row.pk, async_to_sync(read)(row))) == (account.pk, 0)


@pytest.mark.parametrize("make_copy", [copy.copy, copy.deepcopy])
def test_a_copy_of_an_unused_instance_keeps_its_values(execute, make_copy):
    def body(account):
        old = make_copy(account)
        perform(account, "account.balance = 5; account.save()")
        return old.balance

    assert execute(body) == 0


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


def without_its_table(account):
    connection.cursor().execute("SET search_path TO nowhere")
    key = account.pk
    connection.cursor().execute("RESET search_path")
    return key


@pytest.mark.parametrize(
    "read",
    [on_a_loop, after_a_deletion, before_a_rollback, after_failed_sql, during_a_copy, without_its_table],
)
def test_the_key_is_readable_where_the_row_is_not(execute, account, read):
    assert execute(lambda row: step(atomic=True)(read)(row)) == account.pk


def test_code_that_loads_a_row_can_read_the_key_of_that_instance(execute, account, monkeypatch):
    @step
    def read(current):
        def initialize(self, *args):
            Model.__init__(self, *args)
            self.loaded_for = current.pk

        monkeypatch.setattr(Account, "__init__", initialize)
        return current.pk, current.balance

    assert execute(lambda row: change(balance=1) or read(row)) == (account.pk, 1)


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


def test_the_keys_of_a_queried_list_take_one_query(execute):
    def body(account):
        Owner.objects.bulk_create([Owner(), Owner()])
        owners = list(Owner.objects.all())
        return count_queries(lambda: evaluate(owners, "[each.pk for each in account]"))

    assert execute(body) == 1


def test_a_workflow_function_that_reads_a_key_is_not_warned(account, caplog):
    run = workflow(name="keys.read")(lambda account: account.pk).enqueue(account)
    drain()
    assert run.result() == account.pk
    assert not [record for record in caplog.records if record.levelname == "WARNING"]
