"""System checks that report Celery settings and features that `run_queues` ignores or doesn't support."""

import os
from collections.abc import Iterator, Mapping
from itertools import takewhile
from typing import Any

from celery import Task, signals
from celery.app import backends, routes
from celery.app.annotations import resolve_all
from celery.app.defaults import DEFAULTS
from celery.backends.base import DisabledBackend
from celery.backends.rpc import RPCBackend
from celery.exceptions import ImproperlyConfigured
from celery.utils.functional import maybe_list
from celery.worker.control import Panel
from django.apps import apps
from django.conf import settings
from django.core.checks import CheckMessage, Error, Warning
from kombu import Connection, Queue
from kombu.common import Broadcast
from kombu.transport.base import to_rabbitmq_queue_arguments

from django_durable import Status
from django_durable.contrib import integration
from django_durable.contrib.celery import gradual, project, support
from django_durable.contrib.celery.executing import pool
from django_durable.contrib.celery.project import list_receivers
from django_durable.contrib.celery.results.backend import Backend
from django_durable.contrib.celery.sending import beat

BACKEND = "django_durable.contrib.celery.results:Backend"
# The receivers in these packages are known to be harmless if they aren't called.
KNOWN_RECEIVERS = ("celery.", "django_durable.", "django_structlog.")
REDIS_TRANSPORTS = ("redis", "sentinel")  # the beginnings of their names and URLs


def check_celery(**_: Any) -> list[CheckMessage]:
    """Check the Celery app's settings and the tasks imported so far.

    A worker checks again when it has imported all tasks.
    """
    app = project.get_app()
    if app.conf.task_always_eager:
        return []
    if project.has_transport(app):
        return [*_check_broker_urls(app), *_check_messages(app), *_check_beat(app), *_check_worker(app)]
    moved = project.get_moved_queues(app)
    if moved and not isinstance(moved, str) and isinstance(app, gradual.Celery):
        return list(_check_worker(app))
    hint = (
        f"Set CELERY_BROKER_TRANSPORT = {project.TRANSPORT!r}, and import the app in your project's "
        "__init__.py. To move only the list CELERY_DURABLE_QUEUES, create the app with "
        "django_durable.contrib.celery.gradual.Celery."
    )
    message = f"The Celery app {app.main!r} sends no tasks to PostgreSQL."
    if _asks_for_transport(app):
        return [Error(message, hint, id="durable.E036")]
    return [Warning(message, hint, id="durable.W030")] if issubclass(get_backend_class(app), Backend) else []


def _asks_for_transport(app: Any) -> bool:
    """Return whether any Celery or Django setting says that tasks should be sent to PostgreSQL."""
    return bool(
        project.get_moved_queues(app)
        or project.is_own_transport(getattr(settings, "CELERY_BROKER_TRANSPORT", None))
        or getattr(settings, "CELERY_DURABLE_QUEUES", None)
    )


def _check_broker_urls(app: Any) -> Iterator[CheckMessage]:
    """Yield an error (E032) for each broker URL that overrides the PostgreSQL transport.

    With such a URL, the `celery call` command would send tasks to that broker instead.
    """
    names = ("broker_write_url", "broker_read_url", "broker_url")  # The first two default to the last.
    for name in {str(getattr(app.conf, name)): name for name in names}.values():
        transport = Connection(getattr(app.conf, name), transport=project.TRANSPORT).transport_cls
        if not project.is_own_transport(transport):
            yield Error(
                f"{_describe_source(name)} selects the transport {transport!r} instead of PostgreSQL.",
                "Remove the URL. The adapter doesn't need one.",
                id="durable.E032",
            )


def _describe_source(setting: str) -> str:
    name = f"CELERY_{setting.upper()}"
    return f"The environment variable {name}" if os.environ.get(name) else f"Celery's {setting} ({name})"


def _check_messages(app: Any) -> Iterator[CheckMessage]:
    if app.conf.task_protocol != 2:
        yield Error("Celery's task_protocol must be 2.", "Remove the setting.", id="durable.E030")
    for queue in app.conf.task_queues or ():
        if isinstance(queue, Broadcast):
            message = f"The Celery queue {queue.alias!r} is a broadcast, but a task runs on only one worker."
            yield Error(
                message, "Give each worker its own queue, and send the task to each.", id="durable.E030"
            )


