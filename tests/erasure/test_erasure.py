"""Erasing one person's data doesn't damage other people's runs."""

import pytest
from django.db import transaction

from django_durable import (
    Status,
    continue_as_new,
    control,
    gather,
    get_event,
    recv,
    retrieve,
    send,
    set_event,
    step,
    workflow,
)
from django_durable.erasure import Report, erase
from django_durable.exceptions import InvalidOption, WorkflowNotFound
from django_durable.models import Queue, StepOutput, WorkflowStatus
from django_durable.testing import drain, shift
from tests.testapp.models import Customer, Order

pytestmark = [pytest.mark.slow, pytest.mark.django_db, pytest.mark.rotating]


@pytest.fixture
def ada():
    return Customer.objects.create()


@pytest.fixture
def bob():
    return Customer.objects.create()


@pytest.fixture
def bill():
    @workflow(about="customer")
    def bill(customer, waits=False):
        if waits:
            recv("go")
        return f"Invoice for {customer}"

    return bill


@pytest.fixture
def refunds():
    return []


@pytest.fixture
def buy(refunds):
    @step
    def refund(card):
        refunds.append(str(card))
        if refunds == ["expired"]:
            raise ValueError(card)

    @step(undo=refund)
    def charge(card):
        pass

    @workflow
    def buy(card):
        charge(card)
        recv("go")

    return buy


def read_report(erasure):
    drain()
    return control.events(erasure)["report"]


def finish(erasure):
    drain()
    shift(3601)
    drain()
    return erasure.result(timeout=0)


def exists(run):
    return WorkflowStatus.objects.filter(pk=run.id).exists()


@pytest.mark.parametrize("waits", [False, True])
def test_a_child_is_erased_only_after_its_parent_has_used_the_result(ada, bob, bill, waits):
    @workflow
    def bill_all(ids):
        rows = step(name="load")(lambda: [Customer.objects.get(pk=pk) for pk in ids])()
        children = [bill.using(id=f"bill-{n}").enqueue(row, waits and n == 0) for n, row in enumerate(rows)]
        recv("go")
        return len(gather(*children))

    invoice, parent = f"Invoice for {ada}", bill_all.enqueue([ada.pk, bob.pk])
    drain()
    erasure = erase(ada)
    reason = "unfinished" if waits else "needed"
    kept = {"bill-0": reason, parent.id: "holder"}
    assert read_report(erasure) == {"erased": 0, "kept": kept, "row_deleted": False}
    for run in ("bill-0", parent):
        send(run, True, "go")
    drain()
    assert parent.result(timeout=0) == 2
    assert erasure.result(timeout=0) == {"erased": 1, "kept": {parent.id: "reader"}, "row_deleted": True}
    assert not StepOutput.objects.filter(output__contains=invoice).exists()
    assert list(Customer.objects.all()) == [bob]
    assert retrieve("bill-1").result() == f"Invoice for {bob}"


def test_erasure_keeps_a_run_until_another_run_that_awaits_it_has_read_its_result(ada, bill):
    own = bill.enqueue(ada, waits=True)
    waiter = workflow(name="waiter")(lambda: len(own.result())).enqueue()
    drain()
    erasure = erase(ada)
    send(own, True, "go")
    assert finish(erasure)["kept"] == {waiter.id: "reader"}
    assert waiter.status == Status.SUCCESS
    fork = waiter.fork(from_step=None)
    drain()
    with pytest.raises(WorkflowNotFound, match="erased"):
        fork.result()


def test_a_child_can_be_erased_after_its_parent_continues_as_new(ada, buy):
    @workflow
    def loop(key):
        if key:
            buy.using(about=key).enqueue("card")
            continue_as_new(None)
        recv("never")

    parent = loop.enqueue(f"testapp.customer:{ada.pk}")
    drain()
    assert finish(erase(ada)) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert parent.status == Status.WAITING


def test_erasure_neither_cancels_nor_undoes_a_run_that_is_also_linked_to_another_person(
    ada, bob, buy, refunds
):
    order = Order.objects.create(customer=ada)  # A plain delete cascades to it, and cancels its runs.
    refer = workflow(name="refer")(lambda: buy.using(id="gift", about=[bob, order]).enqueue("Bob's").id)
    own = refer.using(about=ada).enqueue()
    of_order = buy.using(about=order).enqueue("Ada's")
    drain()
    assert finish(erase(ada)) == {"erased": 1, "kept": {"gift": "shared"}, "row_deleted": True}
    assert (retrieve("gift").status, of_order.status) == (Status.WAITING, Status.CANCELLED)
    assert refunds == ["Ada's"]
    assert not exists(own)


def test_erasing_a_customer_waits_for_a_shared_run_that_needs_one_of_their_related_rows(ada, bob, bill):
    shared = bill.using(about=[ada, bob]).enqueue(Order.objects.create(customer=ada), waits=True)
    erasure = erase(ada)
    assert not read_report(erasure)["row_deleted"]
    send(shared, True, "go")
    assert finish(erasure)["row_deleted"]
    assert shared.status == Status.SUCCESS
    assert not Order.objects.exists()


