"""Runs linked to a model instance with `about`: finding them, and cancelling them on delete."""

from datetime import timedelta
from functools import partial
from io import StringIO
from uuid import uuid4

import pytest
from asgiref.sync import async_to_sync
from django.contrib.auth.models import Group
from django.core.management import CommandError, call_command
from django.db import connection, connections, models, transaction
from django.db.models.signals import pre_delete
from django.test.utils import CaptureQueriesContext, isolate_apps

from django_durable import (
    Options,
    Runs,
    Status,
    continue_as_new,
    control,
    enqueue_by_name,
    recv,
    schedules,
    send,
    step,
    workflow,
)
from django_durable.checks import check_cascades
from django_durable.exceptions import InvalidOption, TransitionRefused
from django_durable.models import WorkflowStatus
from django_durable.runs.headers import read_keep
from django_durable.tasks import task
from tests.support.sent_statements import texts
from tests.testapp.models import Customer, Order, Place, Restaurant, RushOrder

pytestmark = pytest.mark.django_db


@pytest.fixture
def customer():
    return Customer.objects.create()


@pytest.fixture
def order(customer):
    return Order.objects.create(customer=customer)


@pytest.fixture
def fulfil():
    @workflow(name="fulfil", about="order", schedulable=True)
    def fulfil(order=None):
        recv("paid")

    return fulfil


def ids(runs):
    return {run.id for run in runs}


def create_table(name, **fields):
    meta = type("Meta", (), {"app_label": "testapp"})
    model = type(name, (models.Model,), {"__module__": __name__, "Meta": meta, "runs": Runs(), **fields})
    with connection.schema_editor() as editor:
        editor.create_model(model)
    return model


def test_control_functions_accept_the_runs_linked_to_a_model_instance(fulfil, order):
    first, second = fulfil.enqueue(order), fulfil.enqueue(order)
    assert control.cancel(order.runs.first()) == [second.id]
    assert control.cancel(order.runs.active()) == [first.id]
    assert control.resume(control.list_workflows(about=order)) == [second.id, first.id]


@pytest.mark.parametrize(
    "delete", [lambda runs: runs.delete(), lambda runs: async_to_sync(runs.all().adelete)()]
)
def test_calling_delete_on_an_instances_runs_deletes_only_the_finished_ones(fulfil, order, delete):
    waiting, cancelled = fulfil.enqueue(order), fulfil.enqueue(order)
    cancelled.cancel()
    assert delete(order.runs) == (1, {"durable.WorkflowStatus": 1})
    assert ids(order.runs) == {waiting.id}
    assert delete(order.runs.filter(status="cancelled")) == (0, {})
    with pytest.raises(TransitionRefused):
        delete(order.runs)


def test_an_instance_lists_the_runs_that_are_linked_to_it(fulfil, order, customer):
    other = Order.objects.create(customer=customer)
    first, second = fulfil.enqueue(order), fulfil.using(about=customer).enqueue(order=order)
    fulfil.enqueue(other)
    fulfil.enqueue()
    first.cancel()

    assert [run.id for run in order.runs] == [second.id, first.id]
    assert ids(order.runs.active()) == ids(customer.runs) == {second.id}
    assert async_to_sync(order.runs.acount)() == 2
    assert len(control.list_workflows(about=[other, customer])) == 2
    assert control.list_workflows(about=[]) == []


def test_equivalent_references_to_an_instance_find_the_same_runs(fulfil, order, customer):
    run = fulfil.using(about=Customer(pk=customer.pk.hex.upper())).enqueue(RushOrder.objects.get())
    for row in (order, customer, f"testapp.Order:0{order.pk}", f"testapp.customer:{customer.pk}"):
        assert ids(control.list_workflows(about=row)) == {run.id}


def test_a_queryset_can_be_filtered_by_linked_runs(fulfil, order, customer):
    other = Order.objects.create(customer=customer)
    fulfil.using(about=customer).enqueue(order).cancel()
    fulfil.enqueue(other)

    assert list(Order.objects.filter(Order.runs.exists(status="CANCELLED"))) == [order]
    assert list(RushOrder.objects.filter(~RushOrder.runs.exists(status="cancelled"))) == [other]
    assert list(Order.objects.exclude(Order.runs.exists(status="CANCELLED"))) == [other]
    assert Order.objects.filter(Order.runs.exists(status="CANCELLED") | models.Q(pk=other.pk)).count() == 2
    assert Customer.objects.annotate(is_busy=Customer.runs.exists()).get().is_busy
    with pytest.raises(InvalidOption, match="status"):
        Order.runs.exists(staus="ERROR")


