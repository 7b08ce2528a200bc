"""How the admin and `durable_runs show` report batches, progress, snoozes and interrupted waits."""

import re
import time

import pytest

from django_durable import Snooze, Status, get_event, in_batches, recv, step, workflow
from django_durable.admin import enqueue_selection
from django_durable.testing import drain, shift
from tests.support.commands import command
from tests.support.run_page import page, rows, shown, times
from tests.testapp.models import Ledger
from tests.testapp.workflows import echo

pytestmark = [pytest.mark.slow, pytest.mark.django_db]


@pytest.fixture
def visit(db):
    Ledger.objects.bulk_create(Ledger(amount=0) for _ in range(10))
    look = step(name="look")(lambda rows: None)
    return workflow(name="visit")(
        lambda rows=None: in_batches(rows or Ledger.objects.all(), look, size=2, pause=600)
    )


def test_the_admin_and_durable_runs_show_the_progress_of_a_run_that_processes_rows_in_batches(
    admin_client, visit
):
    run = visit.enqueue()
    drain()
    assert shown(admin_client, run)["percent"] == 20
    assert '<progress max="100" value="20"' in admin_client.get("/admin/durable/workflowstatus/").text
    told = command("show", run.id)
    assert re.search(r"Batches look .* in progress, 2 of 10 rows", told)
    assert "progress: 20 %" in told


@pytest.mark.parametrize("replay_time", [0, 0.1], ids=["quick replay", "replay slower than the batches"])
def test_the_admin_counts_pauses_between_batches_of_rows_as_waiting_time(admin_client, visit, replay_time):
    @workflow
    def prepare_and_visit():
        time.sleep(replay_time)
        visit.declaration.function()

    run = prepare_and_visit.enqueue()
    for _ in range(4):
        drain()
        shift(600)
    drain()
    assert run.status == Status.SUCCESS
    assert times(admin_client, run) == {"Waiting": 40, "Total": 40}
    assert "done, 10 of 10 rows" in command("show", run.id)


def test_the_run_again_button_is_disabled_for_a_run_created_by_enqueue_selection(admin_client, visit):
    run = enqueue_selection(visit, Ledger.objects.all())
    (again,) = (button for button in shown(admin_client, run)["buttons"] if button.name == "again")
    assert "selection" in again.why_disabled


@pytest.mark.parametrize("wait", ["message", "message with a timeout", "event"])
def test_the_admin_and_durable_runs_show_what_a_timed_out_run_was_waiting_for(admin_client, wait):
    other = echo.using(delay=9000).enqueue(1)
    waits = {
        "message": lambda: recv("confirmation"),
        "message with a timeout": lambda: recv("confirmation", timeout=7200),
        "event": lambda: get_event(other.id, "confirmation"),
    }
    run = workflow(name="waits", timeout=600)(lambda: waits[wait]()).enqueue()
    drain()
    shift(700)
    drain()
    assert run.status == Status.CANCELLED
    (row,) = rows(admin_client, run)
    assert (row.title, row.detail.split()[-1]) == (f"Wait for {wait.split()[0]}", "confirmation")
    assert re.search("waiting for: .*confirmation", command("show", run.id))


def test_a_snoozed_step_is_not_shown_as_a_failure(admin_client):
    @step
    def poll():
        raise Snooze(600)

    run = workflow(name="polls")(lambda: poll()).enqueue()
    drain()
    html = admin_client.get(page(run)).text
    assert "Snoozed until" in html
    assert "failed" not in html
    assert "snoozed" in command("show", run.id)


def test_a_run_can_be_rewound_to_a_step(admin_client):
    calls = []
    note = step(name="note")(lambda number: calls.append(number))
    run = workflow(name="notes")(lambda: [note(1), note(2), note(3)]).enqueue()
    drain()
    address = dict(rows(admin_client, run)[1].commands)["Rewind"]
    assert [row.number for row in admin_client.get(address).context["rows"]] == [2, 3]
    admin_client.post(address)
    drain()
    assert command("rewind", run.id, "--to-step", "3") == "1 rewound\n"
    drain()
    assert calls == [1, 2, 3, 2, 3, 3]
