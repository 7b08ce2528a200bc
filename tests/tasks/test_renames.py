"""A task that is renamed with `aliases` is still a duplicate of its earlier calls."""

import sys
from datetime import timedelta
from textwrap import dedent
from uuid import uuid4

import pytest
from django.contrib.auth.models import Group
from django.core.management import call_command
from django.db.models import F

from django_durable import control, schedule, schedules
from django_durable.declarations.registry import workflows
from django_durable.exceptions import ConflictingWorkflow, Deduplicated
from django_durable.models import Schedule, WorkflowStatus
from django_durable.schedules.declare import declared
from django_durable.testing import drain
from tests.support.declarations import undeclare
from tests.support.modules import make_module
from tests.support.worker_jobs import fire_schedules

pytestmark = [pytest.mark.slow, pytest.mark.django_db]

SOURCE = """
    from django_durable.tasks import task

    @task(**options)
    def {name}(key):
        pass
"""
UNIQUE = [{"unique": True}, {"unique": "{key}"}]


@pytest.fixture
def deploy(settings, monkeypatch):
    """Return a function that replaces a module's only task. Its earlier names become aliases."""
    settings.TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}
    module_name, paths = f"shop_{uuid4().hex}", []

    def deploy(function_name, **options):
        declared.clear()
        for path in paths:
            undeclare(path)
        module = make_module(module_name)
        monkeypatch.setitem(sys.modules, module_name, module)
        module.options = {"aliases": list(paths), "schedulable": True, **options}
        exec(dedent(SOURCE.format(name=function_name)), vars(module))
        paths.append(f"{module_name}.{function_name}")
        return getattr(module, function_name)

    return deploy


def migrate():
    call_command("migrate", "durable", verbosity=0, skip_checks=True)


def miss(hours):
    Schedule.objects.update(next_at=None, starts_after=F("starts_after") - timedelta(hours=hours))


@pytest.mark.parametrize("is_row", [False, True])
@pytest.mark.parametrize("options", [*UNIQUE, {"unique": True, "on_duplicate": "follow"}], ids=str)
def test_a_call_joins_the_run_that_waits_under_the_former_name(deploy, options, is_row):
    key = Group.objects.create(name="sales") if is_row else 7
    if is_row and options["unique"] == "{key}":
        key = key.pk  # A key can't be made from an instance.
    first = deploy("export", **options).enqueue(key)
    renamed = deploy("write_export", **options)
    assert renamed.enqueue(key).id == first.id != renamed.enqueue(0).id
    drain(raise_errors=True)
    assert renamed.enqueue(key).id != first.id


@pytest.mark.parametrize("options", UNIQUE, ids=str)
def test_a_call_joins_the_run_that_was_enqueued_before_the_task_got_a_name(deploy, options):
    first = deploy("export", **options).enqueue(7)
    assert deploy("export", name=uuid4().hex, **options).enqueue(7).id == first.id


def test_an_id_that_was_used_under_the_former_name_returns_its_run(deploy):
    deploy("export").using(id="event-1").enqueue(7)
    drain()
    assert deploy("write_export").using(id="event-1").enqueue(7).status == "SUCCESSFUL"
    with pytest.raises(ConflictingWorkflow):
        deploy("other", aliases=[]).using(id="event-1").enqueue(7)


def test_the_identity_of_a_call_does_not_depend_on_whether_the_task_has_been_looked_up(deploy):
    group, sync = Group.objects.create(name="sales"), deploy("sync", unique=True, name=uuid4().hex)
    from_a_view = sync.enqueue(group)
    workflows.get(sync.run_name)  # A worker does this before it executes the task.
    assert sync.enqueue(group).id == from_a_view.id


@pytest.mark.parametrize("options", UNIQUE, ids=str)
def test_a_declared_schedule_skips_its_run_while_one_waits_under_the_former_name(deploy, options):
    deploy("export", **options).enqueue(7)
    schedule(name="hourly", every=3600, args=[7])(deploy("write_export", **options))
    migrate()
    miss(hours=1)
    assert fire_schedules() == 1
    with pytest.raises(Deduplicated):
        schedules.run_now("hourly")
    assert WorkflowStatus.objects.count() == 1


@pytest.mark.parametrize("options", UNIQUE, ids=str)
def test_a_stored_schedule_of_the_former_name_sees_a_run_under_the_new_one(deploy, options):
    schedules.set("hourly", deploy("export", **options), every=3600, args=[7])
    deploy("write_export", **options).enqueue(7)
    with pytest.raises(Deduplicated):
        schedules.run_now("hourly")


@pytest.mark.parametrize(("every", "runs"), [(3600, 3), (1800, 0)])
def test_a_renamed_schedule_catches_up_unless_its_times_have_changed(deploy, every, runs):
    schedule(every=3600, catch_up="all", args=[7])(deploy("export"))
    migrate()
    miss(hours=3)
    schedule(every=every, catch_up="all", args=[7])(deploy("write_export"))
    migrate()
    fire_schedules()
    assert WorkflowStatus.objects.count() == runs


def test_a_filter_by_name_finds_the_runs_under_a_tasks_former_name(deploy):
    old = deploy("export").enqueue(7)
    renamed = deploy("write_export")
    assert [run.id for run in control.list_workflows(name=renamed.run_name)] == [old.id]
