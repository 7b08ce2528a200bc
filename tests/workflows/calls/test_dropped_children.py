"""When a retry or rewind drops a call, its child keeps running and the new call starts another."""

import pytest

from django_durable import Status, gather, recv, send, step, workflow
from django_durable.models import WorkflowStatus
from django_durable.runs import enqueue
from django_durable.runs.ids import find_free_ids
from django_durable.testing import fail_step
from tests.factories import WorkflowFactory
from tests.support.worker_jobs import claim_ready, end_delays, execute_claimed

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@step
def charge():
    return "charged"


@pytest.fixture
def told():
    return []


@pytest.fixture
def tell(told):
    @workflow(name="tell")
    def tell(what):
        told.append(what)
        return f"told {what}"

    return tell


@pytest.fixture
def refund(told):
    @workflow(name="refund")
    def refund():
        told.append("refund")

    return refund


@pytest.fixture
def strangers(monkeypatch):
    """Ids that strangers take as soon as an enqueue_many has found them free."""
    ids: list[str] = []

    def found_free(*asked):
        found = find_free_ids(*asked)
        while ids:
            WorkflowFactory.create(id=ids.pop())
        return found

    monkeypatch.setattr(enqueue, "find_free_ids", found_free)
    return ids


def children(run):
    found = WorkflowStatus.objects.filter(parent=run.id).order_by("created_at", "id")
    return [each.id.removeprefix(run.id) for each in found]


def again(drain, body):
    """Run it to its failure, and again once the cause is gone."""
    with fail_step(charge, ValueError("declined")):
        run = body.enqueue()
        drain(replay=False)
    run.retry()
    for _ in range(3):
        end_delays()
        drain(replay=False)
    return run


def test_a_retry_can_start_a_different_child_workflow_at_the_same_step_as_the_failed_attempt(
    drain, told, tell, refund
):
    @workflow(name="order")
    def order():
        try:
            charge()
        except ValueError:
            refund()
            raise
        return tell("paid")

    run = again(drain, order)
    assert run.result() == "told paid"
    assert told == ["refund", "paid"]
    assert children(run) == ["-2", "-2.2"]


def test_a_retried_parent_starts_a_new_child_instead_of_reusing_the_one_from_its_except_block(
    drain, told, tell
):
    @workflow(name="order")
    def order():
        try:
            charge()
        except ValueError:
            tell("failed")
            raise
        return tell.enqueue("paid").id

    run = again(drain, order)
    assert run.result() == f"{run.id}-2.2"
    assert told == ["failed", "paid"]


def test_enqueue_many_in_a_retry_does_not_reuse_the_children_of_the_failed_attempt(drain, told, tell):
    @workflow(name="order")
    def order():
        try:
            charge()
        except ValueError:
            tell.enqueue_many([(("failed",), {}), (("sorry",), {})])
            raise
        return gather(*tell.enqueue_many([((each,), {}) for each in ("paid", "sent", "bye")]))

    run = again(drain, order)
    assert run.result() == ["told paid", "told sent", "told bye"]
    assert told == ["failed", "sorry", "paid", "sent", "bye"]
    assert children(run) == ["-2-1", "-2-2", "-2.2-1", "-2.2-2", "-2.2-3"]


def test_enqueue_many_in_a_retry_does_not_mistake_an_earlier_grandchild_for_its_own_child(drain, told, tell):
    @workflow(name="asks")
    def asks():
        return tell("below")

    @workflow(name="order")
    def order():
        try:
            charge()
        except ValueError:
            asks()
            raise
        return gather(*tell.enqueue_many([(("paid",), {})]))

    run = again(drain, order)
    assert run.result() == ["told paid"]
    assert told == ["below", "paid"]


