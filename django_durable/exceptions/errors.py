"""Errors that a caller may catch."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from django_durable.exceptions.messages import did_you_mean, excerpt, shown

LONGEST_REASON = 10_000  # in characters; the middle of a longer reason is cut out


class DurableError(Exception):
    """The base class of the errors that a caller may catch."""


class InvalidIdentifier(DurableError, ValueError):
    """An id, key or name is invalid and cannot be stored."""

    def __init__(self, kind: str, reason: str) -> None:
        super().__init__(f"{kind} {reason}")
        self.kind = kind
        self.reason = reason


class InvalidOption(DurableError, ValueError):
    """An option of an enqueue, a decorator or another call is invalid."""


class InvalidLimit(DurableError, ValueError):
    """A value for a limit or queue is invalid. `what` names the limit or queue, which is left unchanged."""

    def __init__(self, what: str, reason: str) -> None:
        super().__init__(f"{what}: {reason}")
        self.what = what
        self.reason = reason


class InvalidSchedule(DurableError, ValueError):
    """A schedule is invalid. The stored schedule, if any, is left unchanged."""

    def __init__(self, name: str, reason: str) -> None:
        super().__init__(f"schedule {name!r}: {reason}")
        self.name = name
        self.reason = reason


class NotSerializable(DurableError, TypeError):
    """A value cannot be stored and restored unchanged.

    `where` names the payload, and `path` locates the value within it.
    """

    def __init__(self, where: str, path: str, type_name: str, hint: str) -> None:
        super().__init__(f"{where} cannot be stored: {path} is of type {type_name}; {hint}")
        self.where = where
        self.path = path
        self.type_name = type_name
        self.hint = hint


class PayloadTooLarge(DurableError, ValueError):
    """A payload exceeds DURABLE["MAX_PAYLOAD"]. `size` and `limit` are in bytes."""

    def __init__(self, where: str, size: int, limit: int) -> None:
        super().__init__(
            f"{where}: {size} bytes are above the limit of {limit}; store it elsewhere and pass a key, "
            "or raise DURABLE['MAX_PAYLOAD']"
        )
        self.where = where
        self.size = size
        self.limit = limit


class PayloadUnreadable(DurableError, ValueError):
    """A stored payload cannot be deserialized."""

    def __init__(self, reason: str) -> None:
        super().__init__(f"a stored payload cannot be read: {reason}")
        self.reason = reason


class UnknownSerialization(DurableError, LookupError):
    """A row was written by a serializer that this process lacks."""

    def __init__(self, tag: str, known: Sequence[str]) -> None:
        super().__init__(
            f"a payload was written by the serializer {tag!r}, and this process reads {', '.join(known)}; "
            "set DURABLE['SERIALIZER'] to the one that wrote it"
        )
        self.tag = tag
        self.known = tuple(known)


class ReferenceLost(DurableError, LookupError):
    """A payload refers to a row that no longer exists."""

    def __init__(self, label: str, key: object) -> None:
        super().__init__(f"the {label} {key!r} that a payload refers to does not exist any more")
        self.label = label
        self.key = key


class DuplicateDeclaration(DurableError):
    """Two declarations use the same name."""


class UnknownWorkflow(DurableError, LookupError):
    """No workflow function with this name is registered in this process."""

    def __init__(self, name: str, meant: str | None = None) -> None:
        hint = did_you_mean(meant) or "."
        super().__init__(
            f"no workflow named {shown(name)} is registered in this process{hint} If it is new, restart the "
            f"process. If it was renamed, declare the new one with aliases=[{shown(name)}]. Otherwise put "
            "its app into INSTALLED_APPS and the function into workflows.py or tasks.py"
        )
        self.name = name


class WorkflowNotFound(DurableError, LookupError):
    """No run has this id."""

    def __init__(self, workflow_id: str, hint: str = "") -> None:
        super().__init__(f"no workflow has the id {shown(workflow_id)}{'; ' if hint else ''}{hint}")
        self.workflow_id = workflow_id


class ConflictingWorkflow(DurableError):
    """The id belongs to a run of another workflow function."""

    def __init__(self, workflow_id: str, existing: str, wanted: str) -> None:
        super().__init__(
            f"workflow id {shown(workflow_id)} already belongs to a run of {shown(existing)}, "
            f"so it cannot name a run of {shown(wanted)}; choose another id"
        )
        self.workflow_id = workflow_id


class WorkflowIDInUse(DurableError):
    """The id is taken, and the caller asked for a new run."""

    def __init__(self, workflow_id: str) -> None:
        super().__init__(
            f"workflow id {shown(workflow_id)} is already in use and on_conflict='reject' was asked for"
        )
        self.workflow_id = workflow_id


class Deduplicated(DurableError):
    """An active run in the queue already has this deduplication id. `workflow_id` is that run's id."""

    def __init__(self, queue: str, deduplication_id: str, workflow_id: str) -> None:
        super().__init__(
            f"queue {queue!r} already has an active workflow with deduplication_id "
            f"{shown(deduplication_id)}: {shown(workflow_id)}"
        )
        self.queue = queue
        self.deduplication_id = deduplication_id
        self.workflow_id = workflow_id


class TransitionRefused(DurableError):
    """The run's status does not allow the requested change."""

    def __init__(self, verb: str, workflow_id: str, status: str) -> None:
        super().__init__(f"cannot {verb} workflow {shown(workflow_id)}: it is {status}")
        self.verb = verb
        self.workflow_id = workflow_id
        self.status = status


