"""What the adapter does with each of Celery's settings, task options, signals and remote commands.

A name is *honoured* if it has its usual effect, and *irrelevant* if it tunes something that doesn't exist
here, such as prefetching. All others are *reported*, by a system check or an exception, with a hint on what
to use instead. The check is an error if the name decides which tasks execute, or how often. A test fails if
Celery has a name that is missing here.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass
from typing import Any, Literal

from django_durable.contrib.celery.executing.pool import PREFORK


@dataclass(frozen=True)
class Support:
    level: Literal["honoured", "irrelevant", "reported"]
    hint: str = ""
    # Which of the values that a project sets are reported. Without it, all but Celery's default are.
    when: Callable[[Any], object] | None = None
    is_error: bool = False

    def reports(self, value: Any, default: Any) -> bool:
        return self.level == "reported" and bool(self.when(value) if self.when else value != default)


def honoured(names: str) -> dict[str, Support]:
    return dict.fromkeys(names.split(), Support("honoured"))


def irrelevant(names: str) -> dict[str, Support]:
    return dict.fromkeys(names.split(), Support("irrelevant"))


def reported(names: str, hint: str, when: Callable[[Any], object] | None = None) -> dict[str, Support]:
    return dict.fromkeys(names.split(), Support("reported", hint, when))


def refused(names: str, hint: str) -> dict[str, Support]:
    return dict.fromkeys(names.split(), Support("reported", hint, is_error=True))


ON_START = "Use Celery's worker_process_init, or django_durable.signals.process_started."
ON_STOP = "Use Celery's worker_process_shutdown, or django_durable.signals.process_stopping."
LOGGING = "Use Django's LOGGING setting."
EVENTS = "Use the admin instead of events and Flower."
PRIORITIES = "Priorities need no setup. A higher one starts first, which is the opposite of Redis's order."
SLOTS = "Choose the number of tasks with `run_queues --slots`."

# These are reported unless the project has chosen the prefork pool.
PREFORK_SETTINGS = honoured("worker_concurrency worker_max_memory_per_child worker_max_tasks_per_child")

SETTINGS = {
    **honoured("""
        accept_content enable_utc imports include timezone
        beat_cron_starting_deadline beat_schedule beat_scheduler
        broker_pool_acquire_timeout broker_pool_limit broker_transport control_exchange
        result_accept_content result_backend result_backend_always_retry
        result_backend_base_sleep_between_retries_ms result_backend_max_retries
        result_backend_max_sleep_between_retries_ms result_backend_transport_options result_cache_max
        result_chord_expires result_chord_join_timeout result_chord_retry_interval result_compression
        result_expires result_extended result_serializer
        security_cert_store security_certificate security_digest security_key security_key_password
        task_acks_late task_acks_on_failure_or_timeout task_acks_on_timeout
        task_allow_error_cb_on_chord_header
        task_always_eager task_annotations task_compression task_create_missing_queue_exchange_type
        task_create_missing_queues task_default_exchange task_default_exchange_type task_default_priority
        task_default_queue task_default_rate_limit task_default_routing_key task_eager_propagates
        task_ignore_result task_inherit_parent_priority task_queues task_reject_on_worker_lost
        task_remote_tracebacks task_repr_maxlevels task_retry_on_worker_lost task_routes task_serializer
        task_soft_time_limit task_store_eager_result task_store_errors_even_if_ignored task_time_limit
        task_track_started
        worker_deduplicate_successful_tasks worker_disable_rate_limits
    """),
    **PREFORK_SETTINGS,
    **irrelevant("""
        beat_max_loop_interval beat_remote_control_max_tick_age beat_schedule_filename beat_sync_every
        broker_channel_error_retry broker_connection_max_retries broker_connection_retry
        broker_connection_retry_on_startup broker_connection_timeout broker_failover_strategy broker_heartbeat
        broker_heartbeat_checkrate broker_host broker_login_method broker_native_delayed_delivery_queue_type
        broker_password broker_port broker_read_url broker_url broker_use_ssl broker_user broker_vhost
        broker_write_url
        control_queue_durable control_queue_exclusive control_queue_expires control_queue_ttl
        event_exchange event_queue_durable event_queue_exclusive event_queue_expires event_queue_prefix
        event_queue_ttl event_serializer
        result_exchange result_exchange_type result_persistent
        task_acks_on_failure task_create_missing_queue_type task_default_delivery_mode task_default_queue_type
        task_publish_retry task_publish_retry_policy
        worker_agent worker_cancel_long_running_tasks_on_connection_loss worker_detect_quorum_queues
        worker_disable_prefetch worker_enable_prefetch_count_reduction worker_enable_remote_control
        worker_enable_soft_shutdown_on_idle worker_eta_task_limit worker_lost_wait worker_pool_putlocks
        worker_pool_restarts worker_prefetch_multiplier worker_proc_alive_timeout worker_state_db worker_timer
        worker_timer_precision
    """),
    **reported("beat_enable_remote_control", "Use `manage.py durable_health`."),
    **reported(
        "broker_transport_options",
        f"Remove priority_steps and queue_order_strategy. {PRIORITIES} Queues are served in turn.",
        when=lambda options: {"priority_steps", "queue_order_strategy"}.intersection(options or ()),
    ),
    **reported("result_failure_expires", "Use result_expires. Failed runs stay in the admin regardless."),
    **reported("task_protocol", "Remove the setting."),
    **reported("task_queue_max_priority", PRIORITIES),
    **reported("task_send_sent_event worker_send_task_events", EVENTS),
    **reported("worker_autoscaler", SLOTS),
    **reported("worker_consumer", ON_START),
    **refused("worker_direct", "Give each worker a queue of its own with `run_queues --queue`."),
    **reported("worker_hijack_root_logger worker_log_color worker_redirect_stdouts", LOGGING, when=bool),
    **reported("worker_log_datefmt worker_log_format worker_redirect_stdouts_level", LOGGING),
    **reported("worker_task_log_datefmt worker_task_log_format", LOGGING),
    **reported(
        "worker_pool", "Use 'prefork' or 'threads'.", when=lambda pool: pool not in (*PREFORK, "threads")
    ),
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
    **honoured("""
        acks_late acks_on_failure_or_timeout acks_on_timeout autoretry_for backend default_retry_delay
        dont_autoretry_for expires ignore_result max_retries name priority rate_limit reject_on_worker_lost
        resultrepr_maxsize retry_backoff retry_backoff_max retry_jitter retry_kwargs retry_on_worker_lost
        serializer soft_time_limit store_eager_result store_errors_even_if_ignored throws time_limit
        track_started trail typing
    """),
    **irrelevant("abstract acks_on_failure send_events"),
    **reported("Request", "Use the task's on_failure()."),
    **refused(
        "Strategy start_strategy",
        "The task is called once for each message, with that message's arguments. Rewrite it as a plain "
        "task, or leave its queue on a broker.",
    ),
}

SIGNALS = {
    **honoured("""
        after_task_publish before_task_publish import_modules task_failure task_internal_error task_postrun
        task_prerun task_retry task_revoked task_sent task_success worker_process_init worker_process_shutdown
    """),
    **irrelevant("""
        eventlet_pool_apply eventlet_pool_postshutdown eventlet_pool_preshutdown eventlet_pool_started
        user_preload_options
    """),
    **reported("after_setup_logger after_setup_task_logger setup_logging", LOGGING),
    **reported("beat_embedded_init beat_init celeryd_after_setup celeryd_init", ON_START),
    **reported("worker_before_create_process worker_init worker_ready", ON_START),
    **reported("worker_shutdown worker_shutting_down", ON_STOP),
    **reported("heartbeat_sent", "Use `run_queues --heartbeat-file`."),
    **reported("task_received", "Use task_prerun."),
    **reported("task_rejected task_unknown", "Such tasks are shown in the admin."),
}

OTHER_COMMAND = Support("reported", "Use the admin, `manage.py durable_status` or django_durable.control.")
OWN_COMMAND = (
    "Sending it raises NotImplementedError. Have tasks look for the change in the database or the cache, or "
    "give each worker its own queue and send a task to each."
)
COMMANDS = {
    **honoured("""
        active active_queues ping query_task registered reserved revoke revoked scheduled stats
        dump_active dump_reserved dump_revoked dump_schedule dump_tasks
    """),
    **reported("add_consumer cancel_consumer", "Use `run_queues --queue`, or pause the queue in the admin."),
    **reported("autoscale pool_grow pool_shrink", SLOTS),
    **reported("clock election hello", OTHER_COMMAND.hint),
    **reported("conf dump_conf report", "Use `celery report`."),
    **reported("disable_events enable_events heartbeat", EVENTS),
    **reported("memdump memsample objgraph", "Attach a memory profiler to the worker."),
    **reported("pool_restart shutdown", "Send TERM to the worker."),
    **reported("rate_limit time_limit", "Set the option on the task, and restart the workers."),
    **reported("revoke_by_stamped_headers terminate", "Use revoke(), or django_durable.control.cancel()."),
}

# These bootsteps only connect signals when they are created, so they need no Celery worker.
BOOTSTEPS = honoured("django_structlog.celery.steps.DjangoStructLogInitStep")

# The task classes of these packages take a lock outside the database when a task is sent.
LOCKING_PACKAGES = ("celery_once", "celery_singleton")
