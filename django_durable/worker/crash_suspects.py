"""Keeps the runs that have lost their worker repeatedly apart, to find the one that crashes it.

A crash takes down all runs of a worker, and recovery returns them to their old positions. Left alone, they
would be claimed together and die together until all of them are parked. So a worker executes only a few
such *suspects* at a time, fewer after each crash, and one that is on its last attempt without any other.
"""

from __future__ import annotations

import logging
import math
import random
from collections.abc import Sequence

from django_durable.claimed_run import Deferred, Run
from django_durable.conf import settings
from django_durable.runs.checkpoints import Ending
from django_durable.runs.group_commit import suspend_or_defer

SUSPECT_AFTER = 2  # crashes; a single one is more likely a deploy or a failed host
ALONE_AFTER = 6
SHRINK = 4  # each crash divides the size of a suspect's group by this
DELAY = (1.0, 5.0)  # the range of seconds for which a suspect is put off

logger = logging.getLogger("django_durable.worker")


def is_suspect(run: Run) -> bool:
    """Whether the run has lost its worker repeatedly, and will be executed again rather than parked."""
    return _count_crashes(run) >= SUSPECT_AFTER and _count_attempts_left(run) >= 0


def admit_suspects(claimed: Sequence[Run], running: Sequence[Run], using: str) -> list[Run]:
    """Defer the claimed suspects that must not run beside the others, and return the runs to start.

    The deferral is committed first, so that a run which crashes at once costs the others no attempt.
    """
    sizes = [_group_size(run) for run in running if is_suspect(run)]
    count, limit = len(sizes), min(sizes, default=math.inf)
    admitted: list[Run] = []
    deferred: list[Ending] = []
    for run in claimed:
        if not is_suspect(run):
            admitted.append(run)
        elif count < min(limit, _group_size(run)):
            count, limit = count + 1, min(limit, _group_size(run))
            admitted.append(run)
        else:
            deferred.append(
                Ending(run.fence, Deferred(random.uniform(*DELAY), forgiven=1, keeps_position=True))
            )
    if deferred:
        suspend_or_defer(deferred, using)
        extra = {"event": "suspects_deferred", "runs": len(deferred)}
        logger.debug("Deferred %d runs to find out which run crashes its worker", len(deferred), extra=extra)
    return admitted


def _count_crashes(run: Run) -> int:
    """Count the earlier claims that ended neither in a retry nor in a wait."""
    return run.claims - 1 - run.attempt


def _count_attempts_left(run: Run) -> int:
    return settings().max_recovery_attempts + 1 - run.claims


def _group_size(run: Run) -> int:
    """Return how many suspects, this one included, may be running while it is."""
    return int(SHRINK ** max(0, min(ALONE_AFTER - _count_crashes(run), _count_attempts_left(run))))
