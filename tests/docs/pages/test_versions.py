from unittest.mock import Mock

import pytest
from django.core.management import CommandError, call_command

from django_durable import continue_as_new, control, patch, recv, send, step, workflow
from django_durable.testing import drain
from tests.docs.blocks import blocks
from tests.support.declarations import undeclare

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    return load_page("workflows/versions.md", payments=Mock(), fraud=Mock())


@pytest.fixture
def old_run(page):
    """A run of the first version, which is waiting for its message."""
    run = page.fulfil.enqueue(1)
    drain()
    return run


def finish(*runs):
    for run in runs:
        send(run.id, None, "packed")
    drain()
    return {run.status for run in runs}


def test_replay_reports_a_mismatch_when_new_code_inserts_a_step(page, old_run):
    assert control.replay(old_run.id).fits
    page.run_snippet("# Breaks", __name__="shop.workflows")
    report = str(control.replay(old_run.id).divergence)
    assert "check_fraud" in report
    assert "charge" in report
    assert finish(old_run) == {"ERROR"}


def test_durable_replay_lists_the_runs_that_do_not_match(page, capsys):
    for number in range(1, 6):
        page.fulfil.using(id=f"order-{number}").enqueue(number)
    drain()
    page.run_snippet("# Breaks", __name__="shop.workflows")
    with pytest.raises(CommandError, match="does not match 5 of 5 unfinished runs"):
        call_command("durable_replay", "--unfinished")
    assert capsys.readouterr().out.strip().splitlines() == [
        "shop.workflows.fulfil: 5 runs",
        "  the history has 'charge', but the code calls 'check_fraud'",
        "  order-1, order-2, order-3 and 2 more",
    ]


def test_a_step_guarded_by_patch_is_called_only_in_new_runs(page, old_run):
    page.run_snippet("# Breaks", __name__="shop.workflows")
    page.run_snippet("if patch(")
    assert control.replay(old_run.id).fits
    assert finish(old_run, page.fulfil.enqueue(2)) == {"SUCCESS"}
    page.fraud.check.assert_called_once_with(2)


def test_a_run_with_changed_arguments_waits_until_they_are_accepted(page, old_run):
    undeclare("shop.workflows.fulfil")

    @workflow(name="shop.workflows.fulfil")
    def fulfil(order_id):
        page.charge(str(order_id))
        recv("packed")

    assert not control.replay(old_run.id).fits
    assert finish(old_run) == {"DELAYED"}
    control.accept_arguments(old_run.id)
    drain()
    assert (old_run.status, page.payments.charge.call_count) == ("SUCCESS", 1)


def test_the_command_for_a_group_accepts_its_runs(page):
    texts = ["Recipt"]
    send_receipt = step(name="shop.send_receipt")(lambda text: None)

    @workflow(name="shop.fulfil")
    def fulfil():
        send_receipt(texts[-1])
        recv("packed")

    runs = fulfil.enqueue(), fulfil.enqueue()
    drain()
    texts.append("Receipt")
    assert finish(*runs) == {"DELAYED"}
    (block,) = blocks("console", "docs/production/troubleshooting.md")
    call_command(*block.split()[3:], "--noinput")
    drain()
    assert {run.status for run in runs} == {"SUCCESS"}


def test_a_run_that_a_patch_restarts_finishes_although_durable_replay_rejects_it(old_run, capsys):
    undeclare("shop.workflows.fulfil")

    @workflow(name="shop.workflows.fulfil")
    def fulfil(order_id):
        if not patch("new loop"):
            continue_as_new(order_id)
        recv("packed")

    with pytest.raises(CommandError):
        call_command("durable_replay", "--unfinished")
    assert "the history continues with 'charge', but the code ends" in capsys.readouterr().out
    assert finish(old_run) == {"SUCCESS"}


def test_a_fork_moves_an_unfinished_run_to_the_new_app_version(page):
    run = page.fulfil.using(app_version="1.4").enqueue(2)
    assert control.counts(status="queued", by="app_version") == {"1.4": 1}
    run.cancel()
    run.fork(app_version="1.5")
    assert control.counts(status="queued", by="app_version") == {"1.5": 1}


def test_runs_enqueued_under_a_workflows_old_name_continue_through_its_alias(page, old_run):
    undeclare("shop.workflows.fulfil")

    @workflow(aliases=["shop.workflows.fulfil"])
    def fulfil_order(order_id):
        page.charge(order_id)
        recv("packed")

    assert finish(old_run) == {"SUCCESS"}


@pytest.mark.parametrize(("from_step", "charges"), [(1, 2), (2, 1)])
def test_a_fork_charges_again_unless_it_keeps_the_first_step(page, old_run, from_step, charges):
    old_run.cancel()
    assert finish(old_run.fork(from_step=from_step)) == {"SUCCESS"}
    assert page.payments.charge.call_count == charges
