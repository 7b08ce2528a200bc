"""Runs a worker's background jobs once, for tests that need their effects."""

from collections import Counter
from collections.abc import Sequence
from uuid import UUID

from django.db.models import F

from django_durable.claims.claimer import Claimer
from django_durable.core.run import Fence, NoLongerOwned, Outcome, Released, Run
from django_durable.database.statements import ClockTimestamp
from django_durable.models import Executor, WorkflowStatus
from django_durable.runs.writer import Writer
from django_durable.runs.writes import Ending, Receipt, Write
from django_durable.schedules.firing import Scheduler
from django_durable.worker.maintenance.recovery import Recovery
from django_durable.worker.maintenance.timers import cancel_overdue, enqueue_delayed, enqueue_woken
from django_durable.workflows.runner import Runner
from django_durable.workflows.state.host import Host
from tests.factories import LEASE, ExecutorFactory


def claim_ready(slots: int = 10, queue: str = "default", *, executor: UUID | None = None) -> list[Run]:
    """Claim runs without running them, as the first claim of this executor or of a new one."""
    return Claimer(executor or ExecutorFactory.create().id, "default").claim(queue, slots).runs


def execute_claimed(run: Run) -> Outcome:
    """Execute one claimed run, as `drain()` does."""
    return Runner(Host(Writer("default"))).run(run)


def submit(writer: Writer, write: Write) -> Receipt:
    receipt = Receipt(write)
    writer.submit(receipt)
    return receipt


def release(runs: Sequence[Run], unstarted: Sequence[Run] = ()) -> set[str]:
    """Release runs, as a stopping worker does; the ids of those that it still owned."""
    receipts = [Receipt(Ending(run.fence, Released(run in unstarted))) for run in runs]
    Writer("default").submit(*receipts)
    return {receipt.fence.workflow_id for receipt in receipts if receipt.answer}


def free_slot(fence: Fence) -> None:
    """End an execution that has lost its run."""
    submit(Writer("default"), Ending(fence, NoLongerOwned()))


def enforce_deadlines() -> tuple[str, ...]:
    """Cancel the runs whose time is over; the ids of those that passed a deadline."""
    return cancel_overdue("default").timed_out


def queue_delayed() -> Counter[str]:
    """Put the delayed runs that are due in line; how many, by queue."""
    return enqueue_delayed("default")


def end_delays() -> None:
    """Queue all delayed runs now. Unlike `shift()`, this moves no sleep and no deadline."""
    WorkflowStatus.objects.filter(status="DELAYED").update(delay_until=F("created_at"))
    queue_delayed()


def queue_woken() -> Counter[str]:
    """Put the woken runs that gave up their slot in line; how many, by queue."""
    return enqueue_woken("default")


def recover_lost() -> int:
    """Take the runs from workers whose lease ran out; how many went back in line."""
    return Recovery("default", LEASE.total_seconds()).run_once().returned


def recover_all() -> int:
    """End the leases of all workers, and recover their runs."""
    Executor.objects.update(lease_expires_at=ClockTimestamp() - LEASE)
    return recover_lost()


def fire_schedules(using: str = "default") -> int:
    """Fire the schedules that are due, and count them."""
    return Scheduler(using).run_once()
