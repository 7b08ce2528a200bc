"""Finds the recorded failures that led to the end of a run: a retry does those steps again."""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import dataclass, field
from typing import Any, NamedTuple


class FailureOrigin(NamedTuple):
    """The checkpoints that a retry drops: those of `steps`, and all from `then` on."""

    steps: tuple[int, ...]
    then: int

    @classmethod
    def read(cls, data: Any) -> FailureOrigin | None:
        """Parse the output of `written`. Returns None for anything else."""
        try:
            return cls(tuple(int(step) for step in data["steps"]), int(data["then"]))
        except (KeyError, TypeError, ValueError):
            return None

    def written(self) -> dict[str, Any]:
        return {"steps": list(self.steps), "then": self.then}


class SeenFailure(NamedTuple):
    """A recorded failure that the body saw; `reach` is the last step number taken by then.

    Calls up to `reach` did not depend on this failure, so a retry can keep them.
    """

    error: BaseException  # kept alive, so that its id() is not reused
    steps: tuple[int, ...]
    reach: int

    @property
    def then(self) -> int:
        return self.reach if self.steps == (self.reach,) else self.reach + 1


@dataclass(slots=True)
class SeenFailures:
    """The recorded failures that one execution of a body met."""

    _met: dict[int, SeenFailure] = field(default_factory=dict)

    def note(self, error: BaseException, steps: tuple[int, ...], reach: int) -> None:
        if steps:
            self._met[id(error)] = SeenFailure(error, steps, reach)

    def origin_of(self, error: BaseException, calls: int) -> FailureOrigin | None:
        """Find the steps that caused `error`, else the failures after the last success, else None."""
        led = self._behind(error, set()) or self._trailing(calls)
        if not led:
            return None
        steps = sorted({step for met in led for step in met.steps})
        return FailureOrigin(tuple(steps), min(met.then for met in led))

    def _behind(self, error: BaseException | None, seen: set[int]) -> list[SeenFailure]:
        """Find the nearest recorded failures among an error's group members, causes and contexts."""
        waiting = [error]
        while waiting:
            each = waiting.pop()
            if each is None or id(each) in seen:
                continue
            seen.add(id(each))
            if id(each) in self._met:
                return [self._met[id(each)]]
            if found := self._behind_any(_members(each), seen):
                return found
            waiting += (each.__context__, each.__cause__)
        return []

    def _behind_any(self, errors: Iterable[BaseException], seen: set[int]) -> list[SeenFailure]:
        return [met for error in errors for met in self._behind(error, seen)]

    def _trailing(self, calls: int) -> list[SeenFailure]:
        found: list[SeenFailure] = []
        for met in sorted(self._met.values(), key=lambda met: met.reach, reverse=True):
            if met.reach < calls:
                break
            found.append(met)
            calls = min(calls, min(met.steps) - 1)
        return found


def _members(error: BaseException) -> tuple[BaseException, ...]:
    return error.exceptions if isinstance(error, BaseExceptionGroup) else ()
