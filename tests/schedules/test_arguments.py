"""A schedule passes paths and pydantic models to its runs."""

from datetime import UTC, datetime
from pathlib import Path

import pytest

from django_durable import retrieve, schedule, schedules, workflow
from django_durable.models import Schedule, WorkflowStatus
from django_durable.schedules.firing import Scheduler
from django_durable.schedules.sync import sync
from django_durable.tasks import task
from django_durable.testing import drain
from tests.payloads.stored import Reply

pytestmark = [
    pytest.mark.slow,
    pytest.mark.django_db,
    pytest.mark.parametrize(
        "value", [Path("books/1.pdf"), Reply(content="books/1.pdf")], ids=["path", "model"]
    ),
]

LIST = "/admin/durable/schedule/"
PAGE = f"{LIST}nightly/change/"
NIGHTLY = "0 3 * * *"


def echo(report):
    return report


@pytest.fixture(params=[task, workflow])
def job(request, settings, monkeypatch):
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    decorated = request.param(schedulable=True)(echo)
    monkeypatch.setitem(globals(), "echo", decorated)  # A task is found by its dotted path.
    return decorated


def declare_in_code(job, value):
    schedule(name="nightly", cron=NIGHTLY, args=[value])(job)
    assert sync("default") == 1


def create_at_run_time(job, value):
    schedules.set("nightly", job, cron=NIGHTLY, kwargs={"report": value})


def assert_the_run_receives(value):
    run = WorkflowStatus.objects.get()
    drain()
    assert retrieve(run.id).result(timeout=1) == value


@pytest.mark.parametrize("create", [declare_in_code, create_at_run_time])
def test_a_due_schedule_passes_the_value_to_its_run(create, job, value):
    create(job, value)
    Schedule.objects.update(next_at=datetime(2020, 1, 1, tzinfo=UTC))
    Scheduler("default").run_once()
    assert_the_run_receives(value)


def test_a_second_sync_finds_no_change(job, value):
    declare_in_code(job, value)
    assert sync("default") == 0


@pytest.mark.parametrize("create", [declare_in_code, create_at_run_time])
def test_the_admin_shows_the_schedule_and_runs_it_now(admin_client, create, job, value):
    create(job, value)
    assert NIGHTLY in admin_client.get(PAGE).text
    admin_client.post(LIST, {"action": "run_now", "_selected_action": "nightly"})
    assert_the_run_receives(value)


def test_an_edit_in_the_admin_keeps_the_value(admin_client, job, value):
    create_at_run_time(job, value)
    form = admin_client.get(PAGE).context["adminform"].form
    fields = {field.name: field.value() or "" for field in form}
    assert "books/1.pdf" in fields["arguments"]
    assert admin_client.post(PAGE, {**fields, "cron": "0 4 * * *"}).status_code == 302
    schedules.run_now("nightly")
    assert_the_run_receives(value)
