"""Workers, schedules, commands and checks with two databases."""

from datetime import timedelta
from io import StringIO
from threading import Barrier

import pytest
from django.core.checks import run_checks
from django.core.management import CommandError
from django.db import OperationalError, connections
from django.utils import timezone

from django_durable import control, health, schedule, schedules, step, workflow
from django_durable.exceptions import InvalidSchedule, WrongDatabase
from django_durable.models import Executor, Queue, Schedule, WorkflowStatus
from django_durable.testing import drain
from django_durable.views import MetricsView
from django_durable.worker import inline
from tests.factories import ExecutorFactory
from tests.support.billing import deploy  # noqa: F401
from tests.support.commands import call_confirmed
from tests.support.worker_jobs import fire_schedules
from tests.system.several_databases.project import SETTING, async_parent, double, parent

BOTH = ["default", "second"]
pytestmark = [pytest.mark.slow, pytest.mark.django_db(databases=BOTH)]
committed = pytest.mark.django_db(databases=BOTH, transaction=True)


def manage(*arguments):
    out = StringIO()
    call_confirmed(*arguments, stdout=out)
    return out.getvalue()


def names(model):
    return [sorted(model.objects.using(alias).values_list("pk", flat=True)) for alias in BOTH]


def work_until_ended(runs, *options):
    while any(run.record.completed_at is None for run in runs):
        manage("run_queues", "--burst", "--slots=2", *options)


@committed
@pytest.mark.parametrize("is_listed", [True, False])
def test_a_worker_stores_steps_messages_and_child_runs_in_the_database_that_it_serves(settings, is_listed):
    runs = [parent.enqueue(), async_parent.enqueue()]
    if not is_listed:
        settings.DURABLE = {"SUSPEND_AFTER": 0}
    work_until_ended(runs, "--queue=bulk" if is_listed else "--database=second")
    queues = ["bulk"] if is_listed else ["bulk", "default"]  # An unlisted database gets a default queue.
    assert [run.result() for run in runs] == [[4, queues]] * 2
    assert not WorkflowStatus.objects.exists()


@committed
def test_a_step_that_enqueues_in_another_database_logs_no_warning(caplog):
    @step
    def hand_over():
        return double.enqueue(1).id

    @workflow(name="hands_over")
    def hands_over():
        return hand_over()

    run = hands_over.enqueue()
    drain()
    assert control.handle(run.result()).result() == 2
    assert "inside a transaction" not in caplog.text


@committed
def test_the_start_method_registers_a_worker_in_the_database_of_each_run():
    both_run = Barrier(2)

    @step
    def count_workers(alias):
        both_run.wait(120)
        return Executor.objects.using(alias).count()

    @workflow(name="meets")
    def meets(alias):
        return count_workers(alias)

    runs = [meets.start("default"), meets.using(queue="bulk").start("second")]
    try:
        assert [run.result(timeout=120) for run in runs] == [1, 1]
    finally:
        while inline._executors:  # no thread may outlive the second database
            inline._executors.popitem()[1]._threads.shutdown()


def test_a_worker_refuses_queues_of_two_databases():
    with pytest.raises(CommandError, match="A worker serves one database"):
        manage("run_queues", "--burst", "--queue=bulk", "--queue=mail")


def test_a_declared_schedule_exists_and_fires_only_in_the_database_of_its_queue(settings):
    @schedule(every=3600)
    @workflow(name="hourly", queue="bulk")
    def hourly(): ...

    settings.DURABLE = {}
    manage("durable_schedules", "list")  # leaves a row from before the queue was moved
    settings.DURABLE = SETTING
    manage("migrate", "--database=second")
    for alias in BOTH:
        due = Schedule.objects.using(alias).filter(pk="hourly")
        assert due.update(next_at=timezone.now() - timedelta(hours=1))
        fire_schedules(alias)
    assert [WorkflowStatus.objects.using(alias).filter(name="hourly").count() for alias in BOTH] == [0, 1]
    manage("migrate")
    assert ["hourly" in found for found in names(Schedule)] == [False, True]
    assert names(Queue) == [["default", "mail"], ["bulk"]]


def test_a_declared_schedule_stays_paused_when_its_queue_moves_to_another_database(settings):
    @schedule(every=3600)
    @workflow(name="hourly", queue="bulk")
    def hourly(): ...

    settings.DURABLE = {}
    manage("durable_schedules", "pause", "hourly")
    settings.DURABLE = SETTING
    manage("migrate")
    paused = [Schedule.objects.using(alias).filter(paused_at__isnull=False).count() for alias in BOTH]
    assert paused == [0, 1]


def test_a_schedule_cannot_be_duplicated_in_a_second_database():
    @workflow(name="report", queue="bulk", schedulable=True)
    def report(): ...

    schedules.set("daily", report, every=60)
    schedules.set("daily", every=120)
    with pytest.raises(WrongDatabase, match="delete it and create it again"):
        schedules.set("daily", report.using(queue="mail"))
    with control.use_database("default"), pytest.raises(InvalidSchedule, match="already has"):
        schedules.set("daily", report.using(queue="mail"), every=60)
    assert ["daily" in found for found in names(Schedule)] == [False, True]
    assert [[], [schedules.run_now("daily").id]] == names(WorkflowStatus)
    assert schedules.pause("daily")
    assert schedules.delete("daily")


