"""Stores the results of tasks, and waits for them.

CELERY_RESULT_BACKEND names this package. The `celery` command imports it without setting up Django.
"""

from django_durable.contrib.celery.project import set_up_django

set_up_django()

from django_durable.contrib.celery.results.backend import Backend  # noqa: E402 (it needs the models)

__all__ = ["Backend"]
