"""Adapts DurableBackend to the names and methods that other projects' tests expect.

Apps declare tasks before models are loaded, so imports that need models are deferred.
"""

from typing import Any
from uuid import uuid4

from asgiref.sync import sync_to_async

from django_durable.tasks import DurableBackend


class DummyBackend(DurableBackend):
    """Keeps what is enqueued, as Django's does: there in a list, here in the table."""

    @property
    def results(self) -> list[Any]:
        from django_durable.models import WorkflowStatus

        return [self.get_result(run.id) for run in WorkflowStatus.objects.order_by("created_at")]

    def clear(self) -> None:
        from django_durable.models import WorkflowStatus

        WorkflowStatus.objects.all().delete()


class ImmediateBackend(DurableBackend):
    """Runs what was enqueued before it returns, as a worker would."""

    def enqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        result = super().enqueue(task, args, kwargs)
        run_worker()
        result.refresh()
        return result

    async def aenqueue(self, task: Any, args: Any, kwargs: Any) -> Any:
        return await sync_to_async(self.enqueue)(task, args, kwargs)


class DatabaseBackend(DurableBackend):
    """With ids as django-tasks-db makes them; the same can be had by OPTIONS["id_function"]."""

    @property
    def _id_function(self) -> Any:
        return super()._id_function or uuid4


def wait_for_worker() -> None:
    """Until one has started, and has begun what was enqueued."""
    from django_durable.models import Executor, WorkflowStatus
    from tests.support.waiting import until

    waiting = WorkflowStatus.objects.filter(status="ENQUEUED")
    until(lambda: Executor.objects.exists() and not waiting.exists())


def run_worker(*, queue_name: str = "*", **options: Any) -> None:
    """In the place of the command db_worker, which ends once nothing is ready."""
    from django_durable.testing import drain

    drain(*(name for name in queue_name.split(",") if name != "*"))