def test_erasure_waits_until_a_failed_undo_is_retried_successfully(ada, buy, refunds):
    run = buy.using(about=ada).enqueue("expired")
    drain()
    erasure = erase(ada)
    kept = read_report(erasure)["kept"]
    [undo] = control.list_workflows(status="failed")
    assert kept == {run.id: "needed", undo.id: "undo failed"}
    control.retry(undo.id)
    assert finish(erasure) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert len(refunds) == 2


def test_an_undo_can_load_its_model_argument_while_that_row_is_being_erased(ada, buy, refunds):
    name = str(ada)
    buy.using(about=ada).enqueue(ada)
    drain()
    assert finish(erase(ada)) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert refunds == [name]
    assert not Customer.objects.exists()


def test_a_run_can_start_the_erasure_of_the_person_that_it_is_linked_to(ada):
    done = []

    @workflow(about="customer")
    def close_account(customer):
        erasure = step(name="forget", atomic=True)(lambda: erase(customer).id)()
        recv("go")
        done.append(erasure)

    run = close_account.enqueue(ada)
    drain()
    send(run, True, "go")
    drain()
    assert retrieve(done[0]).result(timeout=0)["erased"] == 1


def test_runs_passed_to_erase_are_deleted_with_their_children_and_forks(ada, buy):
    run = workflow(name="parent")(lambda: buy.enqueue("card").id).enqueue()
    run.fork()
    other = buy.enqueue("card")
    drain()
    erasure = erase(f"testapp.customer:{ada.pk}", runs=run)
    finish(erasure)
    assert {each.id for each in WorkflowStatus.objects.all()} == {erasure.id, other.id}


def test_a_rollback_discards_the_erasure(ada, buy):
    run = buy.using(about=ada).enqueue("card")
    with transaction.atomic():
        erasure = erase(ada)
        transaction.set_rollback(True)
    assert (run.status, exists(erasure), Customer.objects.count()) == (Status.ENQUEUED, False, 1)


@pytest.mark.parametrize("person", [None, 7, "ada", [], Order()])
def test_erase_rejects_anything_but_a_single_model_instance(person):
    with pytest.raises(InvalidOption, match="person"):
        erase(person)


def test_erasure_reports_a_failed_undo_as_a_blocker_in_eager_mode_too(ada, buy, settings):
    buy.using(about=ada).enqueue("expired")
    drain()
    settings.DURABLE = {"EAGER": True}
    assert "undo failed" in control.events(erase(ada))["report"]["kept"].values()


def test_erasure_keeps_a_child_until_its_failed_parent_is_deleted(ada, bill):
    parent = workflow(name="parent")(lambda: int(bill.using(id="own").enqueue(ada).result())).enqueue()
    drain()
    erasure = erase(ada)
    assert read_report(erasure)["kept"] == {"own": "needed"}
    control.delete(parent)
    assert finish(erasure) == {"erased": 1, "kept": {}, "row_deleted": True}


def test_erasing_a_customer_keeps_a_run_that_is_also_linked_to_another_customers_data(ada, bob, buy, refunds):
    @workflow(about="customer")
    def refer(customer, own, gift):
        buy.using(about=own).enqueue("Ada's")
        buy.using(id="gift", about=gift).enqueue("Bob's")

    refer.enqueue(ada, Order.objects.create(customer=ada), Order.objects.create(customer=bob))
    drain()
    assert finish(erase(ada))["kept"] == {"gift": "shared"}
    assert refunds == ["Ada's"]


@pytest.mark.parametrize("holds_order", [False, True])
def test_erasing_a_customer_waits_for_another_customers_run_that_uses_their_data(ada, bob, holds_order):
    @workflow(about="sender")
    def transfer(sender, target):
        recv("go")
        return str(target)

    run = transfer.enqueue(bob, Order.objects.create(customer=ada) if holds_order else ada)
    drain()
    erasure = erase(ada)
    assert read_report(erasure) == {"erased": 0, "kept": {run.id: "holder"}, "row_deleted": False}
    send(run, True, "go")
    assert finish(erasure) == {"erased": 0, "kept": {}, "row_deleted": True}
    assert run.status == Status.SUCCESS


def test_an_undo_can_load_a_related_row_of_a_customer_who_is_being_erased(ada, buy, refunds):
    order = Order.objects.create(customer=ada)
    buy.using(about=order).enqueue(order)
    drain()
    assert finish(erase(ada)) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert refunds == [str(order)]


def test_erasure_keeps_a_run_until_another_run_that_awaits_its_event_has_read_it(ada):
    own = workflow(name="sign")(lambda: set_event("signed", recv("go"))).using(about=ada).enqueue()
    waiter = workflow(name="waiter")(lambda: get_event(own.id, "signed", timeout=600)).enqueue()
    drain()
    erasure = erase(ada)
    send(own, True, "go")
    assert finish(erasure)["erased"] == 1
    assert waiter.result(timeout=0) is True


def test_a_workflow_can_erase_its_own_model_argument_and_wait_for_the_erasure(ada):
    forget = step(name="forget", atomic=True)(lambda customer: erase(customer).id)
    run = workflow(name="close")(lambda customer: retrieve(forget(customer)).result()).enqueue(ada)
    assert finish(run)["row_deleted"]


