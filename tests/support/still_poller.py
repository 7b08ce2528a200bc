"""A poller that acts only when the test tells it to, with slots that execute nothing."""

from uuid import UUID

from django.db.models.functions import Now

from django_durable import Status
from django_durable.core.run import Completed, Run
from django_durable.models import WorkflowStatus
from django_durable.worker.pool.slots import Slots
from django_durable.worker.services.listener import Listener
from django_durable.worker.services.poller import Poller
from django_durable.worker.services.timing import ServedQueues
from django_durable.worker.services.writer import ResultWriter
from django_durable.workflows.execution import Execution
from tests.factories import ExecutorFactory
from tests.testapp.workflows import echo

POLLING = (
    "worker.services.loop",
    "worker.services.poller",
    "worker.services.timing",
)


class Lease:
    """What the poller asks of a heartbeat."""

    executor: UUID | None = None


class StillThreads:
    """Holds the executions that a thread pool was given. Those beyond its size are waiting for a thread."""

    blocked = absent = 0

    def __init__(self, size: int) -> None:
        self.size = size
        self.executions = []

    def __len__(self) -> int:
        return len(self.executions[self.size :])

    def add(self, *executions: Execution) -> bool:
        self.executions += executions
        return True

    def take_back(self) -> list[Execution]:
        self.executions, waiting = self.executions[: self.size], self.executions[self.size :]
        return waiting

    def close(self) -> None:
        pass


class StillPool(Slots):
    """Slots that are taken and never run anything, until they are told that it ended."""

    def __init__(self, *args: object) -> None:
        super().__init__(*args)
        self.threads = self._threads = StillThreads(self.sync_slots)
        self.event_loop.call = lambda function: None

    def _read_histories(self, ids: list[str]) -> dict:
        return {}

    def end_body(self, execution: Execution) -> None:
        self.threads.executions.remove(execution)
        self.active.move(execution, "sync ended")
        self.ended += 1
        execution.outcome = Completed("1")

    def end(self, run: Run) -> None:
        """As the row says it: the run is over, its slot and limits are free."""
        WorkflowStatus.objects.filter(pk=run.id).update(
            status=Status.SUCCESS,
            claim_token=None,
            executor=None,
            claim_seq=None,
            completed_at=Now(),
        )
        (execution,) = [each for each in self.threads.executions if each.fence == run.fence]
        self.end_body(execution)
        execution.written(True)

    @property
    def taken(self) -> list[str]:
        return [run.queue for run in self.owned]


class Watch:
    """One poller at a standstill: each `tick` is what it would do by itself."""

    def __init__(
        self,
        slots: int,
        interval: float = 1.0,
        *,
        listens: bool = False,
        listener: Listener | None = None,
        **queues: object,
    ) -> None:
        self.lease = Lease()
        self.lease.executor = ExecutorFactory.create().id
        self.pool = StillPool(slots, ResultWriter("default"), "default")
        self.listener = listener or Listener("default")
        self.listener.is_listening = listens
        self.served_queues = ServedQueues("default", self.listener, interval, **queues)
        self.poller = Poller(self.served_queues, self.pool, self.pool.writer, self.lease, wake=self._wake)
        self.wakes = 0
        self.pool.on_slot_free = self.poller.slot_freed
        self.pool.on_end = lambda run, outcome: self.poller.run_ended(run.queue, run.limit_key)
        self.served_queues.tick()

    def _wake(self) -> None:
        self.wakes += 1

    def tick(self) -> float:
        return self.poller.poll_and_claim()

    @property
    def taken(self) -> list[str]:
        return self.pool.taken


def ready(count: int, queue: str = "default", **options: object) -> None:
    echo.using(queue=queue, **options).enqueue_many([((number,), {}) for number in range(count)])
