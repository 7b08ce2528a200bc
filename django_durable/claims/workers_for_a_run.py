"""Finds the live workers that could claim a run: they serve its queue and have its version."""

from __future__ import annotations

from collections import Counter
from collections.abc import Sequence
from typing import Any

from django.utils.translation import gettext as _
from django.utils.translation import ngettext

from django_durable.claims.allowed_versions import WorkerIdentity
from django_durable.claims.reason_types import Cause, Reason
from django_durable.database import routing
from django_durable.database.statements import ClockTimestamp
from django_durable.models import AppVersion, Executor, WorkflowStatus

NAMED = 3  # the most versions that a message names


class AbleWorkers:
    """A snapshot of the registered workers, and of which ones hold a valid lease."""

    def __init__(self, using: str) -> None:
        self.using = using
        workers: list[Any] = list(Executor.objects.using(using).annotate(clock=ClockTimestamp()))
        self.registered = {worker.pk: worker for worker in workers}
        self.with_lease = [worker for worker in workers if worker.lease_expires_at > worker.clock]
        self.alive = [worker for worker in self.with_lease if worker.is_worker]
        newest = AppVersion.objects.using(using).order_by("-promoted_at").values_list("name", flat=True)
        self.newest: str | None = newest.first()

    def serving(self, queue: str) -> list[Executor]:
        return [worker for worker in self.alive if worker.serves(queue)]

    def missing(self, run: WorkflowStatus) -> Reason | None:
        """Return why no live worker could claim the run, or None if one could."""
        if self.able(run):
            return None
        serving = self.serving(run.queue)
        return self._other_versions(run, serving) if serving else self._nobody(run.queue)

    def able(self, run: WorkflowStatus) -> list[Executor]:
        """Return the live workers that could claim the run if they had a free slot."""
        return [
            worker for worker in self.serving(run.queue) if self._identity(worker).may_start(run.app_version)
        ]

    def have(self, version: str, queue: str) -> bool:
        """Return whether a live worker serves the queue and accepts runs of this version."""
        return any(self._identity(worker).may_start(version) for worker in self.serving(queue))

    def _identity(self, worker: Executor) -> WorkerIdentity:
        return WorkerIdentity(worker.id, worker.app_version, self.newest in (None, worker.app_version))

    def _nobody(self, queue: str) -> Reason:
        if self.alive:
            text = _("No worker serves queue '%(queue)s'.") % {"queue": queue}
            todo = _("start a worker for this queue.")
        else:
            text = _("No worker is alive.")
            todo = _("start a worker: manage.py run_queues.")
            if self.using != routing.main():
                todo = todo.replace("run_queues", f"run_queues --database {self.using}")
        return Reason(cause=Cause.NO_WORKER, text=text, todo=todo, queue=queue)

    def _other_versions(self, run: WorkflowStatus, serving: Sequence[Executor]) -> Reason:
        wanted = run.app_version or self.newest
        counted = Counter(worker.app_version for worker in serving).most_common(NAMED)
        there = ", ".join(
            ngettext("%(count)s has %(version)s", "%(count)s have %(version)s", count)
            % {"count": count, "version": version}
            for version, count in counted
        )
        return Reason(
            cause=Cause.NO_VERSION,
            text=_("No worker of the queue has version %(wanted)s; %(there)s.")
            % {"wanted": wanted, "there": there},
            todo=_("start a worker of that version, or fork the run to another one."),
            queue=run.queue,
        )
