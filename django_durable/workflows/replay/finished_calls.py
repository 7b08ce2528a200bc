"""Keeps a retry from repeating the items that a loop has finished after one of them had failed.

A retry repeats every call since the failed one, because those may have depended on its error. If they include
successful calls of the step that failed, the run stores their digests, and its retry refuses to make them.
Calls in an `except` block don't count, because they belong to the failure.
"""

from __future__ import annotations

import json
import sys
from functools import cached_property

from django_durable.core.header_keys import FINISHED_HEADER
from django_durable.core.run import Run
from django_durable.registry import Call
from django_durable.runs.checkpoints import FailureOrigin
from django_durable.workflows.replay.digests import build_digest
from django_durable.workflows.replay.failures import Failures, Kind


class FinishedCalls:
    """Follows the steps that one execution of a workflow function calls."""

    def __init__(self, run: Run, failures: Failures) -> None:
        self._run = run
        self._failures = failures
        self._has_stored = FINISHED_HEADER in run.headers
        self._names: dict[int, str] = {}  # by step number
        self._after_failure: dict[int, str] = {}  # the digests of the calls since the first error

    def note(self, number: int, name: str, call: Call) -> bool:
        """Note a call of a step. Return whether it has succeeded before a retry dropped its record."""
        self._names[number] = name
        if not (self._has_stored or self._failures.events) or self._failures.is_cause_of(sys.exception()):
            return False
        args, kwargs = call
        digest = build_digest(self._run.id, 0, ((name, *args), kwargs))
        if digest is not None and self._failures.has_errors:
            self._after_failure[number] = digest
        return digest in self._stored

    def list_dropped(self, origin: FailureOrigin) -> list[str]:
        """Return the digests to store for a retry, or an empty list if there are no new ones."""
        ends = [each for each in self._failures.events if each.kind in (Kind.FAILURE, Kind.CANCELLED_CALL)]
        unfinished = {number for each in ends for number in each.numbers}
        failed = {self._names.get(number) for number in unfinished.intersection(origin.steps)}
        dropped = {
            digest
            for number, digest in self._after_failure.items()
            if number >= origin.then or number in origin.steps
            if number not in unfinished and self._names[number] in failed
        }
        return sorted(dropped | self._stored) if dropped else []

    @cached_property
    def _stored(self) -> set[str]:
        return set(json.loads(self._run.headers).get(FINISHED_HEADER, ()))
