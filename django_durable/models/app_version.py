"""The table of the project's releases that have run workers."""

from __future__ import annotations

from django.db import models

from django_durable.database import routing
from django_durable.database.statements import ClockTimestamp
from django_durable.models.fields import KeyField
from django_durable.models.only_postgresql import OnPostgreSQL


class AppVersion(models.Model):
    """One release of the project; the one promoted last is the latest."""

    name = KeyField(primary_key=True)
    registered_at = models.DateTimeField()
    promoted_at = models.DateTimeField(db_comment="Decides which version is the latest")

    class Meta(OnPostgreSQL):
        db_table = "durable_app_version"
        ordering = ["-promoted_at"]

    def __str__(self) -> str:
        return self.name


def set_latest(name: str) -> None:
    """Make a registered version the latest, as after a rollback; raises DoesNotExist."""
    versions = AppVersion.objects.using(routing.current())
    if not versions.filter(pk=name).update(promoted_at=ClockTimestamp()):
        known = ", ".join(map(repr, versions.values_list("pk", flat=True)[:10]))
        raise AppVersion.DoesNotExist(
            f"no version {name!r} is registered (there is {known or 'none'}); "
            "a worker registers its own at its start"
        )
