"""Each Celery feature is supported, irrelevant, or reported as unsupported."""

import inspect
from datetime import timedelta
from unittest import mock

import pytest
from celery import Celery, Task, signals
from celery.app.defaults import DEFAULTS
from celery.concurrency import prefork, solo, thread
from celery.worker.control import Panel, control_command, inspect_command
from django.core.checks import run_checks
from django.core.exceptions import ImproperlyConfigured
from kombu import Queue

from django_durable import BackgroundWorker, retrieve
from django_durable.contrib.celery import gradual, support
from tests.contrib.celery import features
from tests.contrib.celery.project import CONFIG

# Settings with these prefixes belong to other result backends, which still read them.
BACKEND_PREFIXES = """
    arangodb azureblockblob cache cassandra cosmosdbsql couchbase database elasticsearch gcs mongodb redis s3
"""


def check():
    return "\n".join(str(each) for each in run_checks(tags=["durable"]) if each.id[-3:-1] == "03")


def test_the_support_table_covers_every_celery_setting():
    names = {name for name in DEFAULTS if name.partition("_")[0] not in BACKEND_PREFIXES.split()}
    known = {*features.HONOURED_SETTINGS.split(), *features.IRRELEVANT_SETTINGS.split(), *support.SETTINGS}
    assert names - known == {"task_protocol"}  # It has a check of its own.


def test_the_support_table_covers_every_task_option():
    names = {name for name, value in vars(Task).items() if name[0] != "_" and not inspect.isroutine(value)}
    names -= {"app", "from_config", "request", "request_stack", "MaxRetriesExceededError", "OperationalError"}
    known = {*features.HONOURED_TASK_OPTIONS.split(), *features.IRRELEVANT_TASK_OPTIONS.split()}
    assert (names | set(dict(Task.from_config))) - known - set(support.TASK_OPTIONS) == set()


def test_the_support_table_covers_every_celery_signal():
    names = {name for name, value in vars(signals).items() if isinstance(value, signals.Signal)}
    known = {*features.HONOURED_SIGNALS.split(), *features.IRRELEVANT_SIGNALS.split(), *support.SIGNALS}
    assert names - known == set()


def test_every_remote_command_behaves_as_the_support_table_says(app):
    for name in Panel.data:
        if name in features.HONOURED_COMMANDS.split():
            app.control.broadcast(name, {"task_id": "unknown", "ids": []}, reply=True)
        else:
            assert name in support.COMMANDS
            with pytest.raises(NotImplementedError, match=name):
                app.control.broadcast(name)


@pytest.mark.parametrize(
    ("name", "value", "is_reported"),
    [
        ("task_acks_late", False, False),
        ("task_acks_late", True, False),
        ("worker_pool", "prefork", False),
        ("worker_direct", True, True),
        ("worker_direct", False, False),
        ("worker_hijack_root_logger", False, False),
        ("worker_log_format", "%(message)s", True),
        ("worker_prefetch_multiplier", 1, False),
        ("broker_transport_options", {"queue_order_strategy": "sorted"}, True),
        ("broker_transport_options", {"visibility_timeout": 60}, False),
    ],
)
def test_the_system_check_reports_a_setting_only_if_its_value_is_unsupported(
    settings, name, value, is_reported
):
    for key, each in (CONFIG | {name: value}).items():
        setattr(settings, f"CELERY_{key.upper()}", each)
    with Celery("other") as app:
        app.config_from_object("django.conf:settings", namespace="CELERY")
        assert name in check() if is_reported else not check()


@pytest.mark.parametrize(
    "queues",
    [[Queue("mail", message_ttl=5)], {"mail": {"queue_arguments": {"x-message-ttl": 5000}}}],
    ids=["list", "dict"],
)
def test_the_system_check_reports_unsupported_queue_arguments(new_app, queues):
    new_app(task_queues=queues)
    assert "x-message-ttl of the queue 'mail'" in check()


@pytest.mark.parametrize(
    ("argument", "problem"),
    [
        ("x-message-ttl", "E033"),
        ("x-expires", "E033"),
        ("x-max-length", "E033"),
        ("x-dead-letter-exchange", "E033"),
        ("x-delivery-limit", "E033"),
        ("x-single-active-consumer", "E033"),
        ("x-max-priority", "W032"),
    ],
)
def test_a_queue_argument_is_an_error_if_it_decides_which_tasks_execute(new_app, argument, problem):
    new_app(task_queues=[Queue("mail", queue_arguments={argument: 5})])
    assert f"(durable.{problem})" in check()


@pytest.mark.parametrize(
    "options", [{"priority_steps": [0, 1]}, {"sep": ":"}, {"queue_order_strategy": "priority"}]
)
def test_the_options_for_priorities_on_redis_are_an_error(new_app, options):
    new_app(broker_transport_options=options)
    assert "durable.E037" in check()


@pytest.mark.parametrize(
    ("broker", "is_redis"),
    [
        ({"broker_url": "redis://"}, True),
        ({"broker_url": ["sentinel://", "sentinel://"]}, True),
        ({"broker_write_url": "rediss://", "broker_transport": None, "durable_queues": ["mail"]}, True),
        ({"broker_transport": "redis", "durable_queues": ["mail"]}, True),
        ({"broker_url": "amqp://"}, False),
    ],
)
@pytest.mark.parametrize(
    "priorities",
    [
        {},
        {"task_default_priority": 5},
        {"task_annotations": {"echo": {"priority": 5}}},
        {"task_routes": {"add": "mail", "ec*": {"priority": 5}}},
        {"task_routes": ([("echo", {"priority": 5})],)},
        {"beat_schedule": {"often": {"task": "echo", "schedule": 90, "options": {"priority": 5}}}},
    ],
)
def test_a_priority_is_an_error_if_the_broker_is_redis(new_app, broker, is_redis, priorities):
    new_app(gradual.Celery, **broker, **priorities).finalize()
    assert ("durable.E037" in check()) == (is_redis and bool(priorities))


