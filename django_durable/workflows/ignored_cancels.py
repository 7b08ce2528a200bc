"""Slows down a body that catches every refusal and calls again, so that it does not spin."""

from __future__ import annotations

import logging
import time

from django_durable.claimed_run import Run

REFUSALS = 100  # refused calls after which a body is assumed to loop forever
REFUSED_FOR = 0.1  # seconds that each further call takes
GOES_ON = (
    "the body of workflow %s %s goes on although it was ended (%s): it catches BaseException, "
    "and keeps its slot until it returns or the process ends"
)

logger = logging.getLogger("django_durable.bodies")


def slow_down(run: Run, refusals: int, reason: BaseException) -> None:
    """Log the body once, and delay each call after so many refusals."""
    if refusals == REFUSALS:
        logger.error(GOES_ON, run.name, run.id, reason)
    if refusals >= REFUSALS:
        time.sleep(REFUSED_FOR)