def test_enqueue_many_links_each_run_to_its_own_instance(fulfil, order, customer, drain):
    other = Order.objects.create(customer=customer)
    calls = [((order,), {}), ((other,), {}), ((), {})]

    @workflow
    def parent():
        fulfil.enqueue_many(calls)

    fulfil.enqueue_many(calls)
    parent.using(about=customer).enqueue()
    drain()
    assert (order.runs.count(), other.runs.count(), customer.runs.count()) == (2, 2, 4)


def test_linked_instances_are_inherited_by_child_runs_forks_undos_and_failure_handlers(
    order, drain, settings
):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}

    @step
    def release():
        pass

    @step(undo=release)
    def reserve():
        pass

    @workflow
    async def child():
        pass

    @workflow
    def handler(run):
        child()

    @workflow(about="order", on_failure=handler)
    def parent(order):
        reserve()
        child.using(id="chosen").enqueue()
        raise ValueError

    run = parent.enqueue(order)
    drain()
    control.fork(run)
    assert order.runs.count() == WorkflowStatus.objects.count() == 6


def test_continue_as_new_with_another_instance_links_the_run_to_it(order, customer, drain):
    following = Order.objects.create(customer=customer)

    @workflow(about="order")
    def visit(order):
        continue_as_new(recv("next"))

    run = visit.using(about=customer).enqueue(order)
    send(run, following, "next")
    drain()
    assert (ids(order.runs), ids(following.runs), ids(customer.runs)) == (set(), {run.id}, {run.id})
    send(run, 7, "next")
    drain()
    with pytest.raises(InvalidOption, match="argument 'order'"):
        run.result()


def test_a_child_can_be_linked_to_a_model_argument_whose_row_has_been_deleted(customer, drain):
    @workflow(about="customer")
    def child(customer):
        return "done"

    @workflow
    def parent(customer):
        return child(customer)

    run = parent.enqueue(customer)
    Customer.objects.all().delete()
    drain()
    assert run.result() == "done"
    assert customer.runs.count() == 1


def notify(order=None):
    pass


