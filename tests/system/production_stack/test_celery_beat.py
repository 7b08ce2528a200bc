"""`durable_schedules import-beat` against the real django-celery-beat."""

import json
from datetime import UTC, datetime, timedelta
from importlib.util import find_spec
from textwrap import dedent

import pytest

from tests.stages import only_if_thorough

pytestmark = [
    pytest.mark.skipif(not find_spec("django_celery_beat"), reason="needs django-celery-beat"),
    only_if_thorough,
]

WORKFLOWS = """
from django_durable import schedule, workflow

@schedule(name="declared", cron="0 0 1 1 *")
@workflow(name="shop.report", aliases=["shop.tasks.report"], schedulable=True)
def report(first=None, second=None):
    return repr((first, second))
"""
PREAMBLE = """
import json, warnings
from datetime import UTC, date, datetime, timedelta
from decimal import Decimal
from django.core.management import call_command
from django_celery_beat.models import *
from django_celery_beat.schedulers import ModelEntry
from kombu.utils.json import dumps
from django_durable import control, schedules
from django_durable.models import Schedule
from django_durable.testing import drain

warnings.simplefilter("ignore")
call_command("migrate", verbosity=0)
weekly = IntervalSchedule.objects.create(every=7, period="days")

def crontab(**fields):
    return {"interval": None, "crontab": CrontabSchedule.objects.create(**fields)}

def add(name, **fields):
    fields = {"task": "shop.tasks.report", "interval": weekly} | fields
    return PeriodicTask.objects.create(name=name, **fields)

def answer(**values):
    print(json.dumps(values, default=str))
"""


@pytest.fixture
def run(project):
    """Run a script in a project with beat, and return the lines of the import and the script's answer."""

    def run(script):
        *lines, answer = project.python(PREAMBLE + dedent(script)).splitlines()
        return dict(line.split(": ", 1) for line in lines if ": " in line), json.loads(answer)

    project.write("settings.py", 'INSTALLED_APPS += ["django_celery_beat"]')
    project.write("app/workflows.py", WORKFLOWS)
    return run


def test_an_imported_task_keeps_its_times_arguments_and_options(project, run):
    last_run = datetime.now(UTC).replace(microsecond=0) - timedelta(days=2)
    said, found = run(f"""
        last_run = datetime.fromisoformat("{last_run}")
        add("weekly", last_run_at=last_run, queue="slow", expire_seconds=60)
        add("overdue", last_run_at=last_run - timedelta(days=21))
        call = dict(args=dumps([date(2027, 1, 1)]), kwargs=dumps(dict(second=Decimal("1.10"))))
        add("typed", expire_seconds=0, **call)
        row = add("cron", **crontab(
            minute="30", hour="9", day_of_week="friday-mon, wed", month_of_year="march", timezone="Asia/Tokyo"
        ))
        call_command("durable_schedules", "import-beat", "--dry-run")
        assert (Schedule.objects.count(), PeriodicTask.objects.filter(enabled=True).count()) == (1, 4)
        changed = PeriodicTasks.last_change()
        call_command("durable_schedules", "import-beat")
        assert not PeriodicTask.objects.filter(enabled=True)
        assert PeriodicTasks.last_change() > changed  # so a running beat reloads its rows

        typed = schedules.run_now("typed")
        call_command("run_queues", "--burst", verbosity=0)
        schedules.pause("weekly"), schedules.resume("weekly")
        schedules.set("weekly", every=timedelta(days=7))
        answer(
            rows={{row.name: [row.queue, row.options, row.cron, row.zone] for row in Schedule.objects.all()}},
            weekly=schedules.next_times("weekly", 2),
            typed=typed.result(),
            ran=sorted(row.schedule_name for row in control.list_workflows()),
        )
    """)
    following = [last_run + timedelta(days=days) for days in (7, 14)]
    assert [datetime.fromisoformat(each) for each in found["weekly"]] == following
    assert "next run" in said["weekly"]
    assert "overdue" in said["overdue"]
    assert found["ran"] == ["overdue", "typed"]
    assert found["typed"] == "(datetime.date(2027, 1, 1), Decimal('1.10'))"
    assert found["rows"]["weekly"][:2] == ["slow", {"expires_in": 60}]
    assert found["rows"]["typed"][1] == {}
    assert found["rows"]["cron"][2:] == ["30 9 * 3 0,1,3,5,6", "Asia/Tokyo"]


def test_import_beat_leaves_tasks_that_it_cannot_convert_enabled_in_beat_and_imports_the_rest(run):
    said, found = run("""
        now = datetime.now(UTC)
        add("good")
        add("no workflow", task="shop.tasks.unknown")
        add("RETENTION", task="celery.backend_cleanup")
        add("headers", headers=dumps({"_schema_name": "north"}))
        add("exchange", exchange="media")
        add("routing_key", routing_key="media.video")
        add("priority", priority=3)
        add("once", one_off=True)
        add("run_at", one_off=True, interval=None, clocked=ClockedSchedule.objects.create(clocked_time=now))
        sunrise = SolarSchedule.objects.create(event="sunrise", latitude=0, longitude=0)
        add("solar", interval=None, solar=sunrise)
        add("start", start_time=now)
        add("end date", expires=now)
        add("both", **crontab(day_of_month="1", day_of_week="mon"))
        add("cannot be read", **crontab(day_of_week="someday"))
        add("one second", interval=IntervalSchedule.objects.create(every=5, period="microseconds"))
        add("arguments", args="[1, 2, 3]")
        add("array", args='"ab"')
        add("Expecting", args="[1,")
        add("Unsupported", args='[{"__type__": "money", "__value__": 1}]')
        add("declared"), add("taken")
        schedules.set("taken", "shop.report", cron="0 9 * * *")
        call_command("durable_schedules", "import-beat")
        answer(
            enabled=[row.name for row in PeriodicTask.objects.filter(enabled=True)],
            crons=dict(Schedule.objects.values_list("name", "cron")),
        )
    """)
    assert found["crons"] == {"declared": "0 0 1 1 *", "good": None, "taken": "0 9 * * *"}
    assert set(found["enabled"]) == said.keys() - {"good"}
    assert len(found["enabled"]) == 20
    for name in found["enabled"]:  # most rows are named after a word of their reason
        assert ("name" if name in found["crons"] else name) in said[name]


@pytest.mark.parametrize("use_tz", [False, True])
def test_import_beat_keeps_a_tasks_run_times_when_beat_is_not_time_zone_aware(project, run, use_tz):
    project.write("settings.py", f"USE_TZ, TIME_ZONE = {use_tz}, 'Asia/Shanghai'")
    project.write("settings.py", "DJANGO_CELERY_BEAT_TZ_AWARE = False")
    _, found = run("""
        from celery import Celery
        Celery().config_from_object("django.conf:settings", namespace="CELERY")
        add("cron", **crontab(minute="0", hour="9", timezone="UTC"))
        next(ModelEntry(add("weekly"))).save()  # as beat does when it runs the task
        call_command("durable_schedules", "import-beat")
        (first,) = schedules.next_times("weekly", 1)
        answer(
            hour=schedules.next_times("cron", 1)[0].astimezone(UTC).hour,
            hours_left=round((first - datetime.now(UTC)) / timedelta(hours=1)),
        )
    """)
    assert found == {"hour": 1, "hours_left": 7 * 24}
