"""The settings, task options, signals and remote commands of Celery that the adapter doesn't support.

A system check or an exception reports them, with a hint on what to use instead. The check is an error if the
name decides which tasks execute or how often, or may set up what they need. All other names have their usual
effect, or tune something that doesn't exist here. A test lists those, and fails if Celery has gained one.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True)
class Unsupported:
    hint: str
    # Which of the values that a project sets are reported. Without it, all but Celery's default are.
    when: Callable[[Any], object] | None = None
    is_error: bool = False

    def reports(self, value: Any, default: Any) -> bool:
        return bool(self.when(value) if self.when else value != default)


def reported(names: str, hint: str, when: Callable[[Any], object] | None = None) -> dict[str, Unsupported]:
    return dict.fromkeys(names.split(), Unsupported(hint, when))


def refused(names: str, hint: str) -> dict[str, Unsupported]:
    return dict.fromkeys(names.split(), Unsupported(hint, is_error=True))


ON_START = "Use Celery's worker_process_init, or django_durable.signals.process_started."
ON_STOP = "Use Celery's worker_process_shutdown, or django_durable.signals.process_stopping."
LOGGING = "Use Django's LOGGING setting."
EVENTS = "Use the admin instead of events and Flower."
PRIORITIES = "Priorities need no setup. A higher one starts first, which is the opposite of Redis's order."
SLOTS = "Choose the number of tasks with `run_queues --slots`."

# These are reported unless the project has chosen the prefork pool.
PREFORK_SETTINGS = ("worker_concurrency", "worker_max_memory_per_child", "worker_max_tasks_per_child")

SETTINGS = {
    **reported("beat_enable_remote_control", "Use `manage.py durable_health`."),
    **reported(
        "broker_transport_options",
        "Remove queue_order_strategy. Queues are served in turn.",
        when=lambda options: "queue_order_strategy" in (options or ()),
    ),
    **reported("result_failure_expires", "Use result_expires. Failed runs stay in the admin regardless."),
    **reported("task_queue_max_priority", PRIORITIES),
    **reported("task_send_sent_event worker_send_task_events", EVENTS),
    **reported("worker_autoscaler", SLOTS),
    **reported("worker_consumer", ON_START),
    **refused("worker_direct", "Give each worker a queue of its own with `run_queues --queue`."),
    **reported("worker_hijack_root_logger worker_log_color worker_redirect_stdouts", LOGGING, when=bool),
    **reported("worker_log_datefmt worker_log_format worker_redirect_stdouts_level", LOGGING),
    **reported("worker_task_log_datefmt worker_task_log_format", LOGGING),
    **reported("worker_pool_start_method", "Remove the setting. Task processes come from a fork server."),
    **reported("worker_soft_shutdown_timeout", "Use `run_queues --shutdown-timeout`."),
}

# The arguments of a queue in `task_queues`. Any others are irrelevant.
QUEUE_ARGUMENTS = {
    **refused("x-expires x-message-ttl", "Remove it, and send the tasks with `expires`."),
    **refused("x-max-length x-max-length-bytes", "Remove it, and alert on the queue's backlog."),
    **refused(
        "x-dead-letter-exchange x-dead-letter-routing-key",
        "Remove it. Failed tasks are shown in the admin, and `countdown` delays a task.",
    ),
    **refused("x-delivery-limit", "Remove it, and set DURABLE['MAX_RECOVERY_ATTEMPTS']."),
    **refused(
        "x-message-deduplication", "Remove it, and rewrite the tasks as Django tasks with unique=True."
    ),
    **reported("x-max-priority", PRIORITIES),
    **refused("x-single-active-consumer", "Remove it, and set the queue's concurrency in DURABLE['QUEUES']."),
}

TASK_OPTIONS = {
    **reported("Request", "Use the task's on_failure()."),
    **refused(
        "Strategy start_strategy",
        "The task is called once for each message, with that message's arguments. Rewrite it as a plain "
        "task, or leave its queue on a broker.",
    ),
}

SIGNALS = {
    **reported("after_setup_logger after_setup_task_logger setup_logging", LOGGING),
    **reported("beat_embedded_init beat_init worker_before_create_process", ON_START),
    **refused("celeryd_after_setup celeryd_init worker_init worker_ready", ON_START),
    **reported("worker_shutdown worker_shutting_down", ON_STOP),
    **reported("heartbeat_sent", "Use `run_queues --heartbeat-file`."),
    **reported("task_received", "Use task_prerun."),
    **reported("task_rejected task_unknown", "Such tasks are shown in the admin."),
}

OTHER_COMMAND = Unsupported("Use the admin, `manage.py durable_status` or django_durable.control.")
OWN_COMMAND = (
    "Sending it raises NotImplementedError. Have tasks look for the change in the database or the cache, or "
    "give each worker its own queue and send a task to each."
)
COMMANDS = {
    **reported("add_consumer cancel_consumer", "Use `run_queues --queue`, or pause the queue in the admin."),
    **reported("autoscale pool_grow pool_shrink", SLOTS),
    **reported("clock election hello", OTHER_COMMAND.hint),
    **reported("conf dump_conf report", "Use `celery report`."),
    **reported("disable_events enable_events heartbeat", EVENTS),
    **reported("memdump memsample objgraph", "Attach a memory profiler to the worker."),
    **reported("pool_restart shutdown", "Send TERM to the worker."),
    **reported(
        "rate_limit time_limit", "Set the option on the task, run `migrate`, and restart the workers."
    ),
    **reported("revoke_by_stamped_headers terminate", "Use revoke(), or django_durable.control.cancel()."),
}

# These bootsteps only connect signals when they are created, so they need no Celery worker.
BOOTSTEPS = ("django_structlog.celery.steps.DjangoStructLogInitStep",)

# The task classes of these packages take a lock outside the database when a task is sent.
LOCKING_PACKAGES = ("celery_once", "celery_singleton")
