"""Reading a primary key loads the row if that is possible, and works even if it isn't."""

from __future__ import annotations

import copy
import pickle
from contextlib import suppress
from uuid import uuid4

import pytest
from asgiref.sync import async_to_sync
from django.db import DatabaseError, connection, models, transaction
from django.db.models import F, Model
from django.test.utils import CaptureQueriesContext

from django_durable import step, workflow
from django_durable.exceptions import PayloadUnreadable, ReferenceLost
from django_durable.payloads.lazy_instances import Reference
from django_durable.payloads.model_references import ReferencePickler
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


def test_a_missing_table_is_reported_if_it_has_broken_the_transaction(execute):
    @step
    def read(account):
        with pytest.raises(PayloadUnreadable), transaction.atomic():  # noqa: PT012
            connection.cursor().execute("SET LOCAL search_path TO nowhere")
            return account.pk

    assert execute(lambda row: read(row)) is None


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


@pytest.mark.parametrize("is_deleted", [False, True])
def test_a_key_costs_one_statement_in_each_attempt(execute, is_deleted):
    @step(atomic=True)
    def read(account):
        if is_deleted:
            Account.objects.all().delete()
        with CaptureQueriesContext(connection) as queries:
            assert account.pk == account.id
        return len(queries)

    assert execute(lambda row: [read(row), read(row)]) == [1, 1]


@pytest.mark.parametrize("is_closure", [False, True])
@pytest.mark.parametrize("decorate", [lambda function: function, step], ids=["body", "step"])
def test_a_row_that_was_deleted_by_its_key_is_not_saved_again(account, decorate, is_closure):
    @decorate
    def delete(account):
        Account.objects.filter(pk=account.pk).delete()

    @workflow
    def body(account):
        delete(account)
        if is_closure:
            step(name="save")(lambda: account.save())()
        else:
            perform(account, "account.name = 'sent'; account.save()")

    run = body.enqueue(account)
    drain()
    with pytest.raises(ReferenceLost):
        run.result()
    assert not Account.objects.exists()


def test_a_change_after_reading_the_key_reaches_a_step(execute):
    def body(account):
        account.notes.append(account.pk > 0)
        account.balance = account.pk
        return evaluate(account, "account.notes, account.balance == account.pk")

    assert execute(lambda row: row.pk and body(row)) == ([True], True)


def test_a_row_that_was_loaded_for_its_key_is_not_sent_to_an_isolated_step(account):
    reference = Reference("testapp.Account", account.pk, "default", keeps_key=True)
    assert count_queries(lambda: reference.pk) == 1
    assert type(pickle.loads(ReferencePickler.dumps(reference))) is Reference


def test_a_foreign_key_loads_the_cached_related_object(execute):
    @step
    def visit(account):
        Owner.objects.filter(pk=account.owner_id).update(visits=F("visits") + 1)
        account.owner.visits += 1
        account.owner.save()

    execute(lambda row: row.owner and visit(row))
    assert Owner.objects.get().visits == 1


def test_a_foreign_key_does_not_load_what_an_earlier_step_has_cached(execute):
    @step
    def visit(account):
        Owner.objects.filter(pk=account.owner_id).update(visits=5)
        return account.owner.visits

    assert execute(lambda row: evaluate(row, "account.owner.name") and visit(row)) == 5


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
