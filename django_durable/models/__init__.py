"""The models, with one module per concept."""

from django.apps import apps

# Tools such as freezegun resolve every lazy import of a process, and tolerate only an ImportError. The pytest
# plugin brings this package into processes that may not use it.
if not (apps.apps_ready and apps.is_installed("django_durable")):
    raise ImportError(
        "The models of django_durable can't be imported yet. Add the app to INSTALLED_APPS, and use it only "
        "after django.setup()."
    )

from django_durable.models.executor import AppVersion, Executor, LostWorker
from django_durable.models.history import Event, EventHistory, Message, StepOutput, StreamEntry, Undo
from django_durable.models.limit import Limit, LimitInUse, RateStart
from django_durable.models.queue import DEFAULT_QUEUE, Queue, Turn
from django_durable.models.schedule import Schedule
from django_durable.models.submission import Submission
from django_durable.models.workflow import WorkflowStatus

__all__ = [
    "DEFAULT_QUEUE",
    "AppVersion",
    "Event",
    "EventHistory",
    "Executor",
    "Limit",
    "LimitInUse",
    "LostWorker",
    "Message",
    "Queue",
    "RateStart",
    "Schedule",
    "StepOutput",
    "StreamEntry",
    "Submission",
    "Turn",
    "Undo",
    "WorkflowStatus",
]
