"""Periodic tasks, moving one queue at a time, and the features that are refused."""

import subprocess
import sys
from contextlib import nullcontext
from datetime import UTC, datetime, timedelta

import pytest
from celery import Task, bootsteps, signals
from celery.beat import Service
from celery.schedules import crontab, schedule
from django.apps import apps
from django.core.checks import run_checks
from django.core.exceptions import ImproperlyConfigured
from django.core.management import call_command
from kombu import Exchange, Queue
from kombu.common import Broadcast

from django_durable import retrieve, schedules
from django_durable.contrib.celery import gradual
from django_durable.models import Schedule, WorkflowStatus
from django_durable.testing import drain, shift
from tests.contrib.celery.project import ADAPTER, CONFIG, calls, echo
from tests.docs.blocks import blocks
from tests.support.waiting import LONGEST
from tests.support.workers import _environment

pytestmark = pytest.mark.slow


class Conditional(schedule):
    pass


def migrate():
    call_command("migrate", "durable_celery", verbosity=0)


def check():
    return [each for each in run_checks(tags=["durable"]) if each.id[-3:-1] == "03"]


def test_beat_entries_become_schedules_in_the_queues_of_their_tasks(app):
    options = {"queue": "mail", "expires": 30}
    app.conf.timezone = "Europe/Berlin"
    app.conf.beat_schedule = {
        "often": {"task": "echo", "schedule": 90, "args": ["tick"], "options": options},
        "weekdays": {"task": "echo", "schedule": crontab(30, "7,9", "mon-wed"), "kwargs": {"value": 1}},
    }
    app.add_periodic_task(60, echo.s("x" * 500))
    migrate()
    rows = {row.name: row for row in Schedule.objects.all()}
    assert len(rows) == 4
    assert (rows["often"].interval, rows["often"].queue) == (timedelta(seconds=90), "mail")
    assert (rows["weekdays"].cron, rows["weekdays"].zone) == ("30 7,9 * * 1,2,3", str(app.timezone))
    assert rows["celery.backend_cleanup"].cron == "0 4 * * *"
    sender = schedules.run_now("often")
    drain("mail")
    assert (calls, retrieve(sender.result()).record.expires_at is not None) == (["tick"], True)


class Expiring(Task):
    expires = 60


class ExpiringWhenSent(Task):
    def apply_async(self, *args, **options):
        return super().apply_async(*args, **options | {"expires": 60})


@pytest.mark.parametrize("waited", [40, 80])
@pytest.mark.parametrize(
    ("declared", "annotation", "options"),
    [
        ({"expires": 60}, {}, {}),
        ({"base": Expiring}, {}, {}),
        ({"base": ExpiringWhenSent}, {}, {}),
        ({}, {"expires": 60}, {}),
        ({"expires": 10}, {}, {"expires": 60, "countdown": 30}),
    ],
    ids=["decorator", "base class", "apply_async", "annotation", "options"],
)
def test_a_periodic_task_expires_from_its_occurrence(new_app, declared, annotation, options, waited):
    entry = {"task": "poll", "schedule": 86400, "options": options}
    app = new_app(task_annotations={"poll": annotation}, beat_schedule={"poll": entry})

    @app.task(name="poll", shared=False, bind=True, **declared)
    def poll(self):
        calls.append((datetime.fromisoformat(self.request.expires) - datetime.now(UTC)).total_seconds())

    migrate()
    schedules.run_now("poll")
    shift(waited)
    drain()
    assert calls == ([pytest.approx(20, abs=10)] if waited < 60 else [])


def test_a_periodic_task_joins_a_backlog_when_it_is_due(app):
    app.conf.beat_schedule = {"often": {"task": "echo", "schedule": 86400, "args": ["tick"]}}
    migrate()
    (echo.si("earlier") | echo.si("later")).delay()
    schedules.run_now("often")
    drain()
    assert calls == ["earlier", "tick", "later"]


def test_a_crontab_with_day_of_month_and_day_of_week_fires_only_when_both_match(app):
    friday_the_13th = crontab(0, 12, day_of_month=13, day_of_week="fri")
    app.conf.beat_schedule = {"unlucky": {"task": "echo", "schedule": friday_the_13th, "args": [1]}}
    migrate()
    schedules.backfill("unlucky", datetime(2025, 1, 1, tzinfo=UTC), datetime(2026, 1, 1, tzinfo=UTC))
    drain()
    assert calls == [1]  # in June


def test_a_crontab_is_skipped_after_its_starting_deadline(app, caplog):
    app.conf.beat_cron_starting_deadline = 2.5 * 3600
    now = datetime.now(UTC)
    app.conf.beat_schedule = {"hourly": {"task": "echo", "schedule": crontab(now.minute), "args": [1]}}
    migrate()
    assert schedules.backfill("hourly", now - timedelta(hours=4.5), now - timedelta(hours=0.5)) == 4
    drain()
    assert (calls, caplog.text.count("beat_cron_starting_deadline")) == ([1, 1], 2)


