"""The function of a run that began before 0.12.0 may use its instances, and the run never loses a write."""

import asyncio
import copy

import pytest
from django.db.models import Model

from django_durable import Status, step
from django_durable.exceptions import NeedsStep, UnsavedChanges
from django_durable.testing import advance
from django_durable.workflows.earlier import instances as lenient
from tests.testapp.models import Account, Owner
from tests.workflows.instances.steps import (
    RETRIED,
    aevaluate,
    change,
    count_queries,
    evaluate,
    fail_once,
    lenient_only,
    perform,
    raise_refusal,
    start,
)

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


def assert_waits(function, *args, error=NeedsStep, match=None):
    run = start(function, *args, is_lenient=True)
    assert run.status == Status.DELAYED
    with pytest.raises(error, match=match):
        raise_refusal(run)


@lenient_only
class TestReading:
    def test_the_function_sees_the_current_row_after_each_step(self, execute):
        def body(account):
            seen = [(account.double, account.owner.name)]
            perform(account, "account.balance = 1; account.save()")
            seen.append((account.double, account.owner.name))
            change(balance=2)
            change("Owner", name="bob")
            return [*seen, (account.double, account.owner.name)]

        assert execute(body) == [(0, "ada"), (2, "ada"), (4, "bob")]

    def test_so_does_an_async_function(self, execute):
        async def body(account):
            seen = [account.balance]
            await perform.acall(account, "account.balance = 1; account.save()")
            seen.append(account.balance)
            await change.acall(balance=2)
            return [*seen, account.balance, await aevaluate(account, "account.balance")]

        assert execute(body) == [0, 1, 2, 2]

    def test_it_sees_the_current_row_of_a_steps_result(self, execute):
        async def body(account):
            owner = await evaluate.acall(account, "account.owner")
            before = owner.name
            await change.acall("Owner", name="bob")
            return before, owner.name

        assert execute(body) == ("ada", "bob")

    def test_it_follows_a_changed_foreign_key(self, execute):
        def body(account):
            assert account.owner.name == "ada"
            change(owner=Owner.objects.create(name="bob"))
            return account.owner.name

        assert execute(body) == "bob"

    def test_it_does_not_see_the_changes_of_a_failed_step(self, execute):
        def body(account):
            with pytest.raises(ZeroDivisionError):
                perform(account, "account.balance = 1; 1 / 0")
            account.save()

        execute(body)
        assert Account.objects.get().balance == 0

    def test_a_value_that_it_has_refreshed_or_saved_is_no_assignment(self, execute):
        def body(account):
            account.name = "saved"
            account.save()
            Account.objects.update(balance=1)
            account.refresh_from_db()
            change(balance=2, name="theirs")
            return evaluate(account, "account.balance, account.name")

        assert execute(body) == (2, "theirs")


@lenient_only
class TestWriting:
    def test_a_related_object_that_it_has_kept_does_not_undo_a_steps_write(self, execute):
        def body(account):
            owner = account.owner
            perform(account, "account.owner.balance = 5; account.owner.save()")
            owner.name = "bob"
            account.owner.save()

        execute(body)
        assert Owner.objects.values_list("name", "balance").get() == ("bob", 5)

    def test_an_assignment_survives_an_unrelated_step_until_the_function_saves_it(self, execute):
        def body(account):
            account.name = "mine"
            change(balance=5)
            account.save()

        execute(body)
        assert Account.objects.values_list("name", "balance").get() == ("mine", 5)

    def test_a_models_method_can_call_a_step_and_then_assign(self, execute, monkeypatch):
        def process(self):
            evaluate(self, "account.name")
            self.name = "processed"

        monkeypatch.setattr(Account, "process", process, raising=False)
        execute(lambda account: account.process() or account.save())
        assert Account.objects.get().name == "processed"

    @pytest.mark.parametrize(
        ("statement", "told"),
        [
            ("account.name = 'new'", "Account.name"),
            ("account.notes.append(1)", "Account.notes"),
            ("account.owner.name = 'new'", "Owner.name"),
            ("account.name = 'new'; change(name='theirs')", "Account.name"),
            ("account.name; change(name='busy'); account.name = ''", "Account.name"),
            ("account = copy.copy(account); account.name = 'new'", "Account.name"),
            ("account = Account.objects.only('id').get(); account.name = 'new'", "Account.name"),
            (
                "[account] = Owner.objects.bulk_create([Owner()]); account.name = 'new'",
                "Owner.name",
            ),
            (
                "account = Owner.objects.prefetch_related('account_set').get()\n"
                "account.account_set.all()[0].name = 'new'",
                "Account.name",
            ),
        ],
    )
    def test_an_assignment_for_a_step_is_refused_before_that_begins(self, execute, statement, told):
        def body(account):
            exec(statement, names := globals() | {"account": account})
            perform([names["account"]], "Owner.objects.update(visits=1)")

        with pytest.raises(NeedsStep, match=rf"assigned testapp.{told} for step.*test_lenient.py:\d+"):
            execute(body)

    def test_so_it_is_in_an_async_function(self, execute):
        async def body(account):
            account.name = "new"
            await aevaluate(account, "1 / 0")

        with pytest.raises(NeedsStep, match=r"assigned testapp\.Account\.name"):
            execute(body)


