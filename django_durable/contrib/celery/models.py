"""Models for Celery's results and chords. They are separate from runs, because many task ids have no run."""

from collections.abc import Sequence
from datetime import timedelta
from typing import Any

from django.db import connections, models, router
from django.db.models.functions import Now

from django_durable import control
from django_durable.contrib import integration


def get_results_alias() -> str:
    """Return the alias of the database that stores Celery's results: never a replica, which may lag."""
    return router.db_for_write(Result)


def get_rows[M: models.Model](model: type[M]) -> models.QuerySet[M]:
    return model._default_manager.using(get_results_alias())


def get_aliases() -> set[str]:
    """Return the databases that hold results or queues."""
    return {get_results_alias(), *control.databases()}


def has_atomic_block() -> bool:
    return any(connections[alias].in_atomic_block for alias in get_aliases())


def expires_after(seconds: float | None) -> Any:
    return Now() + timedelta(seconds=seconds) if seconds else None


class Result(models.Model):
    """A key-value row of Celery's result backend, such as a task's state or a saved GroupResult.

    Other rows record that a task was revoked, or that Celery hasn't been told about a run's failure yet.
    """

    key = models.TextField(primary_key=True)
    value = models.BinaryField()
    expires_at = models.DateTimeField(null=True, db_index=True)

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.key

    @classmethod
    def read(cls, keys: Sequence[str]) -> dict[str, bytes]:
        using = get_results_alias()
        if connections[using].vendor == "postgresql":
            rows = integration.fetch("select_celery_results", {"keys": integration.text_array(keys)}, using)
        else:  # An eager task may store its state in a test on SQLite.
            live = get_rows(cls).filter(key__in=keys).exclude(expires_at__lt=Now())
            rows = list(live.values_list("key", "value"))
        return {key: bytes(value) for key, value in rows}

    @classmethod
    def write(cls, keys: Sequence[str], value: bytes, seconds: float | None) -> None:
        rows = [cls(key=key, value=value, expires_at=expires_after(seconds)) for key in keys]
        get_rows(cls).bulk_create(
            rows, update_conflicts=True, unique_fields=["key"], update_fields=["value", "expires_at"]
        )


class Chord(models.Model):
    """Counts the finished tasks in a chord's header. Each task locks the row while it is being counted."""

    id = models.TextField(primary_key=True)
    size = models.IntegerField(null=True)  # unknown until the last member is about to be sent
    added = models.IntegerField(default=0)  # by add_to_chord()
    arrived = models.IntegerField(default=0)  # Once the chord has failed, its failed members no longer count.
    is_sent = models.BooleanField(default=False)
    expires_at = models.DateTimeField(null=True, db_index=True)  # set once all members have arrived

    class Meta:
        default_permissions = ()

    def __str__(self) -> str:
        return self.id


class ChordMember(models.Model):
    """The result of one task in a chord's header. The chord needs it even if the task has `ignore_result`."""

    chord = models.ForeignKey(Chord, models.CASCADE, related_name="members", db_index=False)
    task_id = models.TextField()
    position = models.IntegerField(null=True)
    value = models.BinaryField()

    class Meta:
        default_permissions = ()
        constraints = [models.UniqueConstraint(fields=["chord", "task_id"], name="durable_celery_member")]

    def __str__(self) -> str:
        return self.task_id