def _check_beat(app: Any) -> Iterator[CheckMessage]:
    if not beat.replaces_beat(app):
        message = "CELERY_BEAT_SCHEDULER is set, so `run_queues` starts none of Celery's periodic tasks."
        yield Warning(message, "Keep `celery beat` running, and silence this check.", id="durable.W031")
        return
    if apps.is_installed("django_celery_beat"):
        hint = "Set CELERY_BEAT_SCHEDULER and keep `celery beat` running, or silence this if they are empty."
        yield Error("Nothing would start the tasks in django-celery-beat's tables.", hint, id="durable.E034")
    for name, entry in app.conf.beat_schedule.items():
        if beat.get_times(entry) is None:
            hint = (
                "Give it an interval or a crontab, and check its condition in the task. Or set "
                "CELERY_BEAT_SCHEDULER, and keep `celery beat` running."
            )
            message = (
                f"The entry {name!r} of beat_schedule has a {type(entry['schedule']).__name__} schedule."
            )
            yield Error(f"{message} It would never run.", hint, id="durable.E031")


def _check_worker(app: Any) -> Iterator[CheckMessage]:
    tasks = list(app.tasks.values()) if app.finalized else []
    ignored = [
        *_find_ignored_apps(app),
        *_find_ignored_settings(app),
        *_find_ignored_pool_settings(app),
        *_find_ignored_queue_arguments(app),
        *_find_ignored_receivers(app),
        *_find_ignored_bootsteps(app),
        *_find_ignored_commands(),
        *_find_ignored_options(tasks),
    ]
    yield from {each.msg: each for each in ignored}.values()
    yield from _check_backend(app)
    yield from _check_retention(app)
    yield from _check_locks(tasks)
    yield from _check_priorities(app, tasks)


def _report_ignored(what: str, hint: str, *, is_error: bool = False) -> CheckMessage:
    if is_error:
        return Error(f"`run_queues` would ignore {what}.", hint, id="durable.E033")
    return Warning(f"`run_queues` ignores {what}.", hint, id="durable.W032")


def _find_ignored_apps(app: Any) -> Iterator[CheckMessage]:
    for other in project.list_apps():
        if other is not app and other.set_as_current and project.uses_adapter(other):
            hint = f"Tasks run in the app {app.main!r}. Create other apps with set_as_current=False."
            yield _report_ignored(f"the Celery app {other.main!r}", hint)


def _find_ignored_settings(app: Any) -> Iterator[CheckMessage]:
    for name, entry in support.SETTINGS.items():
        if project.is_set(app, name) and entry.reports(app.conf[name], DEFAULTS.get(name)):
            yield _report_ignored(f"Celery's setting {name}", entry.hint, is_error=entry.is_error)


def _find_ignored_pool_settings(app: Any) -> Iterator[CheckMessage]:
    names = list(support.PREFORK_SETTINGS)
    if not integration.can_fork():
        names += ["task_time_limit", "task_soft_time_limit"]
        hint = "This system has no fork(). Run the workers on Linux or in WSL."
    elif not pool.asks_for_prefork(app):
        hint = "Set CELERY_WORKER_POOL = 'prefork', or use --slots, --max-tasks and --max-memory."
    else:
        return
    yield from (_report_ignored(f"Celery's setting {name}", hint) for name in names if app.conf[name])


def _find_ignored_queue_arguments(app: Any) -> Iterator[CheckMessage]:
    options = ("expires", "message_ttl", "max_length", "max_length_bytes", "max_priority")
    queues = app.conf.task_queues or ()
    if isinstance(queues, Mapping):
        queues = [
            each if isinstance(each, Queue) else Queue.from_dict(name, **each)
            for name, each in queues.items()
        ]
    for queue in queues:
        name = queue.name
        if project.has_transport(app) or name in project.get_moved_queues(app):
            given = {option: getattr(queue, option) for option in options}
            for argument in to_rabbitmq_queue_arguments(queue.queue_arguments or {}, **given):
                if entry := support.QUEUE_ARGUMENTS.get(argument):
                    what = f"the argument {argument} of the queue {name!r}"
                    yield _report_ignored(what, entry.hint, is_error=entry.is_error)


def _find_ignored_receivers(app: Any) -> Iterator[CheckMessage]:
    for name, entry in support.SIGNALS.items():
        is_sent = name == "beat_init" and not beat.replaces_beat(app)
        for receiver in () if is_sent else list_receivers(getattr(signals, name)):
            if (module := getattr(receiver, "__module__", "")).startswith(KNOWN_RECEIVERS):
                continue
            what = f"the receiver of Celery's signal {name} in {module}"
            if entry.is_error:  # It has its own id, so that silencing a harmless receiver hides nothing else.
                hint = f"{entry.hint} Silence this check if your tasks don't depend on the receiver."
                yield Error(f"`run_queues` would ignore {what}.", hint, id="durable.E038")
            else:
                yield _report_ignored(what, entry.hint)


def _find_ignored_bootsteps(app: Any) -> Iterator[CheckMessage]:
    for name in project.get_bootsteps(app):
        if name not in support.BOOTSTEPS and not name.startswith("django_durable."):
            yield _report_ignored(f"{name}, one of the app's bootsteps", support.ON_START)


