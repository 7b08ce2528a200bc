"""Returns the scheduled time for which the current run was started."""

from __future__ import annotations

import json
from datetime import datetime

from django_durable.workflows.context import enclosing_workflow


def occurrence() -> datetime | None:
    """Return the time, in UTC, for which the current run was scheduled, even if it started late.

    Returns None if no schedule started the run.
    """
    context = enclosing_workflow()
    timestamp = None if context is None else json.loads(context.run.headers).get("occurrence")
    return None if timestamp is None else datetime.fromisoformat(timestamp)
