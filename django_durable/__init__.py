"""Durable workflows and queues for Django, stored in the project's own PostgreSQL database."""

from __future__ import annotations

from django_durable import api
from django_durable.api import *  # noqa: F403 (the names in api.__all__)
from django_durable.core import old_paths
from django_durable.core.options import Options
from django_durable.core.states import Status
from django_durable.decorators import step, workflow
from django_durable.exceptions import Cancel, Fail, Snooze
from django_durable.payloads.error_state import register_exception
from django_durable.payloads.model_references import Selection
from django_durable.related import Runs
from django_durable.schedules.declare import schedule

__version__ = "0.7.0"

old_paths.register()

__all__ = ["Cancel", "Fail", "Options", "Runs", "Selection", "Snooze", "Status"]
__all__ += ["register_exception", "schedule", "step", "workflow"]
__all__ += api.__all__
