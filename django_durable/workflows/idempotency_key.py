"""The value of the parameter `idempotency_key` of a step, which is the same in each attempt and replay."""

from __future__ import annotations

from hashlib import sha256

from django_durable.claimed_run import Run
from django_durable.runs.checkpoints import StepNumber


def idempotency_key(run: Run, number: StepNumber, name: str) -> str:
    """Build a step's idempotency key. It includes the name, as a retry or rewind may reuse the number.

    In a task the number may change after a crash, so the call's key is used instead. Numbers begin again
    after continue_as_new(), so restarts are counted too.
    """
    call = number if number.key is None else sha256(number.key.encode()).hexdigest()[:16]
    if restarts := run.restarts:
        call = f"{restarts}.{call}"
    return f"{run.id}-{call}-{sha256(name.encode()).hexdigest()[:8]}"
