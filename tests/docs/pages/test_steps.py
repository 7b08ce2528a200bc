from unittest.mock import Mock, patch

import pytest
from django.contrib.auth.models import Group, User

from django_durable import Cancel, Fail, Status, control, step, workflow
from django_durable.exceptions import StepRetriesExhausted
from django_durable.testing import advance, crash_at, drain, fail_step, shift
from tests.testapp.models import Account, Owner

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    payments, warehouse = Mock(), Mock()
    payments.charge.return_value, payments.invoice.return_value = "charged", "invoiced"
    warehouse.ship.return_value = "shipped"
    return load_page("workflows/steps.md", payments=payments, warehouse=warehouse, models=Mock())


def drain_after(*delays):
    drain()
    for delay in delays:
        shift(delay)
        drain()


def test_a_step_waits_between_attempts_and_keeps_its_idempotency_key(page):
    page.payments.charge.side_effect = [ConnectionError, ConnectionError, "charged"]
    run = page.pay.enqueue(7)
    drain()
    assert run.status == "WAITING"
    drain_after(10, 20)
    assert (run.result(), run.steps()[0].attempts) == ("charged", 3)
    (key,) = {call.kwargs["idempotency_key"] for call in page.payments.charge.call_args_list}
    assert key


def test_errors_not_listed_in_retry_on_are_not_retried(page):
    page.payments.charge.side_effect = ValueError
    run = page.pay.enqueue(7)
    drain()
    assert (run.status, page.payments.charge.call_count) == ("ERROR", 1)


def test_a_workflow_can_catch_step_retries_exhausted(page):
    page.payments.charge.side_effect = ConnectionError
    failed, handled = page.pay.enqueue(7), page.pay_or_invoice.enqueue(8)
    drain_after(10, 20, 40)
    with pytest.raises(StepRetriesExhausted) as raised:
        failed.result()
    assert (raised.value.attempts, len(raised.value.errors)) == (4, 4)
    assert isinstance(raised.value.errors[-1], ConnectionError)
    assert handled.result() == "invoiced"


def test_automatic_and_manual_retries_both_continue_from_the_failed_step(page):
    with fail_step(page.ship, OSError, times=3):
        run = page.fulfil.enqueue(7)
        drain()
        assert run.status == "DELAYED"
        drain_after(60, 60)
    assert run.status == "ERROR"
    run.retry()
    drain()
    assert (run.result(), page.warehouse.reserve.call_count) == ("shipped", 1)


def test_retrying_a_run_does_not_repeat_a_failed_step_whose_error_the_workflow_caught(page):
    @workflow
    def sell():
        return page.pay_or_invoice.call(7), page.ship(7)

    page.payments.charge.side_effect = ConnectionError
    with fail_step(page.ship, OSError):
        run = sell.enqueue()
        drain_after(10, 20, 40)
    run.retry()
    drain()
    assert run.result() == ("invoiced", "shipped")
    assert (page.payments.charge.call_count, page.payments.invoice.call_count) == (4, 1)


def test_a_child_started_after_a_step_failed_gets_a_new_run_when_its_parent_is_retried(page):
    @workflow
    def sell():
        try:
            page.ship(7)
        finally:
            page.pay(7)

    with fail_step(page.ship, OSError):
        run = sell.using(id="order-7").enqueue()
        drain()
    run.retry()
    drain()
    assert {child.id for child in control.list_workflows(parent="order-7")} == {"order-7-2", "order-7-2.2"}
    assert page.payments.charge.call_count == 2


def test_a_delayed_run_is_found_by_its_id(page, capsys):
    page.run_snippet("pay.using")
    advance(590)
    assert page.run.result_now is None
    advance(10)
    page.run_snippet("retrieve(")
    assert capsys.readouterr().out == "charged\n"


def test_a_crash_repeats_the_charge_with_the_same_key(page):
    page.pay.enqueue(42)
    with crash_at(page.charge, when="after"):
        drain()
    first, second = page.payments.charge.call_args_list
    assert first == second


def test_a_crash_does_not_repeat_the_writes_of_the_atomic_step(page):
    page.Payment.objects.create.side_effect = lambda **fields: Group.objects.create(name="a unique row")
    run = page.pay.enqueue(42)
    with crash_at(page.mark_paid, when="after"):
        drain()
    assert (run.result(), Group.objects.count()) == ("charged", 1)


@pytest.mark.parametrize(("error", "status"), [(Fail, Status.FAILED), (Cancel, Status.CANCELLED)])
def test_a_step_can_end_its_run_without_being_retried(db, error, status):
    @step(atomic=True, max_attempts=3)
    def reserve():
        User.objects.create(username="ada")
        raise error("No credits are left.")

    run = workflow(name="reserves", max_attempts=3)(lambda: reserve()).enqueue()
    assert advance(60) == 1
    assert (run.status, User.objects.count()) == (status, 0)


def test_a_retried_step_credits_its_amount_once(page):
    errors = [ConnectionError()]
    save = Account.save

    def save_and_fail_once(account):
        save(account)
        if errors:
            raise errors.pop()

    account = Account.objects.create(owner=Owner.objects.create())
    page.top_up.enqueue(account, 5)
    with patch.object(Account, "save", save_and_fail_once):
        advance(1)
    assert (errors, Account.objects.get().balance) == ([], 5)