def test_a_beat_entry_that_cannot_be_sent_fails_its_run(app):
    app.conf.beat_schedule = {"no argument": {"task": "echo", "schedule": 90}}
    migrate()
    sender = schedules.run_now("no argument")
    drain()
    with pytest.raises(TypeError, match="value"):
        sender.result()


def test_a_second_celery_app_with_another_broker_does_not_replace_the_adapters_app(app, new_app):
    app.conf.beat_schedule = {"often": {"task": "echo", "schedule": 90, "args": ["tick"]}}
    new_app(broker_transport=None, broker_url="memory://", result_backend=None)
    assert check() == []
    result = echo.delay(1)
    migrate()
    schedules.run_now("often")
    drain()
    assert (result.state, set(calls)) == ("SUCCESS", {1, "tick"})


def test_celerys_own_beat_runs_only_with_a_custom_scheduler(app):
    app.conf.beat_schedule = {"often": {"task": "echo", "schedule": 90}}
    with pytest.raises(SystemExit, match="twice"):
        signals.beat_init.send(Service(app))
    app.conf.beat_scheduler = "shop.Scheduler"
    signals.beat_init.send(Service(app))
    migrate()
    assert not Schedule.objects.exists()


def test_only_queues_listed_in_durable_queues_bypass_the_broker(new_app):
    app = new_app(gradual.Celery, broker_transport=None, broker_url="memory://", durable_queues=["mail"])
    app.conf.beat_schedule = {"left to beat": {"task": "echo", "schedule": 90}}
    moved, revoked = (app.send_task("echo", [value], queue="mail") for value in ("moved", "revoked"))
    left = app.send_task("echo", ["left"], queue="reports")
    revoked.revoke()
    migrate()
    drain()
    assert (moved.get(), calls, check(), Schedule.objects.count()) == ("moved", ["moved"], [], 0)
    assert not WorkflowStatus.objects.filter(pk=left.id).exists()
    with app.connection() as connection:
        assert connection.default_channel.basic_get("reports", no_ack=True).headers["id"] == left.id


@pytest.mark.parametrize("moved", [["feeds", "images"], ["celery"]])
@pytest.mark.parametrize(
    ("options", "queue"),
    [
        ({"exchange": "media", "routing_key": "image"}, "images"),  # as retry() sends it
        ({"exchange": Exchange("news", "topic"), "routing_key": "feed.rss"}, "feeds"),
        ({"queue": "feeds", "routing_key": "feed.rss"}, "feeds"),
        ({"exchange": "billing", "routing_key": "invoice"}, None),
        ({"routing_key": "image"}, "celery"),
    ],
)
def test_the_routing_key_decides_whether_a_task_bypasses_the_broker(new_app, moved, options, queue):
    app = new_app(gradual.Celery, broker_transport=None, broker_url="memory://", durable_queues=moved)
    app.conf.task_queues = [
        Queue("feeds", Exchange("news", "topic"), "feed.#"),
        Queue("images", Exchange("media"), "image"),
    ]
    app.send_task("echo", [1], **options)
    assert [run.queue for run in WorkflowStatus.objects.all()] == ([queue] if queue in moved else [])


def test_an_older_celery_is_refused_when_django_starts(monkeypatch):
    monkeypatch.setattr("celery.VERSION", (5, 6, 3))
    with pytest.raises(ImproperlyConfigured, match=r"needs Celery 5\.7"):
        apps.get_app_config("durable_celery").ready()


def test_the_celery_guides_example_setup_passes_the_checks_and_can_send_a_task(settings):
    setup, _, moving = blocks("py", "docs/integrating/celery.md")
    given = {"INSTALLED_APPS": []}
    exec(setup, given)
    assert given["INSTALLED_APPS"] == ["django_durable", ADAPTER]
    assert {name: given[f"CELERY_{name.upper()}"] for name in CONFIG} == CONFIG | {"worker_pool": "prefork"}

    settings.CELERY_DURABLE_QUEUES = ["mail"]
    exec(moving, given)
    with given["app"] as app:
        assert check() == []
        assert retrieve(app.send_task("echo", [1], queue="mail").id).status == "ENQUEUED"


def test_a_plain_setup_passes_the_checks():
    assert check() == []


