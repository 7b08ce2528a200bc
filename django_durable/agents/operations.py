"""Runs each operation of an agent, such as a model request or a tool call, as one recorded step."""

from __future__ import annotations

from collections.abc import Awaitable, Callable
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import Any

from pydantic_ai.durable_exec import (
    BoundDurableOperation,
    DurableOperation,
    DurableOperationId,
    JournalCallableOperationBackend,
    ToolsetCallToolId,
    is_non_retryable,
    model_error_retry_after,
)
from pydantic_ai.exceptions import (
    FallbackExceptionGroup,
    ModelHTTPError,
    ModelQuotaExceededError,
    ModelRequestRejectedError,
)

from django_durable import step, step_context
from django_durable.agents.run_ids import calls_of
from django_durable.agents.usage import record_tool_usage
from django_durable.exceptions import StepRetriesExhausted

REFUSALS = frozenset({400, 401, 402, 403, 404, 413, 422})  # HTTP statuses that a retry would get again
LONGEST_DELAY = 600.0  # the maximum seconds between attempts, even if a provider asks for more

AgentOperation = Callable[[], Awaitable[Any]]


@dataclass(frozen=True, slots=True)
class StepOptions:
    """The retry settings of an operation, and its timeout per attempt in seconds (None for no timeout).

    A retry waits for as long as the provider asks. If the provider does not say, it waits for `interval`
    seconds, doubling the wait after each attempt.
    """

    max_attempts: int = 1
    interval: float = 1.0
    timeout: float | None = None

    def delay(self, attempt: int, error: BaseException | None) -> float:
        retry_after = None if error is None else model_error_retry_after(error, maximum=LONGEST_DELAY)
        return self.interval * 2 ** (attempt - 1) if retry_after is None else retry_after


ONCE = StepOptions()
FIVE_TIMES = StepOptions(max_attempts=5)


async def run_as_step(
    name: str, operation: AgentOperation, options: StepOptions = ONCE, *, run_id: str | None = None
) -> Any:
    """Run the operation as a step.

    If every attempt fails, raise the last error unwrapped, because fallback models inspect it.
    """
    try:
        with calls_of(name, run_id):
            return await _step(name, options)(operation)
    except StepRetriesExhausted as exhausted:
        raise exhausted.errors[-1] from exhausted


@cache
def _step(name: str, options: StepOptions) -> Callable[[AgentOperation], Awaitable[Any]]:
    """Build a step that takes the operation as its argument. Step arguments are not stored, so this works."""

    @step(
        name=name,
        max_attempts=options.max_attempts,
        interval=min(options.interval, LONGEST_DELAY),
        max_interval=LONGEST_DELAY,
        backoff=options.delay,
        retry_on=_may_pass,
        timeout=options.timeout,
    )
    async def run(operation: AgentOperation) -> Any:
        return await operation()

    return run


def _may_pass(error: BaseException) -> bool:
    if isinstance(error, FallbackExceptionGroup):
        return any(map(_may_pass, error.exceptions))
    if isinstance(error, ModelHTTPError) and error.status_code in REFUSALS:
        return False
    lasts = isinstance(error, ModelQuotaExceededError | ModelRequestRejectedError)
    return isinstance(error, Exception) and not lasts and not is_non_retryable(error)


class StepBackend(JournalCallableOperationBackend[StepOptions]):
    """The backend through which pydantic-ai runs each operation of an agent."""

    def bind(self, operation: DurableOperation[Any, Any, Any]) -> BoundDurableOperation[Any, Any, Any]:
        if isinstance(operation.operation_id, ToolsetCallToolId):
            operation = replace(operation, handler=partial(record_tool_usage, operation.handler))
        return super().bind(operation)

    async def execute(
        self,
        *,
        operation_id: DurableOperationId,
        name: str,
        body: AgentOperation,
        cache_key: tuple[object, ...],
        config: StepOptions,
    ) -> object:
        return await run_as_step(name, body, config)

    def execution_attempt(self) -> int:
        return step_context().attempt