def test_commands_list_runs_from_one_database_but_look_up_ids_in_all():
    run_id = manage("durable_enqueue", "several.double", "number=1").strip()
    assert run_id not in manage("durable_runs", "list")
    assert run_id in manage("durable_runs", "list", "--database=second")
    assert run_id in manage("durable_runs", "show", run_id)
    assert "bulk" in manage("durable_status", "--database=second")
    assert manage("durable_runs", "cancel", run_id, "--dry-run").startswith("1 ")
    with pytest.raises(CommandError, match="no run has the id"):
        manage("durable_runs", "cancel", run_id, "--database=default")
    assert manage("durable_runs", "cancel", run_id) == "1 cancelled\n"


def test_health_names_the_database_that_has_no_worker():
    ExecutorFactory.create(lease_expires_at=timezone.now() + timedelta(days=1))
    [problem] = health.problems()
    assert problem.startswith("database 'second': no worker is alive")
    assert manage("durable_health", "--database=default") == "healthy\n"


def test_metrics_cover_each_database(rf):
    pytest.importorskip("prometheus_client", reason="needs the package prometheus-client")
    double.enqueue(1)
    text = MetricsView.as_view(token="t")(rf.get("/", headers={"Authorization": "Bearer t"})).text
    assert 'durable_queue_waiting_runs{database="second",queue="bulk"} 1.0' in text
    assert text.count("# TYPE durable_workers ") == 1


@pytest.mark.parametrize(("down", "up"), [BOTH, BOTH[::-1]])
def test_the_metrics_view_fails_only_if_every_database_is_down(rf, down, up):
    pytest.importorskip("prometheus_client", reason="needs the package prometheus-client")
    view, request = MetricsView.as_view(token="t"), rf.get("/", headers={"Authorization": "Bearer t"})

    def refuse(*_):
        raise OperationalError("connection refused")

    with connections[down].execute_wrapper(refuse):
        lines = view(request).text.splitlines()
        with connections[up].execute_wrapper(refuse), pytest.raises(OperationalError):
            view(request)
    assert f'durable_workers{{database="{up}"}} 0.0' in lines
    assert f'durable_database_up{{database="{up}"}} 1.0' in lines
    assert [line for line in lines if f'database="{down}"' in line] == [
        f'durable_database_up{{database="{down}"}} 0.0'
    ]


class NoTables:
    def db_for_write(self, model, **hints):
        return None

    def allow_migrate(self, db, app_label, **hints):
        return db == "default"


@pytest.mark.parametrize(
    ("setting", "value", "expected"),
    [
        ("DURABLE", SETTING, []),
        ("DURABLE", {"EXTRA_DATABASES": "second"}, ["durable.E003"]),
        ("DURABLE", {"EXTRA_DATABASES": ["second", "third"]}, ["durable.E004"]),
        ("DURABLE", {**SETTING, "EXTRA_DATABASES": ["default"]}, ["durable.E006"]),
        ("DATABASE_ROUTERS", [], ["durable.E006"]),
        ("DATABASE_ROUTERS", [NoTables()], ["durable.E006"]),
    ],
)
def test_the_system_check_reports_a_bad_configuration(settings, setting, value, expected):
    setattr(settings, setting, value)
    assert [message.id for message in run_checks(tags=["durable"])] == expected


@committed
def test_undos_and_handlers_stay_in_the_database_of_their_run():
    release = step(name="release", atomic=True)(lambda item: item)
    reserve = step(name="reserve", atomic=True, undo=release)(lambda item: None)
    handler = workflow(name="handler")(lambda run: run.arguments())
    run = workflow(name="buy", queue="bulk", on_failure=handler)(lambda item: reserve(item) + 1).enqueue(7)
    manage("run_queues", "--burst", "--slots=2", "--database=second")
    undo, handled = run.follow_ups()
    assert (undo.steps()[0].value(), handled.result_now) == (7, {"item": 7})
    assert not WorkflowStatus.objects.exists()
    elsewhere = workflow(name="elsewhere", queue="default")(lambda run: None)
    with pytest.raises(WrongDatabase, match="failure handler"):
        workflow(name="sell", queue="bulk", on_failure=elsewhere)(lambda: None).enqueue()


def test_a_stored_schedule_keeps_its_queue_if_its_task_moves_to_another_database(deploy):  # noqa: F811
    schedules.set("bill", deploy(queue_name="mail"), every=60, args=[7])
    deploy(queue_name="bulk", priority=5)
    first = schedules.run_now("bill").record
    schedules.set("bill", args=[8])
    for run in (first, schedules.run_now("bill").record):
        assert (run.queue, run.priority) == ("mail", 5)
