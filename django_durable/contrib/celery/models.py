"""Celery's results and chords. They can't be part of a run, because many ids never get one."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import timedelta
from typing import Any, TypeVar

from django.db import connections, models, router
from django.db.models.functions import Now

from django_durable import control

M = TypeVar("M", bound=models.Model)


def get_rows(model: type[M]) -> models.QuerySet[M]:
    """Return the rows on the primary database. A replica may not have the latest state of a task."""
    return model._default_manager.using(router.db_for_write(Result))


def is_in_transaction() -> bool:
    """Return whether a transaction is open on a database that holds results or queues."""
    aliases = (router.db_for_write(Result), *control.databases())
    return any(connections[alias].in_atomic_block for alias in aliases)


def expires_after(seconds: float | None) -> Any:
    return Now() + timedelta(seconds=seconds) if seconds else None


class Result(models.Model):
    """The state of a task, a saved group, or the note that a task is revoked."""

    key = models.TextField(primary_key=True)
    value = models.BinaryField()
    expires_at = models.DateTimeField(null=True, db_index=True)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.key

    @classmethod
    def read(cls, keys: Sequence[str]) -> dict[str, bytes]:
        rows = get_rows(cls).filter(key__in=keys).exclude(expires_at__lt=Now())
        return {key: bytes(value) for key, value in rows.values_list("key", "value")}

    @classmethod
    def write(cls, keys: Sequence[str], value: bytes, seconds: float | None) -> None:
        rows = [cls(key=key, value=value, expires_at=expires_after(seconds)) for key in keys]
        get_rows(cls).bulk_create(
            rows, update_conflicts=True, unique_fields=["key"], update_fields=["value", "expires_at"]
        )


class Chord(models.Model):
    """Counts the members of a chord. Its row is locked while one of them arrives."""

    id = models.TextField(primary_key=True)
    size = models.IntegerField(null=True)  # unknown until the last member is about to be sent
    added = models.IntegerField(default=0)  # by add_to_chord()
    arrived = models.IntegerField(default=0)
    is_sent = models.BooleanField(default=False)
    expires_at = models.DateTimeField(null=True, db_index=True)  # set once all members have arrived

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.id

    @property
    def is_complete(self) -> bool:
        return self.size is not None and self.arrived >= self.size + self.added


class ChordMember(models.Model):
    """The result of a member, which the chord needs even if the task ignores its result."""

    chord = models.ForeignKey(Chord, models.CASCADE, related_name="members", db_index=False)
    task_id = models.TextField()
    position = models.IntegerField(null=True)
    value = models.BinaryField()

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(fields=["chord", "task_id"], name="durable_celery_member")]

    def __str__(self) -> str:
        return self.task_id
