"""Holds the state that only an async workflow has."""

from contextvars import ContextVar
from weakref import proxy

from django.utils.functional import cached_property

from django_durable.runs.checkpoints import FailureOrigin
from django_durable.workflows.concurrency.branches import Branches
from django_durable.workflows.concurrency.fit import ConcurrentFit
from django_durable.workflows.concurrency.journal import AsyncJournal
from django_durable.workflows.concurrency.kept_calls import KeptCalls
from django_durable.workflows.concurrency.mailbox import SharedMailbox
from django_durable.workflows.concurrency.result_order import ResultOrder
from django_durable.workflows.replay.numbering import LAST
from django_durable.workflows.runtime.context import WorkflowContext


class AsyncState(WorkflowContext):
    """The parts of an async workflow's context. `AsyncContext` adds the behaviour that is built on them."""

    order_class: type[ResultOrder] = ResultOrder

    @cached_property
    def journal(self) -> AsyncJournal:
        return AsyncJournal(self.run, self.history, self.host, self.stop, self.started_at)

    @cached_property
    def mailbox(self) -> SharedMailbox:
        return SharedMailbox(self.run.id, self.using)

    @cached_property
    def kept(self) -> KeptCalls:
        return KeptCalls(self.journal.retry_state.calls)

    @cached_property
    def branches(self) -> Branches:
        return Branches(self.stop, may_race=bool(self.history.size))

    @cached_property
    def deliveries(self) -> ResultOrder:
        self.branches.may_race = True
        # Its parts refer to each other, so strong references would keep the run's arguments in memory.
        return self.order_class(
            proxy(self.journal), self.numbering, proxy(self.branches), proxy(self.failures), self.kept
        )

    @cached_property
    def fit(self) -> ConcurrentFit:
        return ConcurrentFit(
            self.journal, self.numbering, self.rules, self.branches, self.deliveries, self.activity, self.kept
        )

    def may_stay(self) -> bool:
        """Return whether the run may wait for a timer or a lock in its slot, instead of being suspended."""
        return not self.get_gate_wait()

    def discard(self, keys: list[str]) -> None:
        """Forget these kept calls and timers. `store_retry_state()` then deletes their records."""
        for key in keys:
            is_call = key.rpartition(":")[2].isdigit()
            number = self.numbering.in_order.forget(key) if is_call else self.deliveries.timers.forget(key)
            self.kept.discarded.append(number or LAST)  # Even without a record, the state has changed.
            if number is not None:
                self.history.pop(number, None)
                self.history.attempts.pop(number, None)
                self.deliveries.forget([number])

    def store_retry_state(self) -> None:
        """Store which kept calls this execution has confirmed, and delete those that it has discarded."""
        state = self.journal.retry_state._replace(calls=dict(self.kept.hashes))
        discarded = tuple(self.kept.discarded)
        if discarded:
            self.journal.drop_steps(FailureOrigin(discarded, LAST), state)
            del self.kept.discarded[: len(discarded)]
        elif state != self.journal.retry_state:
            self.journal.update_retry_state(state)


# The run whose async function is executing. This is None during that function's durable calls.
function_here: ContextVar[AsyncState | None] = ContextVar("durable_function", default=None)
