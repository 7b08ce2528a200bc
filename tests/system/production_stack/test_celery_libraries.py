"""The Celery adapter beside the `celery` command and the libraries that projects use with it."""

import socket

import pytest

from tests.stages import only_if_thorough
from tests.support.projects import add_celery
from tests.system.production_stack.processes import Project, until

pytestmark = only_if_thorough


@pytest.fixture
def shop(project):
    return add_celery(project)


def test_celery_inspect_and_django_health_check_see_a_worker_only_while_it_is_alive(shop):
    def celery(*arguments):
        process = shop.start("-m", "celery", "-A", "app", *arguments)
        return process.output if process.wait() == 0 else None

    def ping():
        return celery("inspect", "ping", "-d", f"celery@{socket.gethostname()}")

    health = """
        import asyncio
        from health_check.contrib.celery import Ping
        print(asyncio.run(Ping().get_result()).error or "healthy")
    """
    shop.write("settings.py", 'DURABLE["LEASE"] = 5')
    shop.manage("migrate")
    worker = shop.worker()
    assert "pong" in worker.until(ping)
    assert "* say" in celery("inspect", "registered")
    assert "healthy" in shop.python(health)
    assert celery("call", "say", "--args", '["hello"]')
    worker.says("said hello")
    worker.stop()
    assert not ping()
    assert "workers unavailable" in shop.python(health)

    worker = shop.worker()
    worker.until(ping)
    worker.kill()
    until(lambda: not ping())


def test_django_celery_results_works_with_chords_and_triggers_a_check_warning(shop):
    shop.write(
        "settings.py", 'INSTALLED_APPS += ["django_celery_results"]\nCELERY_RESULT_BACKEND = "django-db"'
    )
    assert "durable.W033" in shop.manage("migrate")
    shop.worker()
    shop.python("""
        from celery import chord
        from django_celery_results.models import TaskResult
        from app.tasks import say

        assert chord([say.s(1), say.s(2)])(say.s()).get(timeout=100) == [1, 2]
        assert TaskResult.objects.filter(status="SUCCESS").count() == 3
    """)


def test_django_celery_beat_sends_its_tasks(shop):
    settings = """
        INSTALLED_APPS += ["django_celery_beat"]
        CELERY_BEAT_SCHEDULER = "django_celery_beat.schedulers:DatabaseScheduler"
    """
    shop.write("settings.py", settings)
    shop.manage("migrate")
    shop.python("""
        from django_celery_beat.models import IntervalSchedule, PeriodicTask

        interval = IntervalSchedule.objects.create(every=1, period="seconds")
        PeriodicTask.objects.create(name="often", task="say", args='["tick"]', interval=interval)
    """)
    shop.start("-m", "celery", "-A", "app", "beat")
    shop.worker().says("said tick")


def test_django_structlog_passes_its_context_to_tasks(shop):
    tasks = """
        import structlog
        from django_structlog.celery.steps import DjangoStructLogInitStep
        from app import app

        app.steps["worker"].add(DjangoStructLogInitStep)

        @shared_task
        def ship():
            say(structlog.contextvars.get_contextvars().get("request_id"))
    """
    shop.write(
        "settings.py", 'INSTALLED_APPS += ["django_structlog"]\nDJANGO_STRUCTLOG_CELERY_ENABLED = True'
    )
    shop.write("app/tasks.py", tasks)
    shop.manage("migrate")
    shop.python("from app.tasks import *; structlog.contextvars.bind_contextvars(request_id=7); ship.delay()")
    output = shop.manage("run_queues", "--burst")
    assert ("said 7" in output, "ignores" in output) == (True, False)


def test_sentrys_cron_monitors_get_check_ins(shop):
    settings = """
        import sentry_sdk
        from sentry_sdk.integrations.celery import CeleryIntegration

        class Printer(sentry_sdk.Transport):
            def capture_envelope(self, envelope):
                for item in envelope.items:
                    if item.type == "check_in":
                        print("{monitor_slug} is {status}".format(**item.payload.json))

        integrations = [CeleryIntegration(monitor_beat_tasks=True)]
        sentry_sdk.init(transport=Printer(), integrations=integrations)
        CELERY_BEAT_SCHEDULE = {"hourly": {"task": "say", "schedule": 3600, "args": [1]}}
    """
    shop.write("settings.py", settings)
    shop.manage("migrate")
    shop.python("from django_durable import schedules; schedules.run_now('hourly')")
    worker = shop.worker()
    worker.says("hourly is in_progress")
    worker.says("hourly is ok")


def test_the_celery_once_library_works_with_on_commit_as_the_system_check_advises(shop):
    tasks = """
        from celery_once import QueueOnce
        from app import app

        app.conf.ONCE = {"backend": "celery_once.backends.File", "settings": {"location": "locks"}}

        @shared_task(base=QueueOnce, once={"graceful": True})
        def sync():
            say("synced")
    """
    shop.write("app/tasks.py", tasks)
    migrate = shop.start("-m", "django", "migrate")
    assert migrate.wait() == 1
    assert "on_commit" in migrate.output
    shop.write("settings.py", 'SILENCED_SYSTEM_CHECKS = ["durable.E035"]')
    shop.manage("migrate")
    shop.python("""
        from django.db import transaction
        from app.tasks import sync

        for rolls_back in (True, False, False):
            with transaction.atomic():
                transaction.on_commit(lambda: sync.delay())
                transaction.set_rollback(rolls_back)
    """)
    assert shop.manage("run_queues", "--burst").count("said synced") == 1
    assert not list((shop.folder / "locks").iterdir())


def test_django_cachalot_fails_the_checks_until_the_package_apps_are_excluded(shop):
    remedy = "['durable', 'durable_celery']"
    shop.write("settings.py", 'INSTALLED_APPS += ["cachalot"]')
    check = shop.start("-m", "django", "check")
    assert check.wait() == 1
    assert remedy in check.output
    shop.write("settings.py", 'CACHALOT_DATABASES = [] if "NOT_CACHED" in os.environ else "supported_only"')
    assert "durable.E009" not in shop.manage("check", NOT_CACHED="1")
    shop.write("settings.py", f"CACHALOT_UNCACHABLE_APPS = {remedy}")
    assert "no issues" in shop.manage("check")


@pytest.mark.parametrize("is_off", [True, False], ids=["off", "eager"])
def test_sqlite_passes_the_checks_if_no_workflow_or_celery_task_needs_the_database_queue(tmp_path, is_off):
    settings = """
        DATABASES = {"default": {"ENGINE": "django.db.backends.sqlite3", "NAME": "db.sqlite3"}}
        CELERY_TASK_ALWAYS_EAGER = CELERY_TASK_STORE_EAGER_RESULT = bool(os.environ.get("IS_EAGER"))
    """
    shop = add_celery(Project(tmp_path, "postgresql:///unused"))
    shop.write("settings.py", settings)
    switch = {"IS_OFF" if is_off else "IS_EAGER": "1"}
    assert "(durable." not in shop.manage("migrate", **switch) + shop.manage("check", "--deploy", **switch)
    shop.python(
        f"from app.tasks import say; sent = say.delay(1); assert {is_off} or sent.get() == 1", **switch
    )

    shop.start("-m", "django", "check").says("durable.E001")
    shop.write("app/workflows.py", "from django_durable import workflow\n@workflow\ndef ship(): pass")
    shop.start("-m", "django", "check", **switch).says("durable.E001")
    shop.close()