@pytest.mark.parametrize(
    ("config", "problem"),
    [
        ({"broker_transport": None}, "W030"),
        ({"broker_transport": None, "durable_queues": ["mail"]}, "E036"),
        ({"task_protocol": 1}, "E030"),
        ({"task_queues": [Broadcast("all")]}, "E030"),
        ({"beat_schedule": {"odd": {"task": "echo", "schedule": Conditional(60)}}}, "E031"),
        ({"beat_scheduler": "shop.Scheduler"}, "W031"),
        ({"result_backend": "rpc://"}, "E030"),
        ({"worker_direct": True}, "E033"),
        ({"worker_send_task_events": True}, "W032"),
        ({"worker_max_tasks_per_child": 1}, "W032"),
    ],
    ids=lambda value: " ".join(value) if isinstance(value, dict) else value,
)
def test_the_system_check_reports_unsupported_configuration_with_a_hint(app, new_app, config, problem):
    app.conf.broker_transport = None  # Otherwise the adapter would fall back to this app.
    new_app(**config)
    (message,) = check()
    assert (message.id, bool(message.hint)) == (f"durable.{problem}", True)


def test_the_system_check_fails_if_nothing_would_start_the_tasks_of_django_celery_beat(monkeypatch):
    monkeypatch.setattr(apps, "is_installed", lambda name: name == "django_celery_beat")
    assert [(each.id, each.is_serious()) for each in check()] == [("durable.E034", True)]


@pytest.mark.parametrize("is_silenced", [False, True])
def test_an_unsupported_task_that_is_imported_after_the_checks_is_refused(new_app, settings, is_silenced):
    def import_tasks(**_):
        app.task(name="batched", shared=False, Strategy="shop:batches")(print_batch)

    def print_batch(requests):
        print(requests)

    settings.SILENCED_SYSTEM_CHECKS = ["durable.E033"] if is_silenced else []
    app = new_app()
    app.on_after_finalize.connect(import_tasks)
    with nullcontext() if is_silenced else pytest.raises(ImproperlyConfigured, match=r"E033.*task batched"):
        migrate()


def test_unsupported_signals_and_bootsteps_added_by_task_modules_are_logged(new_app, caplog):
    def announce(**_):
        pass

    def import_tasks(**_):
        signals.worker_shutdown.connect(announce)
        app.steps["worker"].add(bootsteps.Step)

    app = new_app()
    app.on_after_finalize.connect(import_tasks)
    migrate()
    signals.worker_shutdown.disconnect(announce)
    assert "worker_shutdown" in caplog.text
    assert "bootsteps" in caplog.text


@pytest.mark.parametrize(
    ("name", "is_silenced"), [("worker_init", False), ("worker_ready", False), ("celeryd_init", True)]
)
def test_a_start_signal_whose_receiver_may_prepare_the_tasks_is_refused(
    new_app, settings, request, name, is_silenced
):
    def load_rates(**_):
        pass

    def import_tasks(**_):
        getattr(signals, name).connect(load_rates)

    request.addfinalizer(lambda: getattr(signals, name).disconnect(load_rates))
    settings.SILENCED_SYSTEM_CHECKS = ["durable.E038"] if is_silenced else []
    new_app().on_after_finalize.connect(import_tasks)
    refusal = pytest.raises(ImproperlyConfigured, match=rf"E038.*{name}.*worker_process_init")
    with nullcontext() if is_silenced else refusal:
        migrate()


@pytest.mark.parametrize(
    ("call", "alternative"),
    [
        (lambda app: app.control.inspect().clock(), "durable_status"),
        (lambda app: app.control.broadcast("custom"), "durable_status"),
        (lambda app: app.control.shutdown(), "TERM"),
        (lambda app: app.control.revoke_by_stamped_headers({"order": 7}), "django_durable.control"),
        (lambda app: app.control.purge(), "cancel"),
        (lambda app: app.amqp.TaskConsumer(app.connection()).consume(), "run_queues"),
        (lambda app: app.send_task("echo", queue="all"), "its own queue"),
    ],
)
def test_unsupported_calls_raise_an_error_that_suggests_an_alternative(new_app, call, alternative):
    with pytest.raises(NotImplementedError, match=alternative):
        call(new_app(task_queues=[Broadcast("all")]))


def test_celery_monitoring_events_are_dropped_with_a_warning_and_the_task_is_still_sent(new_app, caplog):
    result = new_app(task_send_sent_event=True).send_task("echo", [1])
    assert retrieve(result.id).status == "ENQUEUED"
    assert "events are dropped" in caplog.text


def test_celerys_test_worker_fails_immediately_and_suggests_drain():
    code = (
        "import django; django.setup()\n"
        "from celery.contrib.testing.worker import start_worker\n"
        "from tests.contrib.celery.project import app\n"
        "with start_worker(app, perform_ping_check=False): pass"
    )
    variables = _environment(DJANGO_SETTINGS_MODULE="tests.contrib.celery.settings")
    finished = subprocess.run(
        [sys.executable, "-c", code],
        env=variables,
        capture_output=True,
        text=True,
        timeout=LONGEST,
        check=False,
    )
    assert finished.returncode == 1
    assert "drain()" in finished.stderr
