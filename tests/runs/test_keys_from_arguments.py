"""Key templates in the decorator are filled from the arguments of each call."""

from datetime import timedelta

import pytest
from django.utils.functional import SimpleLazyObject

from django_durable import Options, continue_as_new, enqueue_by_name, recv, schedules, send, step, workflow
from django_durable.exceptions import InvalidOption
from django_durable.models import Limit, Turn, WorkflowStatus
from django_durable.testing import drain
from tests.support.worker_jobs import fire_schedules
from tests.testapp.models import Customer, Order

pytestmark = pytest.mark.django_db


@pytest.fixture
def bill():
    @workflow(limit_key="account:{account_id}", partition_key="{region}", schedulable=True)
    def bill(account_id, region="eu"):
        return None

    return bill


def keys():
    return list(WorkflowStatus.objects.order_by("seq").values_list("limit_key", "partition_key"))


def test_enqueue_and_enqueue_many_fill_limit_and_partition_keys_from_each_runs_arguments(bill):
    bill.enqueue(7)
    bill.enqueue_many([((8,), {}), ((9,), {"region": "us"})])
    assert keys() == [("account:7", "eu"), ("account:8", "eu"), ("account:9", "us")]


def test_the_limit_key_of_a_child_is_filled_from_its_own_arguments(bill):
    @workflow
    def parent():
        bill.enqueue(1)
        bill.enqueue_many([((2,), {}), ((3,), {})])

    parent.enqueue()
    drain()
    assert [limit for limit, _ in keys()] == [None, "account:1", "account:2", "account:3"]


def test_the_limit_and_partition_keys_of_a_scheduled_run_are_filled_from_its_arguments(bill):
    schedules.set("bills", bill, every=timedelta(hours=1), args=[5])
    schedules.run_now("bills")
    assert keys() == [("account:5", "eu")]
    assert fire_schedules() == 1


@pytest.mark.parametrize("key", ["tag:{sale}", '{"id": 7}', "a{"])
def test_a_key_passed_to_using_is_not_treated_as_a_template(bill, key):
    bill.using(limit_key=key).enqueue(7)
    assert keys() == [(key, "eu")]


@pytest.mark.parametrize("option", ["limit_key", "partition_key", "id", "deduplication_id"])
def test_the_using_method_refuses_a_key_with_a_placeholder_for_a_parameter(bill, option):
    with pytest.raises(InvalidOption, match="Build it with an f-string"):
        bill.using(**{option: "customer:{account_id}"})


@pytest.mark.parametrize("option", ["limit_key", "partition_key", "id", "deduplication_id"])
def test_an_enqueue_by_name_refuses_a_key_with_a_placeholder_for_a_parameter(bill, option):
    with pytest.raises(InvalidOption, match="Build it with an f-string"):
        enqueue_by_name(bill.name, 7, options=Options(**{option: "customer:{account_id}"}))
    assert keys() == []


def test_a_debounce_key_with_a_placeholder_for_a_parameter_is_refused(bill):
    with pytest.raises(InvalidOption, match=r"debounce key 'account:\{account_id\}' isn't filled in"):
        bill.debounce("account:{account_id}", period=60)


def test_a_debounce_key_may_contain_other_braces(bill):
    first, second = (bill.debounce('{"id": 7}', period=60).enqueue(7) for _ in range(2))
    assert first == second


def test_the_using_method_accepts_the_template_of_the_decorator(bill):
    bill.using(limit_key="account:{account_id}").enqueue(7)
    assert keys() == [("account:7", "eu")]


@pytest.mark.parametrize(
    ("key", "why"),
    [("{account}", "not an argument"), ("{account_id", "not a valid template"), ("{}", "not an argument")],
)
def test_a_key_template_with_an_unknown_argument_is_rejected_at_declaration(key, why):
    with pytest.raises(InvalidOption, match=why):

        @workflow(limit_key=key)
        def bill(account_id): ...


class TestInstances:
    @pytest.mark.parametrize(
        ("key", "wrap"),
        [
            ("{value}", lambda order: order),
            ("{value!r}", lambda order: order),
            ("{value.customer}", lambda order: order),
            ("{value}", lambda order: [order]),
            ("{value[order]}", lambda order: {"order": order}),
            ("{value}", lambda order: SimpleLazyObject(lambda: order)),
        ],
    )
    def test_a_key_is_not_made_from_the_text_of_an_instance(self, key, wrap):
        @workflow(limit_key=key)
        def ship(value): ...

        with pytest.raises(InvalidOption, match=r"\.pk}"):
            ship.enqueue(wrap(Order.objects.create(customer=Customer.objects.create())))

    def test_neither_is_that_of_a_step(self):
        @workflow
        def sync(customer):
            step(name="push", limit_key="customer:{customer}")(lambda customer: None)(customer)

        run = sync.enqueue(Customer.objects.create())
        drain()
        with pytest.raises(InvalidOption, match=r"\{customer\.pk}"):
            run.result()


class TestNewArguments:
    @pytest.fixture
    def orders(self):
        return [Order.objects.create(customer=Customer.objects.create()) for _ in range(2)]

    @pytest.fixture
    def outbox(self):
        @step(atomic=True)
        def post(order):
            order.delete()
            return Order.objects.first()

        @workflow(limit_key="customer:{order.customer_id}")
        def outbox(order):
            if following := post(order):
                continue_as_new(following)

        return outbox

    @pytest.mark.parametrize("way", ["enqueue", "enqueue_many", "by_name"])
    def test_a_new_round_gets_its_key_although_the_old_row_is_gone(self, outbox, orders, way):
        key = f"customer:{orders[1].customer_id}"
        Limit.objects.hold(key, until=3600)
        if way == "enqueue_many":
            outbox.enqueue_many([((orders[0],), {})])
        elif way == "by_name":
            enqueue_by_name(outbox.name, orders[0])
        else:
            outbox.enqueue(orders[0])
        drain()
        assert (keys(), Order.objects.count()) == ([(key, None)], 1)

    def test_a_key_from_using_stays_even_if_it_equals_the_decorators(self, outbox, orders):
        key = f"customer:{orders[0].customer_id}"
        outbox.using(limit_key=key).enqueue(orders[0])
        drain()
        assert (keys(), Order.objects.count()) == ([(key, None)], 0)

    def test_an_ordered_run_goes_to_the_back_of_its_new_line(self):
        posted = []

        @workflow(limit_key="customer:{customer}", ordered=True)
        def post(customer, name, later=()):
            if name == "waiting":
                recv("go")
            step(name="post")(lambda: posted.append((customer, name)))()
            if later:
                continue_as_new(later[0], name, later[1:])

        waiting = post.enqueue(2, "waiting")
        post.enqueue(1, "moving", [2, 1])
        post.enqueue(1, "next")
        drain()
        assert posted == [(1, "moving"), (1, "next")]
        send(waiting, None, "go")
        drain()
        assert posted[2:] == [(2, "waiting"), (2, "moving"), (1, "moving")]
        assert not Turn.objects.exists()
