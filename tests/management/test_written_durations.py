"""Settings, decorators and calls read a duration that is a text, as the commands do."""

from datetime import timedelta
from io import StringIO
from zoneinfo import ZoneInfo

import pytest
from django.core.exceptions import ImproperlyConfigured
from django.core.management import CommandError, call_command
from django.test import override_settings

from django_durable import control, schedules, sleep, step, workflow
from django_durable.core import conf
from django_durable.exceptions import InvalidOption
from django_durable.models import Limit
from django_durable.models.sync import declared_limits, declared_queues
from django_durable.tasks import task
from django_durable.tasks.declaration import get_isolation_changes
from django_durable.testing import advance, drain

pytestmark = pytest.mark.django_db

TASKS = {"default": {"BACKEND": "django_durable.tasks.DurableBackend"}}


with override_settings(TASKS=TASKS):

    @task(timeout="5m", expires_in="1h", keep="30d", max_attempts=2, interval="2h")
    def remind(): ...

    @task(isolated="reuse", timeout="1m", soft_timeout="30s")
    def render(): ...


@pytest.fixture(autouse=True)
def durable_backend(settings):
    settings.TASKS = TASKS


def test_the_settings_take_texts(settings):
    settings.DURABLE = {
        "LEASE": "1m",
        "SUSPEND_AFTER": "5",
        "POLL_INTERVAL": "250ms",
        "RETENTION": {"succeeded": "30 days"},
        "QUEUES": {"mail": {"rate_limit": 5, "rate_period": "1h", "polling_interval": "2s"}},
        "LIMITS": {"api": {"rate_limit": 5, "rate_period": "1m"}},
    }
    found = conf.settings()
    assert (found.lease, found.suspend_after, found.poll_interval) == (60, 5, 0.25)
    assert found.retention == {"SUCCESS": 30 * 86_400}
    (queue,) = declared_queues()
    assert (queue.rate_period, queue.polling_interval) == (timedelta(hours=1), 2)
    assert [each.window for each in declared_limits()] == [timedelta(minutes=1)]


@pytest.mark.parametrize("age", ["30", "6m", "1M"])
def test_an_ambiguous_age_is_refused(settings, age):
    with pytest.raises(InvalidOption, match=r"keep: .* is ambiguous"):
        workflow(name="kept", keep=age)(lambda: None)
    settings.DURABLE = {"RETENTION": {"failed": age}}
    with pytest.raises(ImproperlyConfigured, match=r"RETENTION.* is ambiguous"):
        conf.settings()


def test_a_workflow_and_its_calls_take_texts():
    pause = step(name="pause", interval="1s", max_interval="1m", timeout="30s")(lambda: None)

    @workflow(name="written", timeout="1d", keep="1w")
    def written():
        pause()
        sleep("2 hours")

    run = written.using(delay="10m").enqueue()
    advance("2h 9m")
    assert run.record.completed_at is None
    advance("2m")
    assert run.result(timeout="0s") is None
    assert (run.record.timeout, run.record.headers["keep"]) == (timedelta(days=1), 7 * 86_400)


def test_a_task_takes_texts_and_stores_seconds():
    record = control.handle(remind.enqueue().id).record
    assert (record.timeout, record.headers["keep"]) == (timedelta(minutes=5), 30 * 86_400)
    assert round((record.expires_at - record.created_at).total_seconds()) == 3600
    assert drain() == 1
    assert get_isolation_changes(render.using(timeout="2m", isolated=True)) == {
        "timeout": 120,
        "isolated": True,
    }


def test_a_schedule_takes_texts_and_a_time_zone_object():
    report = workflow(name="report", schedulable=True)(lambda: None)
    row = schedules.set("often", report, every="15m", jitter="30s")
    assert (row.interval, row.jitter) == (timedelta(minutes=15), timedelta(seconds=30))
    assert schedules.set("daily", report, cron="@daily", timezone=ZoneInfo("Asia/Tokyo")).zone == "Asia/Tokyo"


@pytest.mark.parametrize("delay", ["10m", 600])
def test_a_keyword_of_call_command_is_read_too(delay):
    output = StringIO()
    call_command("durable_enqueue", remind.module_path, delay=delay, stdout=output)
    record = control.handle(output.getvalue().strip()).record
    assert round((record.delay_until - record.created_at).total_seconds() / 60) == 10


def test_a_unix_time_is_not_the_length_of_a_hold():
    with pytest.raises(InvalidOption, match="Unix time"):
        Limit.objects.hold("api", "1798248181")
    with pytest.raises(CommandError, match="Unix time"):
        call_command("durable_limits", "hold", "api", "1798248181")
