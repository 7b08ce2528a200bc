"""A stopped run shows its line and its repair, and a worker finishes it once that advice is followed."""

import itertools
import json
import uuid
from html import unescape
from io import StringIO

import pytest
from django.core.management import call_command
from django.db import connection

from django_durable import (
    Status,
    control,
    deprecate_patch,
    patch,
    recv,
    send,
    step,
    uuid4,
    wait_first,
    workflow,
)
from django_durable.models import WorkflowStatus
from django_durable.testing import drain
from tests.admin.runs import PARKED, run_in
from tests.support.declarations import undeclare
from tests.support.lenient_runs import begin_in_0_12
from tests.support.run_page import page, shown
from tests.support.stopped_runs import deploy, release
from tests.testapp.models import Ledger

pytestmark = [pytest.mark.django_db(transaction=True), pytest.mark.slow]

reserve = step(name="repairs.reserve", undo=release)(lambda: None)
charge = step(name="repairs.charge")(lambda token=None: Ledger.objects.create(step="charged").pk)
ship = step(name="repairs.ship")(lambda token=None: Ledger.objects.create(step="shipped").pk)


def work():
    call_command("run_queues", "--burst", stdout=StringIO(), stderr=StringIO())


def wake(run):
    send(run.id, None)
    work()


@pytest.fixture
def read_advice(admin_client):
    def read(run, *expected):
        """Assert that the top of the run's page and the command both have these texts."""
        output = StringIO()
        call_command("durable_runs", "show", run.id, stdout=output)
        notice = admin_client.get(page(run)).text.partition('class="durable-error"')[2].partition("</p>")[0]
        for text in (unescape(notice), output.getvalue()):
            assert [each for each in expected if each not in text] == [], text

    return read


def try_again(run):
    control.set_delay(run.id, delay=0)
    work()


def assert_charged_once(run):
    assert (run.status, Ledger.objects.filter(step="charged").count()) == (Status.SUCCEEDED, 1)


def original(number):
    return reserve(), charge(), recv()


@pytest.mark.parametrize(
    ("changed", "error", "advice"),
    [
        (lambda number: (reserve(), ship(), charge(), recv()), "UnexpectedStep", "restore the old code"),
        (lambda number: reserve(), "CallLeftBehind", "restore the old code"),
        (lambda number: (reserve(), 1 / 0), "ReplayFailed", "restore the old code"),
        (lambda number, tenant: None, "ArgumentMismatch", "Restore the function's old parameters"),
        (lambda number: (reserve(), charge(1)), "ArgumentsChanged", "durable_runs accept"),
        (lambda number: (reserve(), Ledger.objects.count()), "NeedsStep", "Move it into a @step"),
    ],
)
def test_a_run_with_an_undo_continues_with_the_old_code(read_advice, changed, error, advice):
    run = deploy(original).enqueue(1)
    work()
    deploy(changed)
    wake(run)
    assert run.status == Status.DELAYED
    read_advice(run, error, f"test_repairs.py:{changed.__code__.co_firstlineno}", advice)
    deploy(original)
    try_again(run)
    assert_charged_once(run)


def test_a_run_that_an_earlier_release_has_stopped_shows_its_error(read_advice):
    run = deploy(original).enqueue(1)
    work()
    deploy(lambda number: ship())
    wake(run)
    unmarked = run.record.error.replace('"beside":{"stopped"', '"beside":{"other"')
    WorkflowStatus.objects.update(error=unmarked)
    read_advice(run, "UnexpectedStep", "restore the old code")


def test_a_removed_patch_is_deprecated(read_advice):
    run = deploy(lambda: (reserve(), patch("new"), charge(), recv())).enqueue()
    work()
    deploy(lambda: (reserve(), charge(), recv()))
    wake(run)
    read_advice(run, "UnknownPatch", "test_repairs.py:", "deprecate_patch('new')")
    deploy(lambda: (reserve(), deprecate_patch("new"), charge(), recv()))
    try_again(run)
    assert_charged_once(run)


def test_a_random_id_is_refused_before_it_is_used(read_advice):
    run = deploy(lambda: (reserve(), charge(uuid.uuid4()))).enqueue()
    work()
    read_advice(run, "NeedsStep", "this package's uuid4()")
    deploy(lambda: (reserve(), charge(uuid4())))
    try_again(run)
    assert_charged_once(run)


