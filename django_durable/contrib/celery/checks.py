"""System checks for the parts of a Celery setup that would do nothing under `run_queues`."""

from __future__ import annotations

from collections.abc import Iterator
from typing import Any
from weakref import ReferenceType

from celery import current_app, signals
from django.apps import apps
from django.core.checks import CheckMessage, Error, Warning
from kombu.common import Broadcast

from django_durable.contrib.celery import beat, gradual, transport

ON_START = "Use Celery's worker_process_init, or django_durable.signals.process_started."
ON_STOP = "Use Celery's worker_process_shutdown, or django_durable.signals.process_stopping."
UNSENT_SIGNALS = {
    **dict.fromkeys(("celeryd_init", "celeryd_after_setup", "worker_init", "worker_ready"), ON_START),
    **dict.fromkeys(("worker_shutting_down", "worker_shutdown"), ON_STOP),
    **dict.fromkeys(("after_setup_logger", "after_setup_task_logger"), "Use Django's LOGGING setting."),
    **dict.fromkeys(("task_unknown", "task_rejected"), "Such tasks are shown in the admin."),
    "task_received": "Use task_prerun.",
    "heartbeat_sent": "Use `run_queues --heartbeat-file`.",
}
UNUSED_SETTINGS = {
    "task_send_sent_event": "Use the admin instead of events and Flower.",
    "worker_send_task_events": "Use the admin instead of events and Flower.",
    "worker_concurrency": "Use `run_queues --processes N --slots 1`.",
    "worker_max_tasks_per_child": "Use `run_queues --max-tasks`.",
    "worker_max_memory_per_child": "Use `run_queues --max-memory`.",
}
DEFAULT_REQUEST = "celery.worker.request:Request"


def check_celery(**_: Any) -> list[CheckMessage]:
    """Check the app as far as it is loaded. A worker checks again when it has imported the tasks."""
    app = current_app
    if transport.is_transport_of(app):
        return [*_check_messages(app), *_check_beat(app), *_check_worker(app)]
    moved = gradual.get_moved_queues(app)
    if moved and not isinstance(moved, str) and isinstance(app, gradual.Celery):
        return list(_check_worker(app))
    hint = (
        f"Set CELERY_BROKER_TRANSPORT = {gradual.TRANSPORT!r}, and import the app in your project's "
        "__init__.py. To move only the list CELERY_DURABLE_QUEUES, create the app with "
        "django_durable.contrib.celery.gradual.Celery."
    )
    return [Warning(f"The Celery app {app.main!r} sends no tasks to PostgreSQL.", hint, id="durable.W030")]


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
        yield Warning(
            "`run_queues` doesn't start the tasks in django-celery-beat's tables.", hint, id="durable.W031"
        )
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
    unused = {f"Celery's setting {name}": hint for name, hint in UNUSED_SETTINGS.items() if app.conf[name]}
    for name, hint in UNSENT_SIGNALS.items():
        for receiver in list_receivers(getattr(signals, name)):
            if not (module := getattr(receiver, "__module__", "")).startswith("celery."):
                unused[f"the receiver of Celery's signal {name} in {module}"] = hint
    if any(app.steps.values()):
        unused["Celery's bootsteps"] = ON_START
    for name, task in app.tasks.items() if app.finalized else ():
        if task.Request != DEFAULT_REQUEST:
            unused[f"the Request class of the task {name}"] = "Use the task's on_failure()."
    for what, hint in unused.items():
        yield Warning(f"`run_queues` ignores {what}.", hint, id="durable.W032")


def list_receivers(signal: Any) -> list[Any]:
    """Return the receivers of a Celery signal, for all senders."""
    found = (each() if isinstance(each, ReferenceType) else each for _, each in signal.receivers)
    return [each for each in found if each is not None]
