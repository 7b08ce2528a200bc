"""The Celery adapter's app configuration, which makes `run_queues` act as the Celery worker."""

import celery
from celery._state import connect_on_app_finalize
from celery.signals import beat_init, task_prerun, worker_init
from django.apps import AppConfig
from django.core.checks import register
from django.core.exceptions import ImproperlyConfigured

from django_durable.contrib.celery import project, transport
from django_durable.signals import code_loaded, process_started, process_stopping


class CeleryConfig(AppConfig):
    name = "django_durable.contrib.celery"
    label = "durable_celery"
    default_auto_field = "django.db.models.BigAutoField"

    @property
    def needs_postgresql(self) -> bool:
        """Whether Celery tasks are stored in PostgreSQL. django_durable's system checks read this."""
        app = project.get_app()
        return project.uses_adapter(app) and not app.conf.task_always_eager

    def ready(self) -> None:
        if celery.VERSION < (5, 7):
            raise ImproperlyConfigured(
                f"{self.name} needs Celery 5.7, not {celery.__version__}. Install it with the extra 'celery'."
            )

        # These need the models.
        from django_durable.contrib import integration
        from django_durable.contrib.celery import checks, privacy, worker
        from django_durable.contrib.celery.executing import pool, replacements
        from django_durable.contrib.celery.sending import beat

        for app in project.list_apps():
            transport.ignore_broker_url(app)
        connect_on_app_finalize(transport.ignore_broker_url)  # for apps that are created later
        integration.adapters.add(privacy.adapter)
        register(checks.check_celery, "durable")
        integration.prefork_sources.append(pool.read_prefork)
        code_loaded.connect(worker.load_project)
        process_started.connect(worker.start_process)
        process_stopping.connect(worker.stop_process)
        beat_init.connect(beat.refuse_second_scheduler)
        worker_init.connect(transport.refuse_celery_worker)
        task_prerun.connect(replacements.prepare_task)
