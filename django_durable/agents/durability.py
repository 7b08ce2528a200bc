"""The capability that makes a pydantic-ai agent durable."""

from collections.abc import Callable, Mapping
from datetime import UTC, datetime
from typing import Any, ClassVar
from uuid import uuid4

from pydantic_ai.durable_exec import (
    JSON_CODEC,
    BaseDurabilityCapability,
    DurabilityEngineSpec,
    RoleBasedOperationConfig,
    conversation_id_from_run_id,
)
from pydantic_ai.messages import ModelResponse
from pydantic_ai.models import Model
from pydantic_ai.models.concurrency import ConcurrencyLimitedModel
from pydantic_ai.settings import ModelSettings
from pydantic_ai.tools import AgentDepsT, RunContext

from django_durable import apatch, asleep
from django_durable.agents.external_events import MessageWaiter
from django_durable.agents.operations import (
    FIVE_TIMES,
    ONCE,
    StepBackend,
    StepOptions,
    key_calls,
    new_run_id,
    run_as_step,
)
from django_durable.agents.tenants import carry_tenant_to_threads
from django_durable.agents.usage import ProviderLimit, save_usage, track_usage
from django_durable.exceptions import (
    DeadlinePassed,
    GivenUp,
    Snooze,
    Superseded,
    Suspended,
    UnexpectedStep,
    UnknownPatch,
    WorkerStopping,
)
from django_durable.workflows.runtime.context import current_workflow, enclosing_workflow


class DjangoDurability(BaseDurabilityCapability[AgentDepsT]):
    """A pydantic-ai capability that records an agent's model requests, tool calls and MCP calls as steps.

    Use it in an async workflow. Outside a workflow, it has no effect.

    `model` and `tool` configure the retries of model requests and tool calls. `tools` maps the names of
    individual tools to options that override `tool`. The provider's own client doesn't retry as well, unless
    the model settings include `max_retries`.
    """

    engine_spec: ClassVar = DurabilityEngineSpec(
        engine_name="django_durable",
        durable_unit_noun="step",
        durable_container_noun="workflow",
        codec=JSON_CODEC,
        # Steps run in the same process and event loop as the body, so a run keeps one MCP connection.
        toolset_lifecycles={
            "function": "enter-always",
            "mcp": "enter-in-durable-unit",
            "dynamic": "enter-never",
        },
        unsupported_runtime_toolset_kinds=frozenset({"function", "mcp", "dynamic"}),
        control_flow_error_types=(Suspended, Superseded, Snooze, GivenUp, UnknownPatch, WorkerStopping),
        cancellation_error_types=(DeadlinePassed,),
        nondeterminism_error_types=(UnexpectedStep,),
        replays_orchestrator_code=True,
        keeps_tasks_across_waits=False,
        _records_unit_failures=True,
    )

    def __init__(
        self,
        *,
        model: StepOptions = FIVE_TIMES,
        tool: StepOptions = ONCE,
        tools: Mapping[str, StepOptions] | None = None,
        **given: Any,
    ) -> None:
        super().__init__(**given)
        by_name = dict(tools or {})
        self._config = RoleBasedOperationConfig(
            model=model,
            tool=tool,
            event=tool,
            capability=tool,
            resolve_tool=lambda operation, declared, name: by_name.get(name, tool),
        )

    @property
    def in_durable_context(self) -> bool:
        return enclosing_workflow() is not None

    @property
    def in_durable_unit(self) -> bool:
        """Whether the calling code runs inside a step, rather than directly in the workflow function.

        Any step counts: one that wraps an agent's operation, or a `@step` function that calls the agent.
        """
        return current_workflow() is None and enclosing_workflow() is not None

    def get_durable_operation_backend(self) -> StepBackend:
        return StepBackend(agent_name=self.name, default_model_id=self.default_model_id, config=self._config)

    async def wrap_run(self, ctx: RunContext[AgentDepsT], *, handler: Any) -> Any:
        """Run the agent. In a workflow, also save its token usage when it stops."""
        if self.agent is None or (workflow := current_workflow()) is None:
            async with carry_tenant_to_threads():  # The agent may be running inside a step.
                return await super().wrap_run(ctx, handler=handler)
        track_usage(workflow, ctx.usage)
        try:
            # Tools run concurrently, but emit their events in call order, so a replay sees the same order.
            with self.agent.parallel_tool_call_execution_mode("parallel_ordered_events"):
                async with carry_tenant_to_threads():
                    return await super().wrap_run(ctx, handler=handler)
        finally:
            await save_usage(ctx.usage, has_ended=True)

    async def after_model_request(self, ctx: RunContext[AgentDepsT], **given: Any) -> ModelResponse:
        await save_usage(ctx.usage)
        return await super().after_model_request(ctx, **given)

    def get_model_settings(self) -> Callable[[RunContext[AgentDepsT]], ModelSettings]:
        return _disable_client_retries

    def get_wrapper_model(self, model: Model) -> Model | None:
        """Wrap the model so that its requests obey its provider's rate limit. Return None outside a step.

        A FallbackModel uses the limit of its first model's provider.
        """
        if not self.in_durable_unit:
            return None
        provider = model.system.removeprefix("fallback:").partition(",")[0]
        return ConcurrencyLimitedModel(model, ProviderLimit(provider))

    async def durable_sleep(self, seconds: float) -> None:
        with key_calls(f"{self.name}.sleep"):
            await asleep(max(seconds, 0))

    def external_event_waiter(self) -> MessageWaiter:
        return MessageWaiter(self.name)

    def get_default_run_id(self) -> str | None:
        return new_run_id(self.name)

    def get_default_conversation_id(self, run_id: str) -> str | None:
        return conversation_id_from_run_id(run_id) if self.in_durable_context else None

    async def get_run_start_time(self, run_id: str) -> datetime | None:
        """Return the time at which this agent run first started, or None outside a workflow function.

        The time is recorded as a step, so that a replay doesn't restart the agent's timeout.
        """
        if current_workflow() is None:
            return None
        return await run_as_step(f"{self.name}.run_start_time", _now, run_id=run_id)  # type: ignore[no-any-return]

    async def _patched(self, patch_id: str) -> bool:
        with key_calls(f"patch {patch_id}"):
            return await apatch(patch_id)

    def _rolls_up_child_workflow_usage(self) -> bool:
        """Tell pydantic-ai to add the requests and tokens that a tool used to the agent's totals."""
        return True  # record_tool_usage() stores them in the tool's result.

    async def _replay_stable_token(self, ctx: RunContext[AgentDepsT]) -> str | None:
        if current_workflow() is None:
            return None
        return await run_as_step(f"{self.name}.workspace_token", _generate_token)  # type: ignore[no-any-return]


def _disable_client_retries(ctx: RunContext[Any]) -> ModelSettings:
    """Turn off the retries of the provider's client, which would occupy the worker while they wait."""
    ignored = getattr(ctx.model, "unsupported_settings", ())
    if enclosing_workflow() is None or "max_retries" in {*(ctx.model_settings or {}), *ignored}:
        return ModelSettings()
    return ModelSettings(max_retries=0)


async def _now() -> datetime:
    return datetime.now(UTC)


async def _generate_token() -> str:
    return uuid4().hex
