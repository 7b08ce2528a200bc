"""Finds the suspects: runs that have lost their worker repeatedly, and may be what kills it."""

from collections.abc import Sequence
from typing import Any

from django.db.models import Case, Exists, F, OuterRef, QuerySet, When

from django_durable.core.crashes import SUSPECT_AFTER
from django_durable.core.states import FINAL, Status
from django_durable.database import statements
from django_durable.models import Executor, WorkflowStatus


def select_suspects(ids: Sequence[str], using: str) -> QuerySet[Any]:
    """Return the suspects among these runs, with the annotation `crashes`.

    A run that has succeeded or failed is cleared. One that was cancelled or quarantined is not.
    """
    has_worker = Exists(Executor.objects.alive().filter(pk=OuterRef("executor_id")))
    runs: QuerySet[Any] = WorkflowStatus.objects.using(using).filter(pk__in=ids)
    runs = runs.annotate(crashes=F("claims") - Case(When(has_worker, then=1), default=0))
    # Shutdowns alone can raise the number of claims too, but they leave no such entry.
    runs = runs.filter(crashes__gte=SUSPECT_AFTER, activity__contains=[{"event": "recover"}])
    return runs.exclude(status__in=[Status.SUCCESS, Status.ERROR])


def find_suspects(queues: Sequence[str], most: int, using: str) -> QuerySet[Any]:
    """Return the unfinished suspects, those with the most crashes first.

    Of the delayed runs, and of the runs in all `queues` together, only about `most` are examined.
    """
    params = {
        "queues": statements.text_array(queues),
        "per_queue": most // max(len(queues), 1) + 1,
        "most": most,
        "claims": SUSPECT_AFTER,
    }
    ids = [run for (run,) in statements.fetch("select_reclaimed_runs", params, using)]
    return select_suspects(ids, using).order_by("-crashes", "seq")


def count_suspected_crashes(run: WorkflowStatus, using: str) -> int:
    """Return how many crashes an unfinished run is suspected of, or 0 if it isn't a suspect."""
    if run.status in FINAL or run.claims < SUSPECT_AFTER:
        return 0
    return select_suspects([run.pk], using).values_list("crashes", flat=True).first() or 0
