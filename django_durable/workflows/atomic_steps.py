"""Runs a step whose own writes and record commit together, so that they happen exactly once."""

from __future__ import annotations

from typing import Any

from django.db import transaction

from django_durable.database.outages import is_outage, through_outages
from django_durable.database.transactions import Conflicts, read_committed
from django_durable.exceptions import ControlFlow, NotSerializable, PayloadTooLarge
from django_durable.payloads import serializer
from django_durable.runs.checkpoints import Checkpoint
from django_durable.runs.ownership import lock_own_run
from django_durable.runs.save_results import CommittedBefore, write_checkpoint
from django_durable.workflows.context import WorkflowContext
from django_durable.workflows.durable_call import Operation, Pause
from django_durable.workflows.history import has_step, read_step
from django_durable.workflows.lost_connections import LostConnections
from django_durable.workflows.replay import as_replayed, replayed
from django_durable.workflows.sleep import back_off, wait_out_outage
from django_durable.workflows.step_attempts import Attempts, Body, StepOutcome
from django_durable.workflows.step_context import running_step


class AtomicStep:
    """One call of an atomic step; `run` ends once value and checkpoint are committed."""

    def __init__(self, context: WorkflowContext, attempts: Attempts, body: Body) -> None:
        self.context = context
        self.attempts = attempts
        self.step = attempts.step
        self.body = body
        # the error from serializing the result; a retry would raise it again
        self.unstorable: BaseException | None = None
        self.reached_commit = False

    def run(self) -> Operation:
        """Run the step. Returns its outcome, and whether its checkpoint is committed (only on success)."""
        conflicts = Conflicts()
        lost = LostConnections(self.step.title, self.context.run.id, self.context.using)
        while True:
            try:
                return self._commit(), True
            except CommittedBefore:
                return self._found(), True
            except ControlFlow:
                raise
            except BaseException as error:
                failure = error
            if is_outage(failure, self.context.using):
                again = yield from wait_out_outage(self.context, lost, failure)
                if self.reached_commit and through_outages(self._is_recorded, self.context.using):
                    return self._found(), True
                if again:
                    continue
            if (pause := conflicts.pause(failure)) is not None:
                yield Pause(pause)
            else:
                conflicts = Conflicts()
                ended = self.attempts.failed(failure, again=failure is not self.unstorable)
                if isinstance(ended, StepOutcome):
                    return ended, False
                yield from back_off(self.context, self.attempts, ended)

    def _commit(self) -> StepOutcome:
        with transaction.atomic(using=self.context.using):
            with running_step(self.attempts.context()):
                value = self.body()
            self.context.refuse_unwanted_result(self.attempts.number or 0)
            ended = self.attempts.succeeded(value)
            output = self._record(ended)
            self.reached_commit = True
        self.context.witnesses.confirm_step(self.attempts.number or 0)
        return ended._replace(value=as_replayed(value, output, self.context.run.serialization))

    def _is_recorded(self) -> bool:
        """Whether a commit without an answer took effect; the lock waits for one that is still under way."""
        using = self.context.using
        with read_committed(using), transaction.atomic(using=using):
            lock_own_run(self.context.fence, using)
            return has_step(self.context.run.id, self.attempts.number or 0, using)

    def _found(self) -> StepOutcome:
        """Return the outcome of an earlier attempt that committed although its response was lost."""
        run, number, using = self.context.run, self.attempts.number or 0, self.context.using
        self.context.witnesses.confirm_step(number)
        recorded = through_outages(lambda: read_step(run.id, number, using), using)
        return self.attempts.succeeded(replayed(recorded))

    def _record(self, ended: StepOutcome) -> str:
        run = self.context.run
        output = self._encode(ended.value)
        checkpoint = Checkpoint.of(
            run,
            self.attempts.number or 0,
            self.step.name,
            output,
            attempts=ended.attempts,
            seconds=ended.seconds,
        )
        if not write_checkpoint(checkpoint, self.context.using):
            raise CommittedBefore
        return output

    def _encode(self, value: Any) -> str:
        try:
            return serializer.encode(
                value, f"the result of {self.step.title}", self.context.run.serialization
            )
        except (NotSerializable, PayloadTooLarge) as refused:
            self.unstorable = refused
            raise
