"""Defines checkpoints, the stored results of steps, and picks those to delete when a run is retried."""

from __future__ import annotations

import json
import math
from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from typing import Any, NamedTuple
from uuid import UUID

from django_durable.core.run import Fence, Run
from django_durable.database.statements import plain_array, text_array


class StepNumber(int):
    """An integer that gives the position of a step, or of a call such as `sleep()`, in a run's history."""

    # For a call in an asyncio task or a keyed() block, a replay looks up the result by this key instead.
    key: str | None = None


class StoredCheckpoint(NamedTuple):
    """The recorded result of one durable call, as read from a run's history in the database."""

    step: int
    name: str
    output: str | None
    error: str | None
    serialization: str
    child: str | None
    completed_at: float  # Unix time, which is faster to read than a datetime
    key: str | None = None
    fingerprints: str | None = None  # see `runs.marks`
    digest: str | None = None  # identifies the arguments of a step
    later: Callable[[], StoredCheckpoint] | None = None  # loads the full row if a large output was left out


class Checkpoint(NamedTuple):
    """The result of a step or another recorded call, such as `sleep()`, to be saved in the run's history.

    `seconds` is the call's duration.
    """

    workflow_id: str
    token: UUID
    step: int  # a StepNumber, whose key is recorded too
    name: str
    output: str | None
    error: str | None
    serialization: str
    child: str | None = None
    attempts: int = 1
    seconds: float = 0.0
    fingerprints: str | None = None
    digest: str | None = None

    @classmethod
    def of(
        cls,
        run: Run,
        step: int,
        name: str,
        output: str | None = None,
        error: str | None = None,
        *,
        serialization: str = "",
        child: str | None = None,
        attempts: int = 1,
        seconds: float = 0.0,
        digest: str | None = None,
        fingerprints: str | None = None,
    ) -> Checkpoint:
        """Build a checkpoint, taking the run id, claim token and default serializer tag from `run`."""
        tag = serialization or run.serialization
        return cls(
            run.id, run.token, step, name, output, error, tag, child, attempts, seconds, fingerprints, digest
        )

    @property
    def fence(self) -> Fence:
        return Fence(self.workflow_id, self.token)

    @property
    def key(self) -> str | None:
        return getattr(self.step, "key", None)

    @property
    def size(self) -> int:
        """The length of the step's serialized result or error, in characters."""
        return len(self.output or "") + len(self.error or "")


def build_step_params(checkpoints: Sequence[Checkpoint]) -> dict[str, str]:
    """Build the parameters of the statements that insert checkpoints."""
    column = dict(zip(Checkpoint._fields, zip(*checkpoints, strict=True), strict=True))
    return {
        "ids": text_array(column["workflow_id"]),
        "steps": plain_array(column["step"]),
        "names": text_array(column["name"]),
        "outputs": text_array(column["output"]),
        "errors": _sparse_array(column["error"]),
        "serializations": text_array(column["serialization"]),
        "children": _sparse_array(column["child"]),
        "attempts": plain_array(column["attempts"]),
        "seconds": plain_array([f"{seconds:.6f}" for seconds in column["seconds"]]),
        "fingerprints": _sparse_array(column["fingerprints"]),
        "digests": _sparse_array(column["digest"]),
        "keys": _sparse_array([checkpoint.key for checkpoint in checkpoints]),
    }


def _sparse_array(values: Sequence[str | None]) -> str:
    """Format the values as an SQL array, or return an empty array if they are all None."""
    # The query gives the same result, because unnest() pads shorter arrays with NULL.
    return "{}" if values.count(None) == len(values) else text_array(values)


class BatchPosition(NamedTuple):
    """The saved progress of an in_batches() call, from which it continues with the next batch of rows.

    `total` is the number of rows that matched at the start, and `rows` is the number processed so far.
    Primary keys that JSON can't represent, such as UUIDs, are stored as strings.
    """

    total: int
    rows: int = 0
    is_done: bool = False
    after: Any = None  # the last primary key that is done
    last: Any = None  # the highest primary key at the start

    @classmethod
    def loads(cls, text: str | None) -> BatchPosition:
        return cls(**json.loads(text or "{}"))

    def dumps(self) -> str:
        return json.dumps(self._asdict(), default=str)

    def advance(self, keys: Sequence[Any], *, is_done: bool) -> BatchPosition:
        return self._replace(rows=self.rows + len(keys), after=keys[-1] if keys else None, is_done=is_done)