class Refused(DurableError):
    """A receiver of the `transition` signal raised an exception, so the run was left unchanged.

    This does not indicate an invalid value or a connection problem.
    """

    def __init__(self, workflow_id: str, verb: str) -> None:
        what = "the outcome" if verb == "settle" else f"the {verb}"
        super().__init__(f"a receiver of 'transition' refused {what} of workflow {shown(workflow_id)}")
        self.workflow_id = workflow_id
        self.verb = verb

    def __reduce__(self) -> tuple[Any, ...]:
        return type(self), (self.workflow_id, self.verb)


class ResultTimeout(DurableError, TimeoutError):
    """The run did not end within the timeout. The run itself is not affected."""

    def __init__(self, workflow_id: str, timeout: float) -> None:
        super().__init__(f"workflow {shown(workflow_id)} has no result after {timeout:g} s; it goes on")
        self.workflow_id = workflow_id


class UnexpectedStep(DurableError):
    """The body called a different step from the one that its history has at this step number."""

    def __init__(self, workflow: str, number: int, recorded: str, called: str) -> None:
        super().__init__(
            f"workflow {workflow!r} called step {called!r} as number {number}, where its history holds "
            f"{recorded!r}; a workflow body must make the same durable calls in the same order on every run. "
            "If its code was changed while the run was under way, put the old code back, retry the run, and "
            "make the change behind patch(). Otherwise the body depends on something that differs from run "
            "to run: the clock, a random number, or a row, which a model instance among its arguments reads "
            "anew; read that in a step"
        )
        self.workflow = workflow
        self.number = int(number)  # An int subclass would be stored by its import path.
        self.recorded = recorded
        self.called = called


class CallLeftBehind(UnexpectedStep):
    """The body skipped a call in its history that was made in an asyncio task or under a key."""

    def __init__(self, workflow: str, number: int, recorded: str, key: str) -> None:
        DurableError.__init__(
            self,
            f"workflow {workflow!r} has gone past {recorded!r}, which its history holds as number {number}, "
            f"without making that call again (it was made as {key!r}). Was the code changed while this run "
            "was under way? Put the old code back, or keep it behind patch(), and retry the run",
        )
        self.workflow = workflow
        self.number = int(number)  # An int subclass would be stored by its import path.
        self.recorded = recorded
        self.called = ""


class StepFailed(DurableError):
    """Stands in for a recorded error that cannot be rebuilt with its original type in this process."""

    def __init__(self, path: str, message: str, traceback: str = "") -> None:
        super().__init__(f"{path}: {message}" if message else path)
        self.path = path
        self.message = message
        self.traceback = traceback


class StepRetriesExhausted(DurableError):
    """Every attempt of a step failed. `errors` holds the last few errors, in order."""

    def __init__(self, step: str, errors: Sequence[BaseException], attempts: int | None = None) -> None:
        last = errors[-1] if errors else None
        self.step = step
        self.errors = list(errors)
        self.attempts = len(errors) if attempts is None else attempts
        super().__init__(f"step {step!r} failed {self.attempts} times; the last error was {last!r}")
        self.__cause__ = last  # This makes the traceback show the line that failed.


class StepTimeout(DurableError, TimeoutError):
    """An attempt of a step or an isolated task exceeded its timeout."""

    def __init__(self, step: str, seconds: float, kind: str = "step") -> None:
        super().__init__(f"{kind} {step!r} took longer than {seconds:g} s")
        self.step = step


class WorkflowFailed(DurableError):
    """A run ended in ERROR. `path`, `message` and `traceback` describe the exception from its body."""

    def __init__(self, workflow_id: str, path: str, message: str, traceback: str = "") -> None:
        super().__init__(f"workflow {shown(workflow_id)} failed: {path}: {message}")
        self.workflow_id = workflow_id
        self.path = path
        self.message = message
        self.traceback = traceback


class WorkflowCancelled(DurableError):
    """A run ended in CANCELLED."""

    def __init__(self, workflow_id: str, reason: object = "") -> None:
        self.workflow_id = workflow_id
        self.reason = "" if reason is None else excerpt(str(reason), LONGEST_REASON)
        super().__init__(
            f"workflow {shown(workflow_id)} was cancelled{': ' + self.reason if self.reason else ''}"
        )


class ChildCancelled(WorkflowCancelled):
    """A run that a workflow body was waiting for was cancelled. In that body, this is an ordinary error."""


class WorkflowParked(DurableError):
    """A run was parked because it was claimed too often without finishing."""

    def __init__(self, workflow_id: str) -> None:
        super().__init__(
            f"workflow {shown(workflow_id)} was parked after too many claims that never ended; "
            "look at what kills its worker, then resume it"
        )
        self.workflow_id = workflow_id


class StreamClosed(DurableError):
    """A value was written to a closed stream."""

    def __init__(self, workflow_id: str, key: str) -> None:
        super().__init__(
            f"stream {key!r} of workflow {shown(workflow_id)} is closed; nothing can follow its end"
        )
        self.workflow_id = workflow_id
        self.key = key


class StepOutOfMemory(DurableError, MemoryError):
    """An isolated step or task exceeded `max_memory`, and its process was stopped."""

    def __init__(self, step: str, megabytes: int, kind: str = "step") -> None:
        super().__init__(f"{kind} {step!r} needed more memory than its {megabytes} MB")
        self.step = step
        self.megabytes = megabytes


class StepProcessDied(DurableError):
    """The process of an isolated step or task exited unexpectedly. A negative exit code is a signal."""

    def __init__(self, step: str, exit_code: int, kind: str = "step") -> None:
        super().__init__(f"the process of {kind} {step!r} exited unexpectedly with exit code {exit_code}")
        self.step = step
        self.exit_code = exit_code