def test_erasure_removes_an_event_value_from_the_history_of_another_run_that_read_it(ada):
    own = workflow(name="sign")(lambda: set_event("name", "Lovelace")).using(about=ada).enqueue()
    reader = workflow(name="reader")(lambda: len(get_event(own.id, "name"))).enqueue()
    drain()
    assert finish(erase(ada))["kept"] == {reader.id: "reader"}
    assert not StepOutput.objects.filter(output__contains="Lovelace").exists()


def test_erasure_keeps_a_run_while_an_unfinished_run_has_its_id_as_an_argument(ada, bill):
    @workflow
    def archive(run_id):
        recv("go")
        return bool(retrieve(run_id).result())

    own = bill.enqueue(ada)
    other = archive.enqueue(own.id)
    drain()
    erasure = erase(ada)
    assert read_report(erasure)["kept"] == {own.id: "needed"}
    send(other, True, "go")
    assert finish(erasure)["erased"] == 1
    assert other.result(timeout=0) is True


def test_erasing_a_customer_waits_for_a_run_shared_with_another_customer_to_finish(ada, bob):
    @workflow
    def transfer(target_id):
        recv("go")
        step(name="credit")(lambda: Customer.objects.get(pk=target_id).save())()

    shared = transfer.using(about=[ada, bob]).enqueue(ada.pk)
    erasure = erase(ada)
    assert not read_report(erasure)["row_deleted"]
    send(shared, True, "go")
    assert finish(erasure) == {"erased": 0, "kept": {shared.id: "shared"}, "row_deleted": True}
    assert shared.status == Status.SUCCESS


def test_erasure_keeps_a_row_that_a_step_returned_until_the_undo_of_that_step_has_finished(ada, refunds):
    @step
    def refund(step_result):
        refunds.append(step_result.customer_id)

    @step(undo=refund)
    def charge():
        return Order.objects.create(customer=ada)

    @workflow
    def buy():
        charge()
        recv("go")

    pk = ada.pk
    buy.using(about=ada).enqueue()
    drain()
    assert finish(erase(ada)) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert refunds == [pk]


def test_erasing_a_customer_waits_for_a_run_shared_with_another_customer_to_be_undone(ada, bob, refunds):
    @step
    def take_back(target_id):
        refunds.append(Customer.objects.get(pk=target_id).pk)

    @workflow
    def transfer(target_id):
        step(name="credit", undo=take_back)(lambda target_id: None)(target_id)
        recv("go")

    shared = transfer.using(about=[ada, bob]).enqueue(pk := ada.pk)
    drain()
    shared.cancel()
    assert finish(erase(ada))["row_deleted"]
    assert refunds == [pk]


def test_a_workflow_can_erase_runs_whose_ids_are_its_own_arguments(ada, buy):
    forget = step(name="forget", atomic=True)(lambda ids: erase(ada, runs=ids).id)
    own = buy.enqueue("card")
    drain()
    run = workflow(name="close")(lambda ids: retrieve(forget(ids)).result()).enqueue([own.id])
    assert finish(run) == {"erased": 2, "kept": {}, "row_deleted": True}


def test_erasing_a_customer_waits_for_a_failure_handler_that_needs_the_customers_row(ada, bob):
    name, seen = str(ada), []
    apologize = step(name="apologize")(lambda target: seen.append(str(target)))
    handler = workflow(name="apologize")(lambda run: apologize(run.arguments()["target"]))
    transfer = workflow(name="transfer", on_failure=handler)(lambda target: recv("go"))
    run = transfer.using(about=bob).enqueue(ada)
    drain()
    run.cancel()
    assert finish(erase(ada))["row_deleted"]
    assert seen == [name]


def test_an_undo_can_look_up_a_customer_by_pk_while_the_customer_is_being_erased(ada, refunds):
    @step
    def refund(customer_id):
        refunds.append(Customer.objects.get(pk=customer_id))

    charge = step(name="charge", undo=refund)(lambda customer_id: None)
    workflow(name="buy")(lambda pk: [charge(pk), recv("go")]).using(about=ada).enqueue(ada.pk)
    drain()
    assert finish(erase(ada)) == {"erased": 2, "kept": {}, "row_deleted": True}
    assert len(refunds) == 1


def test_erasing_a_child_clears_the_argument_hashes_of_its_parents_steps(ada, bill):
    @step
    def archive(invoice):
        pass

    @workflow
    def bill_all():
        archive(bill(ada))

    steps = bill_all.enqueue().record.steps
    drain()
    assert steps.exclude(digest=None).exists()
    finish(erase(ada))
    assert steps.exists()
    assert not steps.exclude(digest=None).exists()


def test_the_cleanup_run_goes_to_the_given_queue(ada, bill):
    Queue.objects.set("privacy")
    bill.enqueue(ada)
    drain()
    erasure = erase(ada, queue="privacy")
    drain("privacy")
    assert erasure.result(timeout=0) == Report(erased=1, kept={}, row_deleted=True)
