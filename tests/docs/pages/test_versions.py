from unittest.mock import Mock

import pytest
from django.contrib.auth.models import User
from django.core.management import CommandError, call_command

from django_durable import Fail, continue_as_new, control, patch, recv, send, step, workflow, workflow_id
from django_durable.payloads.serializer import json_serializer
from django_durable.testing import crash_at, drain
from tests.docs.blocks import blocks
from tests.support.declarations import undeclare

pytestmark = pytest.mark.slow


@pytest.fixture
def page(load_page):
    return load_page("workflows/versions.md", payments=Mock(), fraud=Mock(), mail=Mock(), warehouse=Mock())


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
    assert finish(old_run) == {"DELAYED"}


@pytest.fixture
def pages_test(page, tmp_path, monkeypatch):
    """Save the history of the page's test, and return a function that runs it with the page's latest code."""
    names = page.test_a_packed_order.__globals__
    names["HISTORIES"] = tmp_path

    def run(*, saves=False):
        names["fulfil"] = page.fulfil
        monkeypatch.setenv("DURABLE_SAVE_HISTORIES", str(int(saves)))
        page.test_a_packed_order(None)
        return len(list(tmp_path.glob("packed/*.json")))

    assert run(saves=True) == 1
    return run


def test_the_test_fails_for_the_inserted_step_and_passes_with_the_patch(page, pages_test):
    page.run_snippet("# Breaks", __name__="shop.workflows")
    with pytest.raises(AssertionError, match=r"called 'check_fraud'.*has 'charge'.*patch\(\)"):
        pages_test()
    page.run_snippet("if patch(")
    with pytest.warns(UserWarning, match="DURABLE_SAVE_HISTORIES=1"):
        assert pages_test() == 1
    assert pages_test(saves=True) == pages_test() == 2


def test_the_option_accepts_a_reworded_subject(page, pages_test, old_run):
    undeclare("shop.workflows.fulfil")

    @workflow(name="shop.workflows.fulfil")
    def fulfil(order_id):
        page.charge(order_id)
        page.notify(order_id, "Thanks")
        recv("packed")

    page.fulfil = fulfil
    with pytest.raises(AssertionError, match=r"ignore_changes=\['subject'\]"):
        pages_test()
    page.run_snippet("ignore_changes", __name__="shop.workflows")
    pages_test()
    assert finish(old_run) == {"SUCCESS"}


def test_the_command_accepts_the_changes_of_waiting_runs(page, old_run):
    undeclare("shop.workflows.fulfil")
    workflow(name="shop.workflows.fulfil")(
        lambda order_id: [page.charge(order_id), page.notify(order_id, "Thanks"), recv("packed")]
    )
    (block,) = blocks("console", "docs/workflows/versions.md")
    call_command(*block.split()[3:], "--noinput")
    assert finish(old_run) == {"SUCCESS"}


def test_a_late_patch_serves_the_runs_from_before_and_after_the_deploy(page, old_run):
    page.run_snippet("# Breaks", __name__="shop.workflows")
    newer_run = page.fulfil.enqueue(2)
    drain()
    undeclare("shop.workflows.fulfil")

    @workflow(name="shop.workflows.fulfil")
    def fulfil(order_id):
        if patch("fraud check") or workflow_id() in [newer_run.id]:
            page.check_fraud(order_id)
        page.charge(order_id)
        page.notify(order_id, "Thank you")
        recv("packed")

    assert finish(old_run, newer_run, fulfil.enqueue(3)) == {"SUCCESS"}
    assert [call.args for call in page.fraud.check.call_args_list] == [(2,), (3,)]


def test_a_property_keeps_the_stored_value_of_a_renamed_field(load_code):
    (block,) = blocks("py", "docs/reference/values.md")
    header = "# shop/values.py\nfrom dataclasses import dataclass\n"
    old = load_code(f"{header}@dataclass\nclass Purge:\n    dry: bool = False")
    stored = json_serializer.dumps(old.Purge(dry=True))
    load_code(header + block)
    assert json_serializer.loads(stored).dry_run is True


def test_the_export_continues_with_the_page_at_which_it_has_crashed(page):
    User.objects.bulk_create(User(username=str(number)) for number in range(2500))
    uploaded = []

    def upload(users):
        if len(uploaded) == 1000 and page.warehouse.upload.call_count == 2:
            raise Fail("The warehouse is down.")
        uploaded.extend(user["pk"] for user in users)

    page.warehouse.upload.side_effect = upload
    run = page.export_users.enqueue()
    drain()
    run.retry()
    with crash_at(page.export_page):
        drain()
    assert run.status == "SUCCESS"
    assert uploaded == sorted(User.objects.values_list("pk", flat=True))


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
        page.notify(order_id, "Thank you")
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
    (block,) = (each for each in blocks("console", "docs/production/troubleshooting.md") if "accept" in each)
    call_command(*block.split()[3:], "--noinput")
    drain()
    assert {run.status for run in runs} == {"SUCCESS"}


def test_a_run_that_a_patch_restarts_passes_durable_replay_and_finishes(old_run):
    undeclare("shop.workflows.fulfil")

    @workflow(name="shop.workflows.fulfil")
    def fulfil(order_id):
        if not patch("new loop"):
            continue_as_new(order_id)
        recv("packed")

    call_command("durable_replay", "--unfinished")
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
        page.notify(order_id, "Thank you")
        recv("packed")

    assert finish(old_run) == {"SUCCESS"}


@pytest.mark.parametrize(("from_step", "charges"), [(1, 2), (2, 1)])
def test_a_fork_charges_again_unless_it_keeps_the_first_step(page, old_run, from_step, charges):
    old_run.cancel()
    assert finish(old_run.fork(from_step=from_step)) == {"SUCCESS"}
    assert page.payments.charge.call_count == charges