class FailureOrigin(NamedTuple):
    """Says which steps made a run fail, so that a retry can delete their results and execute them again."""

    steps: tuple[int, ...]  # the numbers of the failed steps
    then: int  # Every step from this number on is repeated too.
    # The failed steps that were called before any failure was seen. The retry is certain to call them again.
    certain: tuple[int, ...] = ()

    @classmethod
    def read(cls, data: Any) -> FailureOrigin | None:
        """Parse a dict that `written()` has returned. Return None if the data is invalid."""
        try:
            steps = tuple(map(int, data["steps"]))
            return cls(steps, int(data["then"]), tuple(map(int, data.get("certain", ()))))
        except (KeyError, TypeError, ValueError):
            return None

    def written(self) -> dict[str, Any]:
        return {"steps": list(self.steps), "then": self.then, "certain": list(self.certain)}


class SeenFailure(NamedTuple):
    """An error that a step, or another recorded call, raised in a workflow function."""

    error: BaseException  # kept alive, so that its id() is not reused
    steps: tuple[int, ...]
    # The number of the latest call that had started when the error was raised. The other calls up to it can't
    # have depended on the error, so a retry of the run can keep their results.
    reach: int

    @property
    def then(self) -> int:
        return self.reach if self.steps == (self.reach,) else self.reach + 1


@dataclass(slots=True)
class SeenFailures:
    """Collects the errors that steps and other recorded calls raise while a workflow function executes.

    If the run then fails, they are used to find out which steps caused the failure.
    """

    _by_error_id: dict[int, SeenFailure] = field(default_factory=dict)

    def add(self, error: BaseException, steps: tuple[int, ...], reach: int) -> None:
        if steps:
            self._by_error_id[id(error)] = SeenFailure(error, steps, reach)

    def find_origin(self, error: BaseException, calls: int) -> FailureOrigin | None:
        """Return the steps whose failure made the workflow function raise `error`, or None."""
        # If the error can't be traced to a step, use the steps that failed after the last successful one.
        causes = self._find_causes(error) or self._find_trailing(calls)
        if not causes:
            return None
        steps = sorted({step for failure in causes for step in failure.steps})
        return FailureOrigin(tuple(steps), min(failure.then for failure in causes))

    def find_first_reach(self, origin: FailureOrigin) -> int:
        """Return how many calls had started when the first failure of this origin was raised."""
        steps = set(origin.steps)
        return min(
            failure.reach for failure in self._by_error_id.values() if not steps.isdisjoint(failure.steps)
        )

    def _find_causes(self, error: BaseException) -> list[SeenFailure]:
        """Return the step failures that led to `error`, by searching its chain of exceptions."""
        found: list[SeenFailure] = []
        seen: set[int] = set()
        # Each error is paired with a count, and is skipped if more failures than that have been found when
        # it is reached.
        waiting: list[tuple[BaseException | None, float]] = [(error, math.inf)]
        # Avoid recursion, because exception groups may be nested beyond the recursion limit.
        while waiting:
            each, enough = waiting.pop()
            if each is None or id(each) in seen or len(found) > enough:
                continue
            seen.add(id(each))
            if id(each) in self._by_error_id:
                found.append(self._by_error_id[id(each)])
            else:
                # A group's members take precedence over __cause__, and __cause__ over __context__.
                waiting += [(each.__context__, len(found)), (each.__cause__, len(found))]
                waiting += [(member, math.inf) for member in reversed(_members(each))]
        return found

    def _find_trailing(self, calls: int) -> list[SeenFailure]:
        found: list[SeenFailure] = []
        for failure in sorted(self._by_error_id.values(), key=lambda each: each.reach, reverse=True):
            if failure.reach < calls:
                break
            found.append(failure)
            calls = min(calls, min(failure.steps) - 1)
        return found


def _members(error: BaseException) -> tuple[BaseException, ...]:
    return error.exceptions if isinstance(error, BaseExceptionGroup) else ()
