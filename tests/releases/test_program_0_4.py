"""The program against 0.4.0: rows, retention, task retries and new flags. Leave it as it is.

Its Celery tasks are in `celery_project`, and its serializer is in `stored_encrypted.py`.
"""

from __future__ import annotations

from datetime import timedelta
from io import StringIO
from uuid import UUID

import pytest
from django.contrib import admin
from django.core.management import call_command, load_command_class
from django.test import override_settings

import django_durable as durable
from django_durable import control, exceptions, signals, step, workflow
from django_durable.admin import RunsPanel
from django_durable.models import Limit
from django_durable.tasks import Retry, TaskContext, task
from django_durable.testing import drain, shift
from tests.testapp.models import Customer, Order

pytestmark = [pytest.mark.django_db, pytest.mark.filterwarnings("default::DeprecationWarning")]
HOUR = timedelta(hours=1)
TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
refunds = []


@step
def refund(amount, step_result=None, step_idempotency_key=""):
    refunds.append((amount, step_result == step_idempotency_key))


@step(undo=refund)
def charge(amount, idempotency_key=""):
    return idempotency_key


@workflow(about="order", keep=HOUR)
def fulfil(order):
    charge.using(timeout=HOUR)(5)
    return durable.recv()


@workflow
def listen():
    return durable.wait_first(topics=["yes", "no"], timeout=HOUR)


@workflow
async def listen_async():
    return await durable.await_first(topics=["yes", "no"], timeout=HOUR)


with override_settings(TASKS=TASKS):

    @task(name="program.poll", aliases=["program.old_poll"], takes_context=True, max_attempts=2, keep=HOUR)
    def poll(context: TaskContext, key):
        if not context.is_last_attempt:
            raise Retry(after=HOUR)
        return [context.task_result.id, context.max_attempts, isinstance(key, UUID)]


@pytest.fixture
def order():
    return Order.objects.create(customer=Customer.objects.create())


def command(line):
    output = StringIO()
    call_command(*line.split(), stdout=output)
    return output.getvalue()


def test_a_row_lists_its_runs_and_deleting_it_undoes_them(order):
    refunds.clear()
    run = fulfil.using(about=order.customer, keep=2 * HOUR).enqueue(order)
    drain()
    assert isinstance(Order.runs, durable.Runs)
    assert list(order.runs.active()) == control.list_workflows(about=order.customer) == [run.record]
    assert Order.objects.get(Order.runs.exists(status="waiting")) == order
    assert run.id in command(f"durable_runs list --about testapp.order:{order.pk} --format json")
    order.delete()
    drain()
    assert (run.status, refunds) == ("CANCELLED", [(5, True)])


def test_the_admin_page_of_a_row_shows_its_runs(order, rf, admin_user):
    class OrderAdmin(RunsPanel, admin.ModelAdmin):
        pass

    run = fulfil.enqueue(order)
    request = rf.get("/")
    request.user = admin_user
    assert run.id in OrderAdmin(Order, admin.site).change_view(request, str(order.pk)).rendered_content


@pytest.mark.parametrize("function", [listen, listen_async])
def test_wait_first_takes_topics_and_a_timeout(function):
    answered, ignored = function.enqueue(), function.enqueue()
    durable.send(answered, None, "no")
    drain()
    shift(HOUR)
    drain()
    assert (answered.result(), ignored.result()) == ("no", None)


def test_a_task_keeps_types_and_asks_for_a_retry(settings):
    settings.TASKS = TASKS
    result = poll.enqueue(UUID(int=1))
    drain()
    shift(HOUR)
    drain()
    result.refresh()
    assert result.return_value == [result.id, 2, True]


def test_the_command_rewinds_a_run():
    run = listen.enqueue()
    durable.send(run, None, "yes")
    drain()
    command(f"durable_runs rewind {run.id} --to-step 1 --noinput")
    assert run.status == "ENQUEUED"


def test_a_limit_takes_the_options_of_a_queue():
    command("durable_limits set mail --concurrency 2 --rate-limit 5 --rate-period 60")
    Limit.objects.set("post", concurrency=2, rate_limit=5, rate_period=60)
    assert list(Limit.objects.values_list("max_running", "max_starts")) == [(2, 5), (2, 5)]


def test_the_worker_accepts_preload():
    parser = load_command_class("django_durable", "run_queues").create_parser("manage.py", "run_queues")
    assert parser.parse_args(["--processes", "2", "--preload"]).preload


def test_a_receiver_hears_that_the_code_is_loaded():
    heard = []

    def receiver(**_):
        heard.append(list(control.databases()))

    signals.code_loaded.connect(receiver)
    try:
        command("migrate")
    finally:
        signals.code_loaded.disconnect(receiver)
    assert heard[0] == ["default"]


def test_new_exceptions_are_caught_by_their_base_classes():
    assert issubclass(exceptions.ArgumentMismatch, TypeError)
    assert issubclass(exceptions.MalformedPayload, exceptions.PayloadUnreadable)
    assert issubclass(exceptions.ReplayFailed, exceptions.UnexpectedStep)
    assert issubclass(exceptions.StepNotLoaded, exceptions.StepProcessDied)
    assert issubclass(exceptions.WorkerStopping, exceptions.ControlFlow)
