"""The options id, on_conflict, attributes and ordered mean the same for a task as for a workflow."""

from io import StringIO
from uuid import uuid4

import pytest
from django.core.management import call_command
from django.tasks.exceptions import InvalidTask

from django_durable import control, schedules, sleep, workflow
from django_durable.exceptions import ConflictingWorkflow, InvalidOption, WorkflowIDInUse
from django_durable.testing import advance, drain

pytestmark = pytest.mark.django_db

BACKEND = "django_durable.tasks.DurableBackend"


@pytest.fixture
def jobs(settings):
    settings.TASKS = {"default": {"BACKEND": BACKEND}}
    from tests.testapp import jobs

    jobs.calls.clear()
    return jobs


def test_an_id_outlasts_its_task(jobs):
    chosen = jobs.add.using(id="event-1")
    assert chosen.enqueue(1).id == "event-1"
    drain()
    assert chosen.enqueue(1).return_value == 2
    with pytest.raises(WorkflowIDInUse):
        chosen.using(on_conflict="reject").enqueue(1)
    with pytest.raises(ConflictingWorkflow):
        jobs.count_groups.using(id="event-1").enqueue()
    assert drain() == 0


def test_a_stored_result_does_not_pass_its_id_on_to_the_next_call(jobs):
    jobs.add.using(id="event-1").enqueue(1)
    assert jobs.add.get_result("event-1").task.enqueue(1).id != "event-1"


@pytest.mark.parametrize(
    "backend",
    [
        {"BACKEND": BACKEND, "OPTIONS": {"id_function": "uuid.uuid4"}},
        {"BACKEND": "django_durable.tasks.DummyBackend"},
        {"BACKEND": "django_durable.tasks.ImmediateBackend"},
    ],
)
def test_the_chosen_id_replaces_that_of_the_backend(jobs, settings, backend):
    settings.TASKS = {"default": backend}
    assert jobs.add.using(id="event-1").enqueue(1).id == "event-1"


def test_a_workflow_can_choose_the_id_of_a_task(jobs):
    @workflow(name="parent")
    def parent():
        result = jobs.add.using(id="event-1").enqueue(1)
        sleep(60)
        return result.id

    runs = [parent.enqueue(), parent.enqueue()]
    advance(60, raise_errors=True)
    assert [run.result_now for run in runs] == ["event-1"] * 2
    assert len(control.list_workflows(name=jobs.add.module_path)) == 1


def test_a_repeated_command_with_an_id_enqueues_one_task(jobs):
    for _ in range(2):
        call_command("durable_enqueue", jobs.add.module_path, "one=1", id="nightly", stdout=StringIO())
    assert [run.id for run in control.list_workflows()] == ["nightly"]


def test_attributes_find_a_task(jobs):
    tagged = jobs.add.using(attributes={"customer": 7})
    jobs.add.enqueue(1)
    result = tagged.enqueue(1)
    assert [run.id for run in control.list_workflows(attributes={"customer": 7})] == [result.id]
    assert tagged in {tagged}


@pytest.mark.parametrize(("ordered", "attempts"), [(True, [1, 2, 1]), (False, [1, 1, 2])])
def test_an_ordered_task_waits_for_the_retry_of_an_earlier_one(jobs, ordered, attempts):
    in_line = jobs.succeed_at.using(limit_key="account:7", ordered=True).using(ordered=ordered)
    in_line.enqueue(2)
    in_line.enqueue(1)
    advance(3600)
    assert [attempt for attempt, _ in jobs.calls] == attempts


@pytest.mark.parametrize(
    ("options", "hint"),
    [
        ({"id": "x" * 65}, "64"),
        ({"id": uuid4()}, "str"),
        ({"id": ""}, "id"),
        ({"on_conflict": "ignore"}, "return_existing"),
        ({"attributes": {"at": object()}}, "JSON"),
        ({"ordered": True}, "limit_key"),
        ({"ordered": "yes", "limit_key": "key"}, "ordered"),
        ({"ordered": True, "limit_key": "key", "unique": True, "on_duplicate": "follow"}, "only one"),
    ],
    ids=lambda value: "-".join(value) if isinstance(value, dict) else "",
)
def test_an_invalid_value_is_refused_at_once(jobs, options, hint):
    with pytest.raises(InvalidTask, match=hint):
        jobs.add.using(**options)


@pytest.mark.parametrize(
    "option", [{"id": "one"}, {"on_conflict": "reject"}, {"attributes": {"team": "ops"}}]
)
def test_the_decorator_refuses_the_options_of_a_single_call(jobs, option):
    from django_durable.tasks import task

    with pytest.raises(TypeError, match="using"):
        task(**option)


@pytest.mark.parametrize("options", [{"id": "one"}, {"ordered": True, "limit_key": "key"}])
def test_a_schedule_refuses_an_id_or_an_order(jobs, options):
    with pytest.raises(InvalidOption, match=next(iter(options))):
        schedules.set("hourly", jobs.remind.using(**options), cron="0 * * * *", args=[7])
