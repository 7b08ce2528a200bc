"""Finds the recorded failures that led to the end of a run: a retry does those steps again."""

from __future__ import annotations

import math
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
        led = self._behind(error) or self._trailing(calls)
        if not led:
            return None
        steps = sorted({step for met in led for step in met.steps})
        return FailureOrigin(tuple(steps), min(met.then for met in led))

    def _behind(self, error: BaseException) -> list[SeenFailure]:
        """Find the nearest recorded failures among an error's group members, causes and contexts.

        Every member of a group is searched. A cause is searched only if the members led to no failure, and a
        context only if the cause did not either. Groups can be nested too deeply for recursion.
        """
        found: list[SeenFailure] = []
        seen: set[int] = set()
        # Each error comes with the number of failures above which it is skipped.
        waiting: list[tuple[BaseException | None, float]] = [(error, math.inf)]
        while waiting:
            each, enough = waiting.pop()
            if each is None or id(each) in seen or len(found) > enough:
                continue
            seen.add(id(each))
            if id(each) in self._met:
                found.append(self._met[id(each)])
            else:
                waiting += [(each.__context__, len(found)), (each.__cause__, len(found))]
                waiting += [(member, math.inf) for member in reversed(_members(each))]
        return found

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
