"""The app configuration, which gives Celery's workers' duties to `run_queues`."""

from __future__ import annotations

from django.apps import AppConfig
from django.core.checks import register
from django.db.models.signals import post_migrate

from django_durable.signals import code_loaded, process_started, process_stopping


class CeleryConfig(AppConfig):
    name = "django_durable.contrib.celery"
    label = "durable_celery"
    default_auto_field = "django.db.models.BigAutoField"

    def ready(self) -> None:
        from celery.signals import beat_init, task_prerun

        # These need the models.
        from django_durable.contrib.celery import beat, checks, replacements, runs, worker

        register(checks.check_celery, "durable")
        post_migrate.connect(runs.forget_queues)
        code_loaded.connect(worker.load_project)
        process_started.connect(worker.start_process)
        process_stopping.connect(worker.stop_process)
        beat_init.connect(beat.refuse_second_scheduler)
        task_prerun.connect(replacements.prepare_task)