def test_tasks_can_be_linked_to_instances(order, customer, drain, settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    declared = task(about="order")(notify)
    monkeypatch.setitem(globals(), "notify", declared)

    @workflow(about="order")
    def parent(order):
        declared.enqueue()

    result = declared.using(about=customer).enqueue(order)
    parent.enqueue(order)
    drain()
    assert ids(customer.runs) == {result.id}
    assert [run.status for run in order.runs] == [Status.SUCCESS] * 3


def test_enqueue_by_name_applies_the_about_and_keep_options_of_a_known_workflow(order, customer):
    @workflow(about="order", keep=timedelta(hours=1))
    def fulfil(order):
        pass

    plain = enqueue_by_name(fulfil.name, order)
    changed = enqueue_by_name(
        fulfil.name, order=order, options=Options(about=customer, keep=timedelta(minutes=1))
    )
    assert [read_keep(run.record.headers).seconds for run in (plain, changed)] == [3600, 60]
    assert (ids(order.runs), ids(customer.runs)) == ({plain.id, changed.id}, {changed.id})


def test_scheduled_runs_are_linked_to_the_instances_in_their_arguments(fulfil, order):
    schedules.set("daily", fulfil, every=86_400, args=[order])
    run = schedules.run_now("daily")
    assert ids(order.runs) == {run.id}


def test_commands_can_filter_runs_by_linked_instance(fulfil, order):
    run, other, output = fulfil.enqueue(order), fulfil.enqueue(), StringIO()
    call_command(
        "durable_runs", "cancel", "--about", f"testapp.order:{order.pk}", "--noinput", stdout=StringIO()
    )
    assert (run.status, other.status) == (Status.CANCELLED, Status.ENQUEUED)
    call_command("durable_runs", "show", run.id, stdout=output)
    assert f"about: testapp.order:{order.pk}" in output.getvalue()
    with pytest.raises(CommandError, match="such as"):
        call_command("durable_runs", "list", "--about", "7")


@pytest.mark.parametrize("row", [7, "order", "shop.nothing:7", "testapp.order:x", Order(), Order, [[]]])
def test_the_about_option_accepts_only_model_instances(fulfil, row):
    with pytest.raises(InvalidOption, match="model instance"):
        fulfil.using(about=row)
    with pytest.raises(InvalidOption, match="argument 'order'"):
        fulfil.enqueue(row)


def test_an_invalid_about_or_on_delete_option_is_rejected_at_declaration(order):
    for about in ("ordre", order):
        with pytest.raises(InvalidOption, match="must name a parameter"):
            workflow(about=about)(lambda order: None)
    with pytest.raises(InvalidOption, match="on_delete"):
        Runs(on_delete=models.CASCADE)


@isolate_apps("tests.testapp")
def test_a_check_names_each_key_through_which_the_database_would_delete_a_linked_row(monkeypatch):
    def create_model(name, **fields):
        meta = type("Meta", (), {"app_label": "testapp"})
        return type(name, (models.Model,), {"__module__": __name__, "Meta": meta, **fields})

    owner = create_model("Owner", parent=models.ForeignKey("self", models.DB_CASCADE))
    plan = create_model("Plan", owner=models.ForeignKey(owner, models.DB_CASCADE), runs=Runs())
    create_model("Seat", plan=models.ForeignKey(plan, models.CASCADE), runs=Runs(on_delete="cancel"))
    create_model("Note", plan=models.ForeignKey(plan, models.DB_SET_NULL), runs=Runs(on_delete="cancel"))
    monkeypatch.setattr("django_durable.checks.apps", owner._meta.apps)
    assert [str(each.obj) for each in check_cascades()] == ["testapp.Plan.owner", "testapp.Owner.parent"]


@isolate_apps("tests.testapp")
def test_a_run_can_be_linked_to_an_instance_with_a_composite_key(fulfil):
    columns = {"row": models.IntegerField(), "letter": models.TextField()}
    model = create_table("Seat", pk=models.CompositePrimaryKey(*columns), **columns)
    seat, _ = model.objects.bulk_create([model(row=1, letter="A"), model(row=1, letter="B")])
    run = fulfil.using(about=seat).enqueue()
    assert ids(seat.runs) == {run.id}
    assert list(model.objects.filter(model.runs.exists())) == [seat]


@pytest.mark.parametrize(
    ("field", "value", "spelling"),
    [
        (partial(models.DecimalField, max_digits=12, decimal_places=8), "0.00000010", "1e-7"),
        (models.DateTimeField, "2030-01-01T12:00Z", "2030-01-01T14:00+02:00"),
        (models.DateField, "2030-01-01", "2030-1-1"),
        (models.GenericIPAddressField, "2001:db8::1", "2001:0DB8:0::1"),
        (models.FloatField, 1e15, "1000000000000000.0"),
        (models.FloatField, 1.5e-7, "0.00000015"),
        (models.TimeField, "09:30:00.5", "9:30:00.500"),
        (models.DurationField, timedelta(days=-2, microseconds=5), "-172799.999995"),
        (models.BooleanField, True, "1"),
        (models.BinaryField, b"\xff" * 60, "/" * 80),
    ],
    ids=["decimal", "datetime", "date", "address", "large", "small", "time", "duration", "boolean", "binary"],
)
@isolate_apps("tests.testapp")
def test_a_run_can_be_linked_to_an_instance_with_a_primary_key_such_as_a_decimal_or_datetime(
    fulfil, field, value, spelling
):
    parent = create_table("Parent", key=field(primary_key=True))
    child = create_table("Child", parent=models.OneToOneField(parent, models.CASCADE, primary_key=True))
    child.objects.create(parent=parent.objects.create(pk=value))
    for model in (parent, child):
        run = fulfil.using(about=model(pk=spelling)).enqueue()
        assert ids(model.objects.get(model.runs.exists()).runs) == {run.id}


@isolate_apps("tests.testapp")
def test_a_proxy_model_can_add_the_runs_attribute_to_another_apps_model(fulfil):
    def declare_proxy(name, **attributes):
        meta = type("Meta", (), {"proxy": True, "app_label": "testapp"})
        return type(name, (account,), {"__module__": __name__, "Meta": meta, **attributes})

    account = create_table("Login")
    proxies = [
        declare_proxy("Earlier"),
        declare_proxy("Member", runs=Runs(on_delete="cancel")),
        declare_proxy("Later"),
    ]
    for model in (account, *proxies):
        run = fulfil.enqueue(account.objects.create())
        model.objects.all().delete()
        assert run.status == Status.CANCELLED


@pytest.mark.parametrize(
    "delete",
    [
        lambda: Order.objects.get().delete(),
        lambda: RushOrder.objects.all().delete(),
        lambda: Customer.objects.all().delete(),
    ],
    ids=["instance", "proxy", "cascade"],
)
def test_deleting_a_row_cancels_its_runs_in_the_same_transaction(fulfil, order, customer, drain, delete):
    run, other = fulfil.enqueue(order), fulfil.using(about=customer).enqueue()
    drain()
    with transaction.atomic():
        delete()
        assert (run.status, other.status) == (Status.CANCELLED, Status.WAITING)
        transaction.set_rollback(True)
    assert run.status == Status.WAITING


def test_a_bulk_delete_cancels_the_runs_linked_to_all_its_rows_in_one_statement(fulfil, customer):
    def list_statements(rows):
        orders = Order.objects.bulk_create(Order(customer=customer) for _ in range(rows))
        fulfil.enqueue_many([((order,), {}) for order in orders])
        with CaptureQueriesContext(connection) as queries:
            Order.objects.all().delete()
        # Django deletes the rows themselves a hundred at a time.
        return [text for text in texts(queries) if not text.startswith("DELETE")]

    few, many = list_statements(2), list_statements(1001)
    assert len(few) == len(many)
    assert sum("SET status = 'CANCELLED'" in text for text in many) == 1
    assert not WorkflowStatus.objects.active().exists()


def test_a_failed_delete_does_not_cause_the_next_delete_to_cancel_the_wrong_runs(fulfil, order, customer):
    def refuse(**kwargs):
        raise PermissionError

    run, other = fulfil.enqueue(order), Order.objects.create(customer=customer)
    pre_delete.connect(refuse, Order)
    with pytest.raises(PermissionError), transaction.atomic():
        order.delete()
    pre_delete.disconnect(refuse, Order)
    other.delete()
    assert run.status == Status.ENQUEUED


def test_deleting_an_instance_does_not_cancel_undos_or_failure_handlers(order, drain):
    @step
    def release(name):
        Group.objects.create(name=name)

    @step(undo=release)
    def reserve(name):
        pass

    @workflow
    def apologize():
        recv("written")

    @workflow
    def handler(run):
        apologize()

    @workflow(on_failure=handler)
    def fulfil(name):
        reserve(name)
        recv("paid")

    earlier = fulfil.using(about=order).enqueue("earlier")
    later = fulfil.using(about=order).enqueue("later")
    drain()
    earlier.cancel()
    drain()
    Order.objects.all().delete()
    drain()
    assert ids(order.runs.filter(status=Status.CANCELLED)) == {earlier.id, later.id}
    assert {group.name for group in Group.objects.all()} == {"earlier", "later"}
    assert order.runs.active().count() == 4


def test_a_run_that_deletes_its_linked_instance_cancels_neither_itself_nor_its_parent(fulfil, order, drain):
    @step(atomic=True)
    def remove(order):
        order.delete()

    @workflow
    def child(order):
        remove(order)
        return "removed"

    @workflow(about="order")
    def parent(order):
        return child(order)

    other, run = fulfil.enqueue(order), parent.enqueue(order)
    drain()
    assert (run.result(), other.status) == ("removed", Status.CANCELLED)


def test_tenants_do_not_share_the_runs_of_an_instance(fulfil, order, settings, monkeypatch):
    settings.TENANT_APPS = ["tests.testapp"]
    group = Group.objects.create(name=str(uuid4()))
    monkeypatch.setitem(vars(connections["default"]), "schema_name", "acme")
    run = fulfil.using(about=group).enqueue(order)
    assert Order.objects.filter(Order.runs.exists()).exists()

    connection.schema_name = "globex"
    Order.objects.all().delete()
    assert not order.runs.exists()
    assert run.status == Status.ENQUEUED
    for row in (group, f"acme/testapp.order:{order.pk}"):
        assert ids(control.list_workflows(about=row)) == {run.id}


def test_rows_with_equal_pks_in_two_databases_share_runs_only_if_one_database_is_a_replica(
    fulfil, order, settings
):
    class Router:
        def db_for_read(self, model, **hints):
            return "other" if model is Order else None

        def db_for_write(self, model, **hints):
            return "default"

    fulfil.enqueue(order)
    order._state.db = "other"
    assert not order.runs.exists()
    settings.DATABASE_ROUTERS = [Router()]
    assert order.runs.exists()


@pytest.mark.parametrize(
    "route",
    [
        lambda row: row._state.db.removesuffix("_replica") if isinstance(row, Order) else "default",
        lambda row: "eu" if getattr(row, "customer_id", True) is None else "default",
    ],
    ids=["by database", "by field"],
)
def test_deleting_a_row_does_not_cancel_the_runs_of_a_row_with_the_same_pk_in_another_shard(
    fulfil, order, settings, drain, route
):
    class Router:
        def db_for_write(self, model, instance=None, **hints):
            return route(instance)

        def db_for_read(self, model, instance=None, **hints):
            return "eu_replica" if instance is not None and instance._state.db == "eu" else None

    settings.DATABASE_ROUTERS = [Router()]
    twin = Order(pk=order.pk)
    twin._state.db = "eu_replica"
    other = fulfil.using(about=twin).enqueue()
    parent = workflow(name="parent")(lambda order: fulfil.enqueue(order).id).enqueue(order)
    drain()
    assert ids(Order.objects.get(Order.runs.exists()).runs) == {parent.result()}
    assert ids(control.list_workflows(about=f"@eu/testapp.order:{order.pk}")) == {other.id}
    twin.delete(using="default")
    assert (order.runs.get().status, other.status) == (Status.CANCELLED, Status.WAITING)


def test_a_run_that_deletes_its_linked_instance_cancels_no_run_in_its_own_tree(fulfil, order, drain):
    @step(atomic=True)
    def remove():
        Order.objects.all().delete()

    @workflow
    def branch():
        fulfil()

    @workflow
    def remover():
        child = branch.enqueue()
        recv()
        remove()
        child.result()

    @workflow
    def parent():
        remover.using(id="remover").enqueue()
        branch()

    parent.using(about=order).enqueue()
    branch.using(about=order, id="other").enqueue()
    drain()
    send("remover", None)
    drain()
    assert ids(order.runs.filter(status=Status.CANCELLED)) == {"other", "other-1"}
    assert order.runs.active().count() == 6


def test_parent_and_child_models_in_multi_table_inheritance_share_their_linked_runs(fulfil):
    as_child, as_parent = Restaurant.objects.create(), Restaurant.objects.create()
    runs = fulfil.enqueue(as_child), fulfil.enqueue(Place.objects.get(pk=as_parent.pk))
    Restaurant.objects.create()
    for model in (Place, Restaurant):
        rows = model.objects.filter(model.runs.exists()).order_by("pk")
        assert [row.runs.get().id for row in rows] == [run.id for run in runs]
    Restaurant.objects.all().delete()
    assert {run.status for run in runs} == {Status.CANCELLED}


def test_delete_with_keep_parents_cancels_only_the_runs_linked_to_the_child_model(fulfil):
    child, parent = fulfil.enqueue(Restaurant.objects.create()), fulfil.enqueue(Place.objects.get())
    Restaurant.objects.get().delete(keep_parents=True)
    assert (child.status, parent.status) == (Status.CANCELLED, Status.ENQUEUED)


@isolate_apps("tests.testapp")
def test_parent_and_child_models_list_the_same_runs_even_if_their_primary_keys_differ(fulfil):
    parent = create_table("Parent")

    class Child(parent):
        code = models.IntegerField(primary_key=True)

        class Meta:
            app_label = "testapp"

    with connection.schema_editor() as editor:
        editor.create_model(Child)
    child, other = Child.objects.create(id=1, code=2), parent.objects.create(id=2)
    runs = [fulfil.enqueue(parent.objects.get(id=1))]
    assert Child.objects.get(Child.runs.exists()) == child
    runs.append(fulfil.enqueue(child))
    assert ids(child.runs) == ids(parent.objects.get(id=1).runs) == ids(runs)
    assert not other.runs.exists()


def test_deleting_a_row_sends_no_query_for_linked_runs_if_the_database_is_not_postgresql(order, monkeypatch):
    with monkeypatch.context() as patch, CaptureQueriesContext(connection) as queries:
        patch.setitem(vars(connections["default"]), "vendor", "sqlite")
        order.delete()
    assert [text.split()[0] for text in texts(queries)] == ["DELETE"]