@pytest.mark.parametrize(
    ("pool", "is_prefork"),
    [
        ("prefork", True),
        ("processes", True),
        ("celery.concurrency.prefork:TaskPool", True),
        ("celery.concurrency.prefork.TaskPool", True),
        (prefork.TaskPool, True),
        ("threads", False),
        ("celery.concurrency.thread:TaskPool", False),
        (thread.TaskPool, False),
    ],
)
def test_a_pool_is_recognized_by_each_of_its_names(app, pool, is_prefork):
    app.conf.update(worker_pool=pool)
    assert (BackgroundWorker().options.prefork is not None, check()) == (is_prefork, "")


@pytest.mark.parametrize("pool", [None, "solo", "gevent", "eventlet", "custom", "shop:Pool", solo.TaskPool])
def test_a_worker_refuses_any_other_pool(app, pool):
    app.conf.update(worker_pool=pool)
    with pytest.raises(ImproperlyConfigured, match="CELERY_WORKER_POOL = 'prefork'"):
        BackgroundWorker()


def test_a_worker_refuses_prefork_if_the_platform_cannot_fork(app, monkeypatch):
    app.conf.update(worker_pool="prefork")
    monkeypatch.setattr("django_durable.contrib.integration.can_fork", lambda: False)
    with pytest.raises(ImproperlyConfigured, match="needs fork"):
        BackgroundWorker()


def test_the_system_check_reports_prefork_settings_only_if_the_platform_cannot_fork(app, monkeypatch):
    config = {"worker_concurrency": 2, "task_time_limit": 60}
    app.conf.update(config, worker_pool="prefork")
    assert check() == ""
    monkeypatch.setattr("django_durable.contrib.integration.can_fork", lambda: False)
    assert [name for name in config if name in check()] == list(config)


def test_the_system_check_finds_unsupported_task_options_wherever_they_are_set(new_app):
    class Audited(Task):
        Request = "shop:Request"

    def nothing():
        pass

    app = new_app(task_annotations={"annotated": {"Request": "shop:Request"}})
    for name, options in {
        "decorated": {"Request": "shop:Request"},
        "inherited": {"base": Audited},
        "annotated": {},
        "batched": {"Strategy": "shop:batches"},
        "overridden": {"base": Audited, "Request": Task.Request},
        "plain": {},
    }.items():
        app.task(name=name, shared=False, **options)(nothing)
    app.finalize()
    reported = {name for name in app.tasks if f"the task {name}." in check()}
    assert reported == {"decorated", "inherited", "annotated", "batched"}


@pytest.mark.parametrize("name", ["setup_logging", "beat_init", "worker_before_create_process"])
def test_a_receiver_for_an_unsupported_signal_is_reported(name):
    def receiver(**_):
        pass

    getattr(signals, name).connect(receiver)
    messages = check()
    getattr(signals, name).disconnect(receiver)
    assert f"{name} in {__name__}" in messages


def test_the_system_check_reports_a_second_celery_app_that_uses_the_durable_transport(new_app):
    new_app()
    new_app()
    assert "set_as_current=False" in check()


@pytest.mark.parametrize(
    "name", ["broker_url", "broker_write_url", "CELERY_BROKER_URL", "CELERY_BROKER_WRITE_URL"]
)
def test_a_conflicting_broker_url_fails_the_system_check_and_is_not_used_to_send_tasks(
    new_app, monkeypatch, name
):
    app = new_app()
    if name.isupper():
        monkeypatch.setenv(name, "memory+socket://")
    else:
        app.conf[name] = "memory+socket://"
    assert retrieve(app.tasks["echo"].delay(1).id).status == "ENQUEUED"
    assert check().count("durable.E032") == 1
    assert name in check()


def test_an_ordinary_broker_url_is_ignored(new_app):
    app = new_app(broker_url="memory://first;memory://second")
    assert (retrieve(app.send_task("echo", [1]).id).status, check()) == ("ENQUEUED", "")


def test_the_system_check_warns_about_a_result_backend_set_in_the_environment(monkeypatch):
    monkeypatch.setenv("CELERY_RESULT_BACKEND", "cache+memory://")
    assert "(durable.W033) The environment variable CELERY_RESULT_BACKEND" in check()


def test_the_system_check_reports_nothing_unless_the_durable_transport_is_configured(app, settings):
    app.conf.update(broker_transport=None, result_backend="cache+memory://", worker_direct=True)
    assert check() == ""
    settings.CELERY_BROKER_TRANSPORT = CONFIG["broker_transport"]  # which no app reads
    assert "durable.E036" in check()


@pytest.mark.parametrize("register", [control_command, inspect_command])
def test_the_system_check_reports_a_custom_remote_command(register):
    with mock.patch.dict(Panel.data), mock.patch.dict(Panel.meta):
        register(name="forget_prices")(lambda state: None)
        assert "forget_prices" in check()


@pytest.mark.parametrize(
    ("expires", "retention", "is_reported"),
    [
        (None, {}, True),
        (0, {"failed": timedelta(hours=1)}, True),
        (None, {"succeeded": timedelta(hours=1)}, False),
        (60, {}, False),
    ],
)
def test_the_system_check_warns_if_task_arguments_are_kept_forever(
    new_app, settings, expires, retention, is_reported
):
    new_app(result_expires=expires)
    settings.DURABLE = {"RETENTION": retention}
    assert ("result_expires" in check()) == is_reported
