"""A run can read the primary key of a deleted row, unless the row was already gone when it started."""

import pytest

from django_durable import Status, arecv, control, recv, send, step, step_context, workflow
from django_durable.exceptions import ReferenceLost
from django_durable.testing import drain
from tests.support.child_processes import burst
from tests.testapp.models import Customer, Restaurant

pytestmark = pytest.mark.django_db


def read(row, name="pk"):
    try:
        return getattr(row, name)
    except ReferenceLost:
        return "lost"


@pytest.mark.parametrize("is_async", [False, True])
@pytest.mark.parametrize("messages", [1, 2], ids=["without history", "with history"])
def test_replays_see_the_same_primary_keys_after_model_arguments_are_deleted(is_async, messages):
    seen = []

    def body(*rows):
        seen.append(list(map(read, rows)))
        for _ in range(messages):
            recv()

    async def async_body(*rows):
        seen.append(list(map(read, rows)))
        for _ in range(messages):
            await arecv()

    early, late = Customer.objects.create(), Customer.objects.create()
    run = workflow(async_body if is_async else body).enqueue(early, late)
    early.delete()
    for _ in range(messages):
        drain(replay=False)
        send(run, None)
    Customer.objects.all().delete()
    assert control.replay(run.id).fits
    drain(replay=False)
    assert run.status == Status.SUCCESS
    assert seen == [["lost", late.pk]] * (messages + 2)


def test_a_row_deleted_before_the_run_started_raises_reference_lost_even_after_a_retry():
    run = workflow(name="late")(lambda row: [recv(), row.pk]).enqueue(Customer.objects.create())
    Customer.objects.all().delete()
    drain()
    send(run, None)
    for _ in range(2):
        drain()
        with pytest.raises(ReferenceLost):
            run.result()
        control.retry(run)


def test_a_fork_from_the_beginning_cannot_read_the_primary_key_of_a_deleted_row():
    customer = Customer.objects.create()
    run = workflow(name="read")(lambda row: read(row)).enqueue(customer)
    drain()
    Customer.objects.all().delete()
    fork = run.fork()
    drain()
    assert (run.result(), fork.result()) == (customer.pk, "lost")


def test_undos_and_failure_handlers_can_read_the_primary_key_of_a_deleted_child_model_row():
    seen = []

    def note(row):
        seen.append([read(row, name) for name in ("pk", "id", "place_ptr_id", "place_ptr")])

    @step
    async def refund(row):
        note(row)

    @step(undo=refund)
    def charge(row):
        pass

    @workflow
    def handler(run):
        step(note)(run.arguments()["row"])

    @workflow(about="row", on_failure=handler)
    def book(row):
        charge(row)
        recv()

    book.enqueue(row := Restaurant.objects.create())
    drain()
    Restaurant.objects.all().delete()
    drain()
    assert seen == [[row.pk, row.pk, row.pk, "lost"]] * 2


def test_a_workflow_can_start_a_child_with_a_model_instance_that_its_step_has_deleted():
    @step
    def create():
        return Customer.objects.create()

    @step
    def erase(row):
        row.delete()

    @workflow(about="row")
    def child(row):
        return read(row)

    @workflow
    def parent():
        row = create()
        key = row.pk
        erase(row)
        return child(row), key is not None

    run = parent.enqueue()
    drain()
    assert run.result() == ("lost", True)


def test_set_membership_of_a_model_argument_still_works_after_its_row_is_deleted():
    @workflow
    def body(rows, row):
        recv()
        return row in rows and isinstance(row, Customer)

    row = Customer.objects.create()
    run = body.enqueue({row}, row)
    drain()
    row.delete()
    send(run, None)
    drain()
    assert run.result() is True


def test_an_instance_deleted_by_a_step_keeps_its_pk_in_the_next_attempt_and_in_the_workflow():
    @step(atomic=True, max_attempts=2, backoff=lambda attempt, error: 0)
    def erase(row):
        row.delete()
        if step_context().attempt == 1:
            raise ValueError
        return row.pk

    row = Restaurant.objects.create()
    run = workflow(name="close")(lambda row: [erase(row), row.pk, row.id]).enqueue(row)
    drain()
    assert run.result() == [None, row.pk, row.pk]
    assert not Restaurant.objects.exists()


@step(isolated=True)
def echo(row):
    return row and [row, row.pk]


@pytest.mark.slow
@pytest.mark.django_db(transaction=True)
def test_an_isolated_step_takes_and_returns_a_deleted_row():
    @workflow
    def body(row):
        recv()
        returned, key = echo(row)
        return returned.pk, key

    run = body.enqueue(row := Customer.objects.create())
    burst()
    Customer.objects.all().delete()
    send(run, None)
    burst()
    assert run.result() == (row.pk, row.pk)