def _find_ignored_commands() -> Iterator[CheckMessage]:
    for name in Panel.meta:
        module = getattr(Panel.data[name], "__module__", "")
        if not module.startswith("celery."):
            yield _report_ignored(f"the remote command {name} in {module}", support.OWN_COMMAND)


def _find_ignored_options(tasks: list[Any]) -> Iterator[CheckMessage]:
    for task in tasks:
        for name, value in _get_own_options(task).items():
            if (entry := support.TASK_OPTIONS.get(name)) and entry.reports(value, getattr(Task, name, None)):
                what = f"the option {name} of the task {task.name}"
                yield _report_ignored(what, entry.hint, is_error=entry.is_error)


def _get_own_options(task: Any) -> dict[str, Any]:
    """Return the options set by a Celery task's decorator, its base classes or `task_annotations`.

    Defaults that the task inherits from the Celery app are excluded.
    """
    options: dict[str, Any] = {}
    for base in reversed(task.__class__.__mro__):
        if not base.__module__.startswith("celery."):
            # Binding a task sets __bound__, and then copies the app's defaults to its class.
            options.update(takewhile(lambda item: item[0] != "__bound__", vars(base).items()))
    for annotation in resolve_all(task.app.annotations, task):
        options.update(annotation)
    return options


def _check_backend(app: Any) -> Iterator[CheckMessage]:
    backend = get_backend_class(app)
    if issubclass(backend, Backend | DisabledBackend):
        return
    source = _describe_source("result_backend")
    if issubclass(backend, RPCBackend) and project.has_transport(app):
        message = f"{source} selects the backend rpc://. It needs a broker, so every task would fail."
        yield Error(message, f"Use {BACKEND!r}.", id="durable.E030")
        return
    yield Warning(
        f"{source} selects another result backend. With it, a chord may never send its body if a member is "
        "repeated after a crash or retried by an operator, and get() inside atomic() waits until its "
        "timeout.",
        f"Use {BACKEND!r}. If your application reads the other backend's rows, keep it and silence this.",
        id="durable.W033",
    )


def get_backend_class(app: Any) -> type:
    try:
        backend: type = backends.by_url(app.backend_cls or app.conf.result_backend, app.loader)[0]
    except ImportError, ImproperlyConfigured:  # Celery raises this again when the backend is used.
        return object
    return backend


def _check_retention(app: Any) -> Iterator[CheckMessage]:
    if not app.conf.result_expires and integration.settings().retention.get(Status.SUCCESS) is None:
        yield Warning(
            "Celery's result_expires (CELERY_RESULT_EXPIRES) sets no limit, so the runs of successful tasks "
            "are kept forever, with all their arguments.",
            "Set DURABLE['RETENTION'] = {'succeeded': timedelta(days=1)}. That doesn't delete the results.",
            id="durable.W035",
        )


def _check_priorities(app: Any, tasks: list[Any]) -> Iterator[CheckMessage]:
    options = app.conf.broker_transport_options or {}
    brokers = [app.conf.broker_transport, *(maybe_list(app.conf.broker_write_url) or ())]
    has_redis = any(str(each).startswith(REDIS_TRANSPORTS) for each in brokers)
    if "priority_steps" in options or "sep" in options or options.get("queue_order_strategy") == "priority":
        setting = "priority_steps, sep and queue_order_strategy from broker_transport_options"
    elif has_redis and any(_find_priorities(app, tasks)):
        setting = "Redis's broker URL from the settings and the environment"
    else:
        return
    yield Error(
        "Celery's priorities are set up for Redis, where 0 starts first. In PostgreSQL, it would start last.",
        "Reverse the priorities of the tasks that move, also in calls of apply_async(). Then remove "
        f"{setting}, or silence this check if other queues stay on Redis.",
        id="durable.E037",
    )


def _find_priorities(app: Any, tasks: list[Any]) -> Iterator[Any]:
    """Yield the priorities that the app's settings and tasks declare."""
    yield app.conf.task_default_priority
    yield from (task.priority for task in tasks)
    yield from ((entry.get("options") or {}).get("priority") for entry in app.conf.beat_schedule.values())
    for router in routes.prepare(app.conf.task_routes):
        if isinstance(router, routes.MapRoute):
            given = [*router.map.values(), *router.patterns.values()]
            yield from (route.get("priority") for route in given if isinstance(route, Mapping))


def _check_locks(tasks: list[Any]) -> Iterator[CheckMessage]:
    for task in tasks:
        packages = {base.__module__.partition(".")[0] for base in task.__class__.__mro__}
        for package in packages.intersection(support.LOCKING_PACKAGES):
            yield Error(
                f"{package} locks the task {task.name} outside the database. A rollback discards the task "
                "but keeps the lock, which then blocks later calls.",
                "Send it with transaction.on_commit(lambda: task.delay(...)) and silence this check, or "
                "rewrite it as a Django task with unique=True.",
                id="durable.E035",
            )
