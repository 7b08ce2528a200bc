"""Calls a run's function once, with its arguments and in its context. Tasks and workflows both need this.

A worker runs all async functions on one shared event loop. In tests, dry runs and `start()`, they get a
temporary loop instead, and their queries run on the calling thread.
"""

import asyncio
import threading
import time
import traceback
from collections.abc import Awaitable
from contextvars import Token
from functools import partial
from typing import Any

from django_durable.core.headers import FROM_SQL_HEADER
from django_durable.core.run import Completed, Wait
from django_durable.database.schemas import check_schema, load_tenant, run_tenant
from django_durable.declarations.registry import Call, WorkflowDeclaration
from django_durable.exceptions import ArgumentMismatch, DeadlinePassed
from django_durable.exceptions.groups import unwrap_control_flow
from django_durable.exceptions.messages import find_definition
from django_durable.payloads import serializer
from django_durable.payloads.lazy_instances import Reference, Seal, loader_here, owner_here, seal_here
from django_durable.payloads.masks import MaskedErrors, masked_errors
from django_durable.payloads.model_references import collect_references
from django_durable.payloads.model_rows import is_in_run
from django_durable.runs.arguments import check_declared_keys
from django_durable.runs.caller_context import read_tenant_schema, restored
from django_durable.runs.checkpoints import FailureOrigin, RetryState
from django_durable.workflows.calls.handle import pass_followed_run
from django_durable.workflows.follow_ups import bring_up_to_date, is_outdated
from django_durable.workflows.instances.loading import RowLoader, look_up_all
from django_durable.workflows.lost_rows import mark_lost_rows
from django_durable.workflows.runtime import hosting, own_calls, threads
from django_durable.workflows.runtime.context import WorkflowContext
from django_durable.workflows.runtime.current import run_here
from django_durable.workflows.runtime.hooks import observers
from django_durable.workflows.runtime.lines import main_task
from django_durable.workflows.runtime.loop_errors import ignore_control_flow
from django_durable.workflows.runtime.refusals import check_unmasked
from django_durable.workflows.runtime.seals import DatabaseSeal, FullSeal
from django_durable.workflows.runtime.threads import generator_closers
from django_durable.workflows.state.rules import ALL_RULES


