"""Finds the workflows, queues and schedules in a filter that don't exist, and the names that were meant."""

from collections.abc import Collection, Iterator
from typing import NamedTuple

from django_durable.core.conf import settings
from django_durable.database.statements import is_storable
from django_durable.declarations.registry import workflows
from django_durable.exceptions.messages import closest, did_you_mean, quoted
from django_durable.models import Queue, Schedule, WorkflowStatus
from django_durable.models.queue import DEFAULT_QUEUE
from django_durable.schedules.declare import declared

KINDS = {"name": "workflow or task", "queue": "queue", "schedule_name": "schedule"}

Names = Collection[str] | None


class Unknown(NamedTuple):
    """A name that the project doesn't have, and the closest one that it has."""

    column: str
    name: str
    meant: str | None

    def __str__(self) -> str:
        return f"there is no {KINDS[self.column]} named {quoted(self.name)}{did_you_mean(self.meant)}"

    def has_runs(self, using: str) -> bool:
        """Return whether a run has the name all the same, as one of removed code does. This may be slow."""
        runs = WorkflowStatus.objects.using(using)
        return is_storable(self.name) and runs.filter(**{self.column: self.name}).exists()


def list_queue_names(using: str) -> set[str]:
    return {DEFAULT_QUEUE, *settings().queues, *Queue.objects.using(using).values_list("pk", flat=True)}


def find_unknown(names: Names, queues: Names, schedules: Names, using: str) -> Iterator[Unknown]:
    for name in names or ():
        if name not in workflows and not workflows.is_task(name):
            yield Unknown("name", name, workflows.meant_by(name))
    for name in queues or ():
        if name not in (DEFAULT_QUEUE, *settings().queues) and name not in (known := list_queue_names(using)):
            yield Unknown("queue", name, closest(name, known))
    stored = Schedule.objects.using(using).values_list("pk", flat=True)
    for name in schedules or ():
        if name not in declared and not (is_storable(name) and stored.filter(pk=name).exists()):
            yield Unknown("schedule_name", name, closest(name, [*declared, *stored]))
