"""Applies a command to a batch of runs, for the admin and `durable_runs`.

If the command fails for one run, it is still applied to the others.
"""

import logging
from collections.abc import Callable, Sequence
from functools import partial
from typing import NamedTuple

from django_durable.database.errors import is_unavailable
from django_durable.database.retry import is_conflict, is_timeout_or_cancel, run_in_transaction
from django_durable.payloads.redaction import redacts

MAX_TRACEBACKS = 3  # for each batch, because one cause may make all of its runs fail

logger = logging.getLogger("django_durable.admin")


class BatchResult(NamedTuple):
    returned: list[str]  # the ids of the runs that the command changed or created
    failed: list[str]


def apply_to_batch(
    name: str, act: Callable[[list[str]], list[str]], ids: Sequence[str], using: str
) -> BatchResult:
    """Apply a command by calling `act(ids)` in a transaction. Return the changed and the failed run ids."""
    result = BatchResult([], [])
    parts = [list(ids)] if ids else []
    while parts:
        part = parts.pop()
        try:
            result.returned.extend(run_in_transaction(partial(act, part), using))
        except Exception as error:
            if is_unavailable(error) or is_conflict(error) or is_timeout_or_cancel(error):
                raise  # No run caused this error. In a bulk change, the worker retries the whole step.
            if len(part) > 1:
                # Retry each half separately, to find the runs that cause the error.
                half = len(part) // 2
                parts += [part[half:], part[:half]]
                continue
            result.failed.extend(part)
            logger.error(
                "%s failed for run %s: %s",
                name,
                part[0],
                type(error).__name__,
                exc_info=len(result.failed) <= MAX_TRACEBACKS and not redacts(),
                extra={"event": "command_failed"},
            )
    return result