class Body:
    """One call of a run's function. The methods that begin with "a" are for an async function."""

    context_class = WorkflowContext
    rules = ALL_RULES
    argument_error: BaseException | None = None  # raised by decoding, not by the function

    def __init__(self, context: WorkflowContext, declaration: WorkflowDeclaration) -> None:
        self.context = context
        self.declaration = declaration
        self._follows = context.run.headers.follows  # the run whose undo or failure handler this is
        context.rules = self.rules

    def prepare(self) -> None:
        """Bring the stored run up to date with its declaration, if it has a follow-up or is one."""
        if self.declaration.on_failure is not None or self._follows is not None:
            bring_up_to_date(self.context, self.declaration)

    async def aprepare(self) -> None:
        if is_outdated(self.context, self.declaration):
            await threads.in_thread(self.prepare)

    def call(self) -> Any:
        """Call the function on this thread, and return its result."""
        context = self.context
        with self, restored(context.run.headers, context.run.id):
            args, kwargs = self._decode()  # This needs the context: arguments may refer to a tenant's rows.
            hosting.show_left_loop()
            seal = seal_here.set(self.build_seal())
            try:
                return self.check_result(self.declaration.function(*args, **kwargs))
            except BaseException as error:
                hosting.hide_left_loop()
                # Close the body's generators now. Outside the run, their final calls would not be recorded.
                traceback.clear_frames(error.__traceback__)
                self.note_error(error)
                raise
            finally:
                seal_here.reset(seal)
                hosting.hide_left_loop()
                context.stop.has_returned = True
                # Outside a worker, each async step has its own loop, which has already joined its threads.
                if context.activity.thread_calls and context.host.await_on_loop is not None:
                    context.host.await_on_loop(threads.wait_for_threads(context), context.stop)

    async def acall(self) -> Any:
        context = self.context
        run = context.run
        with self, restored(run.headers, run.id, await self._load_tenant()):
            is_plain = serializer.is_plain_text(run.input, run.serialization)
            decode = partial(self._decode, fetches_rows=True)  # Instances can't load lazily on a loop.
            may_query = not is_plain or run_tenant.get() is not None or FROM_SQL_HEADER in run.headers
            args, kwargs = await threads.in_thread(decode) if may_query else decode()
            context.threads.add(threading.get_ident())
            threads.track_temporary_loop()
            ignore_control_flow(asyncio.get_running_loop())
            try:
                return await self.await_in_time(args, kwargs)
            except Exception as error:
                await self.anote_error(error)
                raise
            finally:
                await self.wait_for_leftovers()

    def complete(self, value: Any) -> Completed:
        """Return the outcome of a function that has returned. Raise an error if its value can't be stored."""
        run = self.context.run
        return Completed(serializer.encode(value, f"the result of workflow {run.name!r}", run.serialization))

    # The parts of a call that subclasses change

    def build_seal(self) -> Seal | None:
        """Return what keeps the function from doing the work of a step, or None if it may."""
        context = self.context
        if not context.rules.needs_steps:
            return None
        if not context.rules.no_effects:
            return DatabaseSeal(context)
        context.seal = seal = FullSeal(context)
        own_calls.watch(seal, self.declaration.function)
        return seal

    def check_result(self, value: Any) -> Any:
        return check_unmasked(value) if masked_errors.get() else value

    async def await_in_time(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        """Await the function until the run's deadline, and return its result."""
        stop = self.context.stop
        try:
            if stop.due is None:
                return await self.await_function(args, kwargs)
            return await _await_until(stop.due, self.await_function(args, kwargs), self.context.run.id)
        finally:
            stop.has_returned = True

    async def await_function(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> Any:
        with seal_here.set(self.build_seal()), main_task.set(asyncio.current_task()):
            try:
                return self.check_result(await self.declaration.function(*args, **kwargs))
            except BaseException as error:
                await self.close_generators(error)
                raise

    async def close_generators(self, error: BaseException) -> None:
        """Close the async generators of a function that has raised, so that they clean up within the run."""
        closing: list[asyncio.Task[Any]] = []
        with generator_closers.set(closing):
            traceback.clear_frames(error.__traceback__)
        await asyncio.sleep(0)  # Let the loop start the tasks that close them, in order.
        if closing:
            await asyncio.wait(closing)

    async def wait_for_leftovers(self) -> None:
        """Wait for the work that must not outlive an async function."""
        if self.context.activity.thread_calls:
            await threads.wait_for_threads(self.context)

    def note_error(self, error: BaseException) -> None:
        """Look at an error of the function while its language, tenant and other context are still active."""

    async def anote_error(self, error: Exception) -> None:
        pass

    def check_end(self, error: BaseException | None) -> None:
        """Give the run a reason to stop if the function shouldn't have returned here, or raised `error`."""

    # What `workflows.outcome` asks after an error

    def get_retry_delay(self, error: BaseException) -> float | None:
        """Return the seconds until the run's next attempt after this error, or None if there is none."""
        return self.declaration.get_retry_delay(self.context.run, error)

    def plan_retry(self, error: BaseException) -> tuple[FailureOrigin | None, RetryState]:
        """Return the steps that a retry must delete, if any, and the state that it needs."""
        return None, self.context.journal.retry_state

    def find_mismatch(self, error: BaseException) -> Exception | None:
        """If `error` suggests that the code no longer fits its history, return an exception that says so."""
        return None

    def complete_wait(self, wait: Wait) -> Wait:
        """Add whatever else must wake the run to the wait for which it is being suspended."""
        return wait

    def __enter__(self) -> None:
        self._tokens: list[Token[Any]] = [
            run_here.set(self.context),
            is_in_run.set(True),
            loader_here.set(RowLoader()),
            masked_errors.set(MaskedErrors()),
            owner_here.set(self.context.instances),
        ]

    def __exit__(self, kind: object, error: BaseException | None, _: object) -> None:
        """Raise the run's reason to stop, such as Suspended, even if the function has caught it."""
        for token in self._tokens:
            token.var.reset(token)
        if self.context.seal is not None:
            self.context.seal.close()
        for observer in observers:
            observer.after_body(self.context, error)
        if error is not None:
            hosting.note_unfinished_code()
        self.check_end(error)
        ending = self.context.stop.reason or (None if error is None else unwrap_control_flow(error))
        if ending is not None and ending is not error:
            if error is not None and ending.__traceback__ is None:  # The function got another in its place.
                ending = ending.with_traceback(error.__traceback__)
            raise ending from ending.__cause__

    async def _load_tenant(self) -> Any:
        schema = read_tenant_schema(self.context.run.headers)
        return None if schema is None else await threads.in_thread(partial(load_tenant, schema))

    def _decode(self, *, fetches_rows: bool = False) -> Call:
        context = self.context
        run = context.run
        references: list[Reference] = []
        tenant, follows = run_tenant.get(), self._follows
        try:
            # Undos and failure handlers may have things to clean up outside the schema.
            if tenant is not None and follows is None and context.rules.valid_start:
                check_schema(tenant.schema_name)
            if serializer.is_plain_text(run.input, run.serialization):
                args, kwargs = serializer.decode_call(run.input, run.serialization)
            else:
                with collect_references() as references:
                    args, kwargs = serializer.decode_call(run.input, run.serialization)
            if follows is not None:
                args, kwargs = pass_followed_run((args, kwargs), follows, context.using)
            if context.rules.valid_start:
                self._check_call(args, kwargs)
            # A later deploy may add a key, which must not fail a run that has begun.
            if FROM_SQL_HEADER in run.headers and not (
                run.has_history or run.was_woken or run.headers.restarts
            ):
                check_declared_keys(run, self.declaration, (args, kwargs), context.using)
        except BaseException as error:
            self.argument_error = error
            raise
        if references:
            if fetches_rows:
                look_up_all(references)
            mark_lost_rows(context, references)
        return args, kwargs

    def _check_call(self, args: tuple[Any, ...], kwargs: dict[str, Any]) -> None:
        try:
            self.declaration.check_call(args, kwargs)
        except TypeError as mismatch:
            raise ArgumentMismatch(str(mismatch), find_definition(self.declaration.function)) from None


async def _await_until(due: float, body: Awaitable[Any], workflow_id: str) -> Any:
    limit = asyncio.timeout(max(due - time.monotonic(), 0))
    try:
        async with limit:
            return await body
    except TimeoutError:
        if limit.expired():
            raise DeadlinePassed(workflow_id) from None
        raise
