"""Defines the forms that a durable call can take, and replays a call from its checkpoint.

In general, a durable call is a generator (`Operation`) that yields what it is waiting for: `ShortSleep`,
`Wait` (the run may be suspended), `AwaitAttempt` (an attempt of an async step) or `Commit` (a checkpoint of
an async workflow). After each yield, it must check again whether the wait is over. It returns the call's
value, or a `Raised` tuple holding the call's exception. In an async workflow with several tasks, it may also
end by yielding an `AwaitResult`.

`OnLoop`, `NonBlocking` and `FromRecord` are shortcuts, which save an async workflow the trip to a thread.
"""

from collections.abc import Awaitable, Callable, Generator
from functools import partial
from hashlib import sha256
from typing import Any, NamedTuple

from django_durable.core.run import Run, Wait
from django_durable.exceptions import ControlFlow
from django_durable.payloads import serializer
from django_durable.payloads.errors import as_recorded, may_be_sealed
from django_durable.payloads.model_references import may_hold
from django_durable.runs.checkpoints import Checkpoint, StepNumber, StoredCheckpoint
from django_durable.runs.writes import Receipt

UNCHANGING = frozenset({type(None), bool, int, float, str})


class ShortSleep(NamedTuple):
    """A request to sleep briefly during a durable call, without suspending the run or freeing its slot."""

    seconds: float


class NonBlocking(NamedTuple):
    """Marks a durable call's generator as safe to start on the event loop instead of a thread.

    The generator must send no query before its first yield.
    """

    operation: Operation


class OnLoop(partial[Awaitable[Any]]):
    """An async function that performs a durable call on the event loop, without using a thread.

    It takes the call's `Cancellation`.
    """


class AwaitAttempt(NamedTuple):
    """A request to await one attempt of an async step. The reply is the attempt's (value, error)."""

    # A function rather than a coroutine, which would never be awaited if the call were cancelled early.
    begin: Callable[[], Awaitable[tuple[Any, BaseException | None]]]
    blocking: Callable[[], tuple[Any, BaseException | None]] | None = None  # the sync version of `begin`


class Commit(NamedTuple):
    """A request to wait until a checkpoint is committed."""

    receipt: Receipt


class AwaitResult(NamedTuple):
    """A request to record another run's result as step `number`, with one poll for all asyncio tasks."""

    number: int
    run_id: str
    timeout: float | None
    until: float | None  # the Unix time of the timeout
    decode: Callable[[Checkpoint], Any]


class FromRecord(NamedTuple):
    """A call that is replayed from its checkpoint without a query."""

    recorded: StoredCheckpoint


Operation = Generator[ShortSleep | Wait | AwaitAttempt | Commit | AwaitResult, Any, Any]
DurableCall = Operation | NonBlocking | OnLoop | FromRecord


class CallRequest(NamedTuple):
    """A durable call that a workflow function is about to make. See `runtime.driver.perform()`."""

    title: str
    begin: Callable[[], DurableCall]
    arguments: tuple[object, ...]
    is_awaited: bool
    instead: str


class Raised(NamedTuple):
    """Wraps the error of a failed durable call, so that it can be returned like a value and raised later.

    `steps` are the step numbers under which the error is recorded.
    """

    error: BaseException
    steps: tuple[int, ...] = ()


def converted(operation: Operation, becomes: Callable[[Any], Any]) -> Operation:
    """Run a durable call's generator, and return its value as converted by the function `becomes`.

    If the operation fails, the `Raised` tuple holding its exception is returned unchanged.
    """
    value = yield from operation
    return value if isinstance(value, Raised) else becomes(value)


def at_once(result: Any) -> Operation:
    """Return an `Operation` that returns `result`, or calls it, without waiting."""
    return result() if callable(result) else result
    yield


class ReplayNeeded(ControlFlow):
    """Raised when the stored history has been changed, so that the function has to begin with a new copy."""


class EndOfHistory(ControlFlow):
    """Raised when a dry run, which only replays a run's history, reaches a call that isn't recorded."""

    def __init__(self, number: int, name: str) -> None:
        super().__init__(f"call {number}, {name}")
        self.name = name


def replayed(recorded: StoredCheckpoint) -> Any:
    """Return the result that a checkpoint recorded, so that a replay needn't repeat the call.

    If the call failed, return a `Raised` tuple holding the exception. A result that was too large to load
    with the run's history is fetched from the database now.
    """
    return decoded(recorded if recorded.later is None else recorded.later())


def decoded(recorded: Checkpoint | StoredCheckpoint) -> Any:
    """Deserialize a checkpoint. Return its value, or a `Raised` tuple holding the recorded exception."""
    if recorded.error is not None:
        number = StepNumber.with_key(recorded.step, recorded.key)
        return Raised(serializer.decode_error(recorded.error, in_body=True), (number,))
    return None if recorded.output is None else serializer.decode(recorded.output, recorded.serialization)


def as_replayed(value: Any, output: str, tag: str) -> Any:
    """Return a copy of `value` decoded from its serialized form `output`, as a replay would see it.

    A simple immutable value is returned as it is.
    """
    return value if type(value) in UNCHANGING else serializer.decode(output, tag)


def raised(error: BaseException, record: str, number: int) -> Raised:
    """Return a `Raised` tuple holding the exception of step `number`, as a replay would load it.

    `record` is the serialized error, as stored in the checkpoint.
    """
    return Raised(as_recorded(error, record), (number,))


def is_light(recorded: StoredCheckpoint) -> bool:
    """Return whether the checkpoint can be replayed without a query.

    Large results, model instances and codecs may need one.
    """
    if recorded.later is not None or may_hold(recorded.error) or may_be_sealed(recorded.error):
        return False
    return recorded.output is None or not serializer.may_query(recorded.output, recorded.serialization)


def idempotency_key(run: Run, number: StepNumber, name: str) -> str:
    return build_idempotency_key(run.id, run.headers.restarts, number, number.key, name)


def build_idempotency_key(run_id: str, restarts: int, number: int, call_key: str | None, name: str) -> str:
    """Build the idempotency key of a step call, which stays the same when the call is repeated."""
    # In an asyncio task, the step number can change after a crash, but `call_key` can't.
    call = number if call_key is None else sha256(call_key.encode()).hexdigest()[:16]
    if restarts:  # continue_as_new() reuses the step numbers.
        call = f"{restarts}.{call}"
    # Include the name, because a retry or a rewind may give the number to another step.
    return f"{run_id}-{call}-{sha256(name.encode()).hexdigest()[:8]}"
