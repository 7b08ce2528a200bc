"""The features of Celery that the adapter doesn't report. Its module `support` lists the others.

A name is *honoured* if it has its usual effect, and *irrelevant* if it tunes something that doesn't exist
here, such as prefetching.
"""

HONOURED_SETTINGS = """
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
    worker_concurrency worker_max_memory_per_child worker_max_tasks_per_child worker_pool
"""

IRRELEVANT_SETTINGS = """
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
"""

HONOURED_TASK_OPTIONS = """
    acks_late acks_on_failure_or_timeout acks_on_timeout autoretry_for backend default_retry_delay
    dont_autoretry_for expires ignore_result max_retries name priority rate_limit reject_on_worker_lost
    resultrepr_maxsize retry_backoff retry_backoff_max retry_jitter retry_kwargs retry_on_worker_lost
    serializer soft_time_limit store_eager_result store_errors_even_if_ignored throws time_limit
    track_started trail typing
"""

IRRELEVANT_TASK_OPTIONS = """
    abstract acks_on_failure send_events
"""

HONOURED_SIGNALS = """
    after_task_publish before_task_publish import_modules task_failure task_internal_error task_postrun
    task_prerun task_retry task_revoked task_sent task_success worker_process_init worker_process_shutdown
"""

IRRELEVANT_SIGNALS = """
    eventlet_pool_apply eventlet_pool_postshutdown eventlet_pool_preshutdown eventlet_pool_started
    user_preload_options
"""

HONOURED_COMMANDS = """
    active active_queues ping query_task registered reserved revoke revoked scheduled stats
    dump_active dump_reserved dump_revoked dump_schedule dump_tasks
"""