def test_a_waiting_child_still_finishes_after_a_retry_discards_the_call_that_started_it(drain):
    @workflow(name="asks")
    def asks(what):
        return what, recv()

    @workflow(name="order")
    def order():
        try:
            charge()
        except ValueError:
            asks.enqueue("failed")
            raise
        return asks("paid")

    run = again(drain, order)
    assert children(run) == ["-2", "-2.2"]
    send(f"{run.id}-2.2", "new")
    send(f"{run.id}-2", "old")
    drain()
    assert run.result() == ("paid", "new")
    assert WorkflowStatus.objects.get(pk=f"{run.id}-2").status == Status.SUCCESS


def test_a_rewound_call_starts_a_new_child_with_the_current_arguments(drain, told, tell):
    numbers = iter(range(9))

    @step
    def number():
        return next(numbers)

    @workflow(name="order")
    def order():
        return tell(number())

    run = order.enqueue()
    drain(replay=False)
    for _ in range(3):
        run.rewind(1)
        drain(replay=False)
    assert run.result() == "told 3"
    assert told == [0, 1, 2, 3]
    assert children(run) == ["-2", "-2.2", "-2.3", "-2.4"]


@pytest.mark.parametrize(("pinned", "calls"), [(None, ["first", "second"]), ("mine", ["first", "first"])])
def test_a_rewind_resumes_a_failed_child_only_if_the_child_has_an_explicit_id(drain, pinned, calls):
    seen = []

    @workflow(name="fails")
    def fails(what):
        seen.append(what)
        if len(seen) == 1:
            raise ValueError(what)
        return what

    words = iter(["first", "second"])

    @step
    def word():
        return next(words)

    @workflow(name="order")
    def order():
        what = word()
        return fails(what) if pinned is None else fails.using(id=pinned)(what)

    run = order.enqueue()
    drain(replay=False)
    assert run.status == Status.ERROR
    run.rewind(1)
    drain(replay=False)
    assert run.result() == calls[-1]
    assert seen == calls


def test_a_child_started_after_a_rewind_is_not_started_again_on_replay(drain, tell):
    @workflow(name="order")
    def order():
        first = tell("x")
        return first, recv()

    run = order.using(id="o").enqueue()
    drain()
    run.cancel()
    run.rewind(1)
    drain()
    send("o", "go")
    drain()
    assert run.result() == ("told x", "go")
    assert children(run) == ["-1", "-1.2"]


def test_a_run_that_takes_the_id_of_a_deleted_one_starts_its_own_children(drain, told, tell):
    @workflow(name="order")
    def order(what):
        return tell(what)

    run = order.using(id="o").enqueue("old")
    drain(replay=False)
    run.delete()
    run = order.using(id="o").enqueue("new")
    drain(replay=False)
    assert run.result() == "told new"
    assert told == ["old", "new"]


def test_finding_a_free_child_id_takes_few_queries_even_if_hundreds_are_taken(
    drain, tell, django_assert_max_num_queries
):
    @workflow(name="order")
    def order():
        return tell("x")

    run = order.using(id="o").enqueue()
    for time in ["", *(f".{number}" for number in range(2, 351))]:
        WorkflowFactory(id=f"o-1{time}", name=tell.name, status=Status.SUCCESS)
    with django_assert_max_num_queries(80):
        execute_claimed(*claim_ready())
    drain()
    assert run.result() == "told x"
    assert children(run) == ["-1.351"]


def test_enqueue_many_picks_new_child_ids_if_an_unrelated_run_takes_one_of_them_concurrently(
    drain, tell, told, strangers
):
    @workflow(name="parent")
    def parent():
        return gather(*tell.enqueue_many([((each,), {}) for each in "abc"]))

    WorkflowFactory(id="order-7-1-1", name=tell.name, status=Status.SUCCESS)
    strangers.append("order-7-1.2-2")
    run = parent.using(id="order-7").enqueue()
    drain(replay=False)
    assert run.result() == ["told a", "told b", "told c"]
    assert children(run) == ["-1.3-1", "-1.3-2", "-1.3-3"]
    assert sorted(told) == ["a", "b", "c"]
    assert WorkflowStatus.objects.get(pk="order-7-1.2-2").parent_id is None
