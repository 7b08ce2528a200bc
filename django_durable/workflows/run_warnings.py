"""Logs warnings about a body without repeating them at each replay."""

from __future__ import annotations

import logging
from functools import lru_cache

from django_durable.claimed_run import Run

logger = logging.getLogger("django_durable.bodies")


def warn_once(run: Run, event: str, message: str, *args: object) -> None:
    """Log a warning once per run and process. The message begins with the run's name and id."""
    logged = _logged_events(run.id, run.created_us)
    if event not in logged:
        logged.add(event)
        extra = {"event": event, "workflow_id": run.id, "workflow": run.name}
        logger.warning(message, run.name, run.id, *args, extra=extra)


@lru_cache(maxsize=4096)
def _logged_events(workflow_id: str, created_us: int) -> set[str]:
    return set()
