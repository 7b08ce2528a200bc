"""Errors for calls made in the wrong place: outside a workflow, on another thread or in a transaction."""

from __future__ import annotations

from django_durable.exceptions.errors import DurableError


class OutsideWorkflow(DurableError, RuntimeError):
    """A call that needs a running workflow was made outside one."""

    def __init__(self, call: str, place: str = "the body of a running workflow", instead: str = "") -> None:
        super().__init__(f"{call} can only be called from {place}{'; ' if instead else ''}{instead}")


class InsideWorkflow(DurableError, RuntimeError):
    """A workflow body made an unrecorded call, which could return something else in a replay."""

    def __init__(self, call: str) -> None:
        super().__init__(
            f"{call} is not recorded, so a workflow body cannot call it: a replay would see another answer; "
            "call it in a step"
        )


class AwaitNeeded(DurableError, RuntimeError):
    """A blocking durable call was made in an async body or view."""

    def __init__(self, call: str, instead: str) -> None:
        super().__init__(f"{call} would block the event loop of async code; use `await {instead}`")


class AsyncBodyNeeded(DurableError, RuntimeError):
    """A sync body awaited a long wait, or made durable calls from several asyncio tasks."""

    def __init__(
        self,
        why: str = "an awaited call has to suspend the run",
        instead: str = "make the call in its blocking form, or the body async",
    ) -> None:
        super().__init__(f"{why}, and the body around it is not an async def: {instead}")


class AnotherThread(DurableError, RuntimeError):
    """A durable call was made from a thread other than the body's."""

    def __init__(self, workflow_id: str) -> None:
        super().__init__(
            f"a durable call of workflow {workflow_id!r} came from another thread than its body's; calls "
            "from several threads are numbered in the order of their arrival, and a replay would mix them "
            "up. Use them inside a step, or make the body an async def and use asyncio.gather; async code "
            "that a plain body needs is run by asgiref's async_to_sync"
        )
        self.workflow_id = workflow_id


class UnorderedTask(DurableError, RuntimeError):
    """A durable call came from a task that asyncio.as_completed started in an unpredictable order."""

    def __init__(self, workflow_id: str) -> None:
        super().__init__(
            f"asyncio.as_completed started a coroutine of workflow {workflow_id!r} that makes durable calls; "
            "it starts them in no order, so a replay could not tell which is which: make tasks first, as in "
            "asyncio.as_completed([asyncio.create_task(branch) for branch in branches])"
        )
        self.workflow_id = workflow_id


class UncountedTask(DurableError, RuntimeError):
    """A durable call was made in a task that the event loop's task factory did not create."""

    def __init__(self, workflow_id: str) -> None:
        super().__init__(
            f"a task of workflow {workflow_id!r} makes durable calls that cannot be numbered: it was "
            "created by another task factory or by asyncio.Task, so a replay could not tell its calls from "
            "those of others; start it with asyncio.create_task, gather or a TaskGroup, and let a factory "
            "that the body sets call the previous one"
        )
        self.workflow_id = workflow_id


class TooManyBranches(DurableError, RuntimeError):
    """Two durable calls of an async body got the same number."""

    def __init__(self, workflow_id: str, number: int) -> None:
        super().__init__(
            f"two calls of workflow {workflow_id!r} got the same step number {number}: its body makes too "
            "many calls in tasks within tasks; move some of them into child workflows"
        )
        self.workflow_id = workflow_id
        self.number = int(number)  # An int subclass would be stored by its import path.


class InsideTransaction(DurableError, RuntimeError):
    """A call that needs its own transaction was made inside atomic()."""

    def __init__(self, call: str, why: str = "its locks and counts would use an old snapshot") -> None:
        super().__init__(f"{call} needs a transaction of its own, so it cannot run inside atomic(): {why}")


class WaitInTransaction(InsideTransaction):
    """Code inside a transaction tried to wait for runs that have not ended."""

    def __init__(self, call: str) -> None:
        super().__init__(
            call,
            "a run that this transaction enqueued is invisible to workers until the commit. In a test, call "
            "django_durable.testing.drain() first; in a view under ATOMIC_REQUESTS, give the id to the page "
            "and ask for the result in a later request",
        )


class TransactionLeftOpen(DurableError, RuntimeError):
    """A blocking call in an async body began a transaction and did not end it."""

    def __init__(self, alias: str) -> None:
        super().__init__(
            f"a call in an async body left a transaction open on database {alias!r}, whose connection it "
            "shares with other runs, so it was rolled back; do all that belongs to a transaction in one "
            "function, which you call as a step or with sync_to_async"
        )
        self.alias = alias


class WrongDatabase(DurableError, RuntimeError):
    """A call that works within one database was given a queue that belongs to another."""

    def __init__(self, queue: str, routed_to: str, using: str, advice: str) -> None:
        super().__init__(f"Queue {queue!r} is in the database {routed_to!r}, not in {using!r}. {advice}")
        self.queue = queue
