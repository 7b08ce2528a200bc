"""The module that CELERY_RESULT_BACKEND names. The `celery` command imports it without setting up Django."""

from __future__ import annotations

from django_durable.contrib.celery.project import set_up_django

set_up_django()

from django_durable.contrib.celery.backend import Backend  # noqa: E402 (it needs the models)

__all__ = ["Backend"]