@pytest.mark.parametrize("is_from_0_12", [False, True])
def test_a_varying_value_is_accepted_and_new_runs_get_it_from_a_step(read_advice, is_from_0_12):
    vary = (lambda: str(uuid.uuid4())) if is_from_0_12 else itertools.count().__next__
    run = deploy(lambda: (reserve(), charge(vary()), recv())).enqueue()
    if is_from_0_12:
        begin_in_0_12(run)
    work()
    wake(run)
    read_advice(run, "ArgumentsChanged", "accept it for this run", "from a step under a patch()")
    make = step(name="repairs.make")(lambda: vary())
    order = deploy(lambda: (reserve(), charge(make() if patch("token") else vary()), recv()))
    call_command("durable_runs", "accept", run.id, "--noinput", stdout=StringIO())
    work()
    assert_charged_once(run)
    new = order.enqueue()
    work()
    wake(new)
    assert new.status == Status.SUCCEEDED


def test_calls_that_depend_on_a_varying_value_get_a_patch(read_advice):
    vary = itertools.chain([True], itertools.repeat(False)).__next__
    run = deploy(lambda: (reserve(), charge() if vary() else ship(), recv())).enqueue()
    work()
    wake(run)
    read_advice(run, "UnexpectedStep", "under a patch(), and let the old branch make the recorded calls")
    decide = step(name="repairs.decide")(lambda: vary())
    deploy(lambda: (reserve(), charge() if not patch("decided") or decide() else ship(), recv()))
    try_again(run)
    assert_charged_once(run)


def test_a_run_that_awaits_a_refused_one_says_to_retry_that(admin_client, read_advice):
    awaited = deploy(lambda: Ledger.objects.count(), "awaited").enqueue()
    run = deploy(lambda: (reserve(), awaited.result(), charge())).enqueue()
    work()
    read_advice(run, "NeedsStep")
    (reason,) = [each for each in control.why_waiting(run.id) if each.runs]
    assert (reason.runs, "retry it" in reason.todo) == ((awaited.id,), True)
    deploy(lambda: ship(), "awaited")
    awaited.retry()
    work()
    try_again(run)
    assert_charged_once(run)


def pass_on(execute, *arguments):
    return execute(*arguments)


def test_a_refused_query_has_its_own_line_under_an_execute_wrapper(read_advice):
    def order():
        Ledger.objects.count()

    run = deploy(order).enqueue()
    connection.execute_wrappers.insert(0, pass_on)
    try:
        drain()
    finally:
        connection.execute_wrappers.remove(pass_on)
    read_advice(run, f"({__file__}:{order.__code__.co_firstlineno + 1})")


def test_a_query_in_shared_code_also_has_the_line_of_the_workflow(read_advice):
    def count():
        return Ledger.objects.count()

    def order():
        count()

    run = deploy(order).enqueue()
    work()
    read_advice(run, *(f"{__file__}:{each.__code__.co_firstlineno + 1}" for each in (count, order)))


def test_a_quarantined_run_is_resumed_from_its_page(admin_client):
    run = run_in(PARKED, does=charge)
    context = shown(admin_client, run)
    assert "Fix that, then resume it" in context["problems"][0].outlook
    admin_client.post(context["buttons"][0].address)
    work()
    assert_charged_once(WorkflowStatus.objects.get(pk=run.id))


@step
def refund():
    if not Ledger.objects.filter(step="repaired").exists():
        raise ConnectionError("The bank is down.")
    Ledger.objects.create(step="refunded")


def test_a_failed_undo_is_retried_from_the_page_of_its_run(admin_client):
    pay = step(name="repairs.pay", undo=refund)(lambda: None)
    run = deploy(lambda: (pay(), 1 / 0)).enqueue()
    work()
    context = shown(admin_client, run)
    assert "was not undone, because refund failed" in context["follow_ups"][0]["undos"][0]
    assert "The bank is down." in admin_client.get(page(WorkflowStatus.objects.exclude(pk=run.id).get())).text
    Ledger.objects.create(step="repaired")
    admin_client.post(context["buttons"][0].address)
    work()
    assert "was undone by refund" in shown(admin_client, run)["follow_ups"][0]["undos"][0]
    assert Ledger.objects.filter(step="refunded").count() == 1


def test_a_changed_wait_first_names_its_line():
    child = workflow(name="test.child")(lambda: 1)
    first, second = child.enqueue(), child.enqueue()
    run = workflow(name="test.race")(lambda: (wait_first(first), recv())).enqueue()
    drain()
    undeclare("test.race")
    workflow(name="test.race")(lambda: (wait_first(second), recv()))
    send(run, 1)
    drain()
    assert "test_repairs.py:" in json.loads(run.record.error)["message"]
