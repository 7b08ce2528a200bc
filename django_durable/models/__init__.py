"""The models, with one module per concept."""

from __future__ import annotations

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
