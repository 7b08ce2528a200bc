"""A run that refers to a renamed model waits until DURABLE["RENAMED_MODELS"] maps the old label."""

from contextlib import contextmanager, suppress
from io import StringIO

import pytest
from django.core.management import CommandError, call_command

from django_durable import Status, continue_as_new, control, in_batches, recv, send, step, workflow
from django_durable.admin import enqueue_selection
from django_durable.checks import check_settings
from django_durable.exceptions import UnknownModel
from django_durable.testing import drain, shift
from tests.testapp.models import Customer, Order

pytestmark = pytest.mark.django_db

RENAMED = {"testapp.Basket": "shop.Cart", "shop.Cart": "testapp.Order"}


@pytest.fixture
def order():
    return Order.objects.create(customer=Customer.objects.create())


@contextmanager
def before_the_rename(settings):
    settings.DURABLE = {"RENAMED_MODELS": RENAMED}
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(Order._meta, "object_name", "Basket")
        patch.setattr(Order._meta, "model_name", "basket")
        yield
    settings.DURABLE = {}


def check_deploy():
    with suppress(CommandError):
        call_command("durable_replay", "--unfinished", stdout=(output := StringIO()))
        return ""
    return output.getvalue()


@pytest.mark.parametrize("place", ["argument", "result", "error", "message", "selection"])
def test_a_run_that_refers_to_a_renamed_model_waits_until_the_rename_is_configured(order, settings, place):
    refunds = []

    @step
    def refund():
        refunds.append(1)

    @step(undo=refund)
    def charge():
        if place == "error":
            raise KeyError(order)
        return order if place == "result" else None

    @step
    def ship(rows):
        pass

    @workflow
    def fulfil(row):
        try:
            row = charge() or row
        except KeyError as error:
            [row] = error.args
        row = recv() or row
        with suppress(Exception):
            return in_batches(row, ship) if place == "selection" else int(row == order)

    with before_the_rename(settings):
        if place == "selection":
            run = enqueue_selection(fulfil, Order.objects.all())
        else:
            run = fulfil.enqueue(order if place == "argument" else None)
        drain()
        send(run, order if place == "message" else None)
    assert "'testapp.Basket'" in check_deploy()
    drain()
    assert run.status == Status.DELAYED

    settings.DURABLE = {"RENAMED_MODELS": RENAMED}
    assert not check_deploy()
    shift(3600)
    drain()
    assert (run.result(), refunds) == (1, [])


def test_an_unstarted_run_with_a_renamed_model_is_delayed(order, settings):
    with before_the_rename(settings):
        run = workflow(name="read")(lambda order: order.pk).enqueue(order)
    assert "RENAMED_MODELS" in check_deploy()
    drain()
    assert run.status == Status.DELAYED


def test_a_run_is_delayed_if_its_model_argument_belongs_to_an_unconfigured_database(order):
    order._state.db = "archive"
    run = workflow(name="read")(lambda order: order.pk).enqueue(order)
    assert "'archive'" in check_deploy()
    drain()
    assert run.status == Status.DELAYED


@pytest.mark.django_db(transaction=True)
def test_a_run_is_delayed_while_the_table_of_its_model_argument_is_missing(order, execute):
    run = workflow(name="read")(lambda order: order.pk).enqueue(order)
    execute("ALTER TABLE testapp_order RENAME TO testapp_purchase")
    try:
        drain()
    finally:
        execute("ALTER TABLE testapp_purchase RENAME TO testapp_order")
    assert run.status == Status.DELAYED
    shift(3600)
    drain()
    assert run.result() == order.pk


def test_a_failure_handler_that_loads_a_renamed_model_waits_until_the_rename_is_configured(order, settings):
    handler = workflow(name="handler")(lambda run: run.arguments()["order"].pk)
    with before_the_rename(settings):
        run = workflow(name="buy", on_failure=handler)(lambda order: None).enqueue(order)
    run.cancel()
    drain()
    settings.DURABLE = {"RENAMED_MODELS": RENAMED}
    shift(3600)
    drain()
    assert run.follow_ups()[0].result() == order.pk


def test_the_deploy_check_finds_renamed_models_in_undo_arguments(order, settings):
    @step
    def refund(order):
        pass

    @step(undo=refund)
    def charge(order):
        pass

    with before_the_rename(settings):
        workflow(name="buy")(lambda: [charge(order), recv()]).enqueue()
        drain()
    assert "'testapp.Basket'" in check_deploy()


def test_an_instance_stays_linked_to_its_runs_after_its_model_is_renamed(order, settings):
    with before_the_rename(settings):
        run = workflow(name="wait")(lambda: recv()).using(about=order).enqueue()
    assert "'testapp.basket'" in check_deploy()

    settings.DURABLE = {"RENAMED_MODELS": RENAMED}
    assert not check_deploy()
    assert Order.objects.get(Order.runs.exists()).runs.get().id == run.id
    assert len(control.list_workflows(about=f"testapp.basket:{order.pk}")) == 1
    order.delete()
    assert run.status == Status.CANCELLED


def test_continue_as_new_unlinks_the_run_from_its_old_instance_even_after_a_model_rename(order, settings):
    with before_the_rename(settings):
        run = workflow(name="visit", about="order")(lambda order: continue_as_new(recv())).enqueue(order)
    settings.DURABLE = {"RENAMED_MODELS": RENAMED}
    send(run, order.customer)
    drain()
    assert (order.runs.count(), order.customer.runs.count()) == (0, 1)


@pytest.mark.parametrize(
    "renamed",
    [["a.B"], {"B": "testapp.Order"}, {"a.B": "a.C", "a.C": "a.B"}, {"testapp.Customer": "testapp.Order"}],
)
def test_the_system_check_reports_an_invalid_renamed_models_setting(settings, renamed):
    settings.DURABLE = {"RENAMED_MODELS": renamed}
    [error] = check_settings()
    settings.DURABLE = {}
    assert "RENAMED_MODELS" in error.msg


def test_loading_an_argument_of_a_renamed_model_raises_unknown_model(order, settings):
    with before_the_rename(settings):
        run = workflow(name="read")(lambda order: order.pk).enqueue(order)
    with pytest.raises(UnknownModel, match=r"testapp\.Basket"):
        run.arguments()["order"].refresh_from_db()
