"""Keeps a retry from repeating the items that a loop has finished after one of them had failed.

A retry repeats the calls since the failed one, because those may have depended on its error. If they include
successful calls of the step that failed, the run stores their hashes, and its retry refuses to make them
again. Calls in an `except` block don't count, because they belong to the failure.
"""

import sys
from collections.abc import Callable
from functools import cached_property

from django_durable.core.headers import FINISHED_HEADER
from django_durable.core.run import Run
from django_durable.runs.checkpoints import FailureOrigin
from django_durable.workflows.replay.call_summary import CallSummary
from django_durable.workflows.replay.failures import Failures, Kind


class FinishedCalls:
    """Follows the steps that one execution of a workflow function calls."""

    def __init__(self, run: Run, failures: Failures) -> None:
        self._run = run
        self._failures = failures
        self._has_stored = FINISHED_HEADER in run.headers
        self._names: dict[int, str] = {}  # by step number
        self._after_failure: dict[int, str] = {}  # the hashes of the calls since the first error

    def note(
        self, number: int, name: str, summarize: Callable[[], CallSummary], *, is_recorded: bool
    ) -> bool:
        """Note a call of a step. Return whether it has succeeded before, although it has no record now."""
        self._names[number] = name
        if not (self._has_stored or self._failures.has_errors) or self._failures.is_cause_of(sys.exception()):
            return False
        hashes = list(summarize().iter_hashes(self._run.id))
        if self._failures.has_errors:
            self._after_failure[number] = hashes[0]
        if is_recorded:  # The retry has kept it, so an equal call is a further one.
            self._stored.difference_update(hashes)
        return not self._stored.isdisjoint(hashes)

    def list_hashes(self, origin: FailureOrigin) -> list[str]:
        """Return the hashes to store for a retry, or an empty list if there are no new ones."""
        ends = [each for each in self._failures.events if each.kind in (Kind.FAILURE, Kind.CANCELLED_CALL)]
        unfinished = {number for each in ends for number in each.numbers}
        failed = unfinished.intersection(origin.steps).intersection(self._names)
        names, first = {self._names[number] for number in failed}, min(failed, default=0)
        finished = {
            hashed
            for number, hashed in self._after_failure.items()
            if number > first and number not in unfinished and self._names[number] in names
        }
        return sorted(finished | self._stored) if finished else []

    @cached_property
    def _stored(self) -> set[str]:
        return set(self._run.headers.get(FINISHED_HEADER, ()))
