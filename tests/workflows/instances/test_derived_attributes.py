"""A reload replaces what a model derives from changed columns, and leaves its other attributes alone."""

from __future__ import annotations

from types import SimpleNamespace
from uuid import uuid4

import pytest
from django.db.models import Model
from django.utils import translation

from tests.testapp.models import Account
from tests.workflows.instances.steps import (
    change,
    evaluate,
    perform,
)

pytestmark = pytest.mark.django_db


class Memory:
    __slots__ = ("value",)

    def __init__(self, value):
        self.value = value


@pytest.fixture
def remember(monkeypatch):
    """Return a function that makes `Account.__init__` store what a given function returns, as `memory`."""

    def remember(derive):
        def initialize(self, *args, **kwargs):
            Model.__init__(self, *args, **kwargs)
            self.memory = derive(self)

        monkeypatch.setattr(Account, "__init__", initialize)

    return remember


@pytest.mark.parametrize(
    ("derive", "check"),
    [
        (lambda row: row.name == "paid", "account.memory"),
        (lambda row: (row.name,), "account.memory == ('paid',)"),
        (lambda row: Memory(row.name), "account.memory.value == 'paid'"),
        (lambda row: Memory({"notes": row.notes}), "account.memory.value['notes'] == [[[[[2]]]]]"),
        (lambda row: Memory(row.owner.name), "account.memory.value == 'bob'"),
    ],
    ids=["flag", "tuple", "object", "nested", "related"],
)
def test_a_models_memory_follows_the_row(execute, remember, derive, check):
    def body(account):
        first = evaluate(account, check)
        change(name="paid", notes=[[[[[2]]]]])
        change("Owner", name="bob")
        return first, evaluate(account, check)

    Account.objects.update(notes=[[[[[1]]]]])
    remember(derive)
    assert execute(body) == (False, True)


def test_it_follows_a_value_that_other_code_has_reset(execute, remember):
    def body(account):
        perform(account.save.__self__, "account.name = account.memory = 'paid'; account.save()")
        change(name="")
        return evaluate(account, "account.memory")

    remember(lambda row: row.name)
    assert execute(body) == ""


def test_it_follows_a_save_that_has_not_updated_it(execute, remember):
    def body(account):
        perform(account, "account.balance = F('balance') + 1; account.save()")
        return evaluate(account, "account.memory")

    remember(lambda row: row.balance > 0)
    assert execute(body) is True


@pytest.mark.parametrize(
    "derive", [lambda row: translation.get_language(), lambda row: uuid4()], ids=["language", "random"]
)
def test_an_attribute_that_depends_on_no_column_stays(execute, remember, derive):
    def body(account):
        account.save.__self__.memory = "de"
        for language in ["fr", "it"]:
            change(name=language)
            with translation.override(language):
                evaluate(account, "account.name")
        return account.memory

    remember(derive)
    assert execute(body) == "de"


def test_a_helper_keeps_what_a_step_has_stored_in_it(execute, remember):
    def body(account):
        perform(account, "account.memory.value = 'set'")
        change(name="new")
        return evaluate(account, "account.memory.value")

    remember(lambda row: Memory(None))
    assert execute(body) == "set"


@pytest.mark.parametrize(
    ("derive", "notes", "ending"),
    [
        (lambda row: row.notes, "account.memory", "pass"),
        (lambda row: Memory(row.notes), "account.memory.value", "account.save()"),
        (lambda row: SimpleNamespace(notes=row.notes, name=row.name), "account.memory.notes", "pass"),
    ],
    ids=["alias", "wrapper", "wrapper of two fields"],
)
def test_an_attribute_keeps_sharing_an_object_with_a_field(execute, remember, derive, notes, ending):
    def body(account):
        perform(account, f"{notes}.append(1); account.save(); {notes}.append(2); {ending}")
        change(name="new")
        perform(account, f"{notes}.append(3); account.save()")

    remember(derive)
    execute(body)
    assert Account.objects.get().notes == [1, 2, 3]


@pytest.mark.parametrize("reset", ["account.refresh_from_db()", "account.name = ''"])
def test_a_models_memory_follows_a_save_that_the_same_step_has_undone(execute, remember, reset):
    def body(account):
        save = "account.name = account.memory = 'paid'; account.save()"
        undo = "Account.objects.filter(pk=account.pk).update(name='')"
        perform(account.save.__self__, f"{save}; {undo}; {reset}")
        return evaluate(account, "account.memory")

    remember(lambda row: row.name)
    assert execute(body) == ""