def test_a_run_that_has_assigned_a_field_waits_until_the_code_is_repaired(account):
    def body(account):
        if not is_repaired:
            account.name = "new"
        perform(account, "account.name = 'new'; account.save()")

    is_repaired = False
    run = start(body, account, is_lenient=True)
    advance(700)
    assert run.status == Status.DELAYED
    is_repaired = True
    advance(700)
    assert (run.status, Account.objects.get().name) == (Status.SUCCESS, "new")


def test_a_steps_unsaved_change_makes_the_run_wait(account):
    assert_waits(lambda row: perform(row, "account.name = 'new'"), account, error=UnsavedChanges)


@pytest.mark.parametrize("name", ["skip_signals", "_change_reason"])
def test_another_attribute_of_a_lazy_instance_makes_the_run_wait(account, name):
    def body(account):
        setattr(account, name, True)
        perform(account, "account.save()")

    assert_waits(body, account, match=f"assigned testapp.Account.{name} for")


def test_another_attribute_of_a_queried_instance_reaches_the_step(account):
    def body():
        account = Account.objects.get()
        account.skip_signals = True
        return evaluate(account, "account.skip_signals")

    assert start(body, is_lenient=True).result() is True


def test_a_step_cannot_save_a_list_that_the_function_has_taken_from_the_instance(account):
    @step
    def note(account, notes):
        notes.append("seen")
        account.save()

    assert_waits(lambda row: note(row, row.notes), account, error=UnsavedChanges, match="notes")


def test_an_assignment_is_not_lost_if_a_step_finds_the_instance_by_itself(account):
    def body(accounts):
        accounts[0].name = "new"
        step(name="save")(lambda: accounts[0].save())()

    assert_waits(body, [account], error=UnsavedChanges, match="name")


def test_a_new_instance_can_be_saved_by_a_step():
    def body():
        perform(owner := Owner(name="new"), "account.save()")
        change("Owner", balance=1)
        return evaluate(owner, "account.name, account.balance")

    assert start(body, is_lenient=True).result() == ("new", 1)


def test_a_retry_gets_a_new_or_queried_instance_without_the_changes_of_the_failed_attempt(account):
    @step(atomic=True, **RETRIED)
    def credit(row):
        row.pending.append(5)
        row.balance += sum(row.pending)
        row.save()
        fail_once()

    def body():
        for row in (Owner.objects.get(), Owner()):
            row.pending = []
            credit(row)

    start(body, is_lenient=True).result()
    assert [row.balance for row in Owner.objects.all()] == [5, 5]


def test_async_code_keeps_the_related_objects_that_it_has_selected(account):
    async def body():
        account = await Account.objects.select_related("owner").aget()
        await change.acall("Owner", name="bob")
        return await aevaluate(account, "account.owner.name"), account.owner.name

    assert start(body, is_lenient=True).result() == ("bob", "bob")


def test_a_model_that_tracks_its_changes_is_told_of_a_reload(account, monkeypatch):
    def refresh_from_db(self, **options):
        Model.refresh_from_db(self, **options)
        self.loaded_name = self.name

    def body():
        account = Account.objects.get()
        change(name="paid")
        return evaluate(account, "account.loaded_name")

    monkeypatch.setattr(Account, "refresh_from_db", refresh_from_db)
    assert start(body, is_lenient=True).result() == "paid"


def test_a_copy_keeps_its_values(account):
    def body(account):
        old = copy.copy(account)
        change(balance=1)
        return old.balance, account.balance

    assert start(body, account, is_lenient=True).result() == (0, 1)


def test_a_step_reloads_its_own_instances_and_a_bounded_number_of_others(account, monkeypatch):
    def body():
        first, *others = Owner.objects.order_by("pk")
        queries = count_queries(lambda: perform(first, "type(account).objects.update(balance=1)"))
        return queries, [each.balance for each in (first, *others)]

    Owner.objects.bulk_create(Owner() for _ in range(4))
    monkeypatch.setattr(lenient, "MAX_RELOADED", 2)
    assert start(body, is_lenient=True).result() == (3, [1, 0, 0, 1, 1])


class TestConcurrentStepsWithAQueriedInstance:
    @staticmethod
    def build_body(beside):
        """Return a function that awaits `beside` while another step is using the account."""

        async def body():
            account, has_begun, may_end = await Account.objects.aget(), asyncio.Event(), asyncio.Event()

            @step
            async def rename(account):
                has_begun.set()
                await may_end.wait()
                await Account.objects.aupdate(name="new")

            renaming = asyncio.create_task(rename(account))
            await has_begun.wait()
            try:
                return await beside(account)
            finally:
                may_end.set()
                await renaming

        return body

    def test_they_can_read_it(self, account):
        body = self.build_body(lambda row: aevaluate(row, "account.balance"))
        assert start(body, is_lenient=True).result() == 0

    def test_a_retry_waits_instead_of_adding_twice(self, account):
        @step(atomic=True, **RETRIED)
        def credit(account):
            account.balance += 5
            account.save()
            fail_once()

        assert_waits(self.build_body(credit.acall), match="for concurrent steps")
        assert Account.objects.get().balance == 0

    def test_the_end_of_one_step_does_not_discard_the_assignment_of_another(self, account):
        async def body():
            account, barrier = await Account.objects.aget(), asyncio.Barrier(2)

            @step
            async def rename(account):
                await barrier.wait()
                account.name = "new"
                await barrier.wait()
                await account.asave()

            renaming = asyncio.create_task(rename(account))
            await barrier.wait()
            await change.acall("Owner", name="bob")
            await barrier.wait()
            await renaming

        start(body, is_lenient=True).result()
        assert Account.objects.get().name == "new"
