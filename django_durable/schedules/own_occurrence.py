"""Tells a run for which time of its schedule it was started."""

from __future__ import annotations

import json
from datetime import datetime

from django_durable.workflows.context import surrounding


def occurrence() -> datetime | None:
    """Return the time, in UTC, for which the current run was scheduled, even if it started late.

    Returns None if no schedule started the run.
    """
    context = surrounding()
    told = None if context is None else json.loads(context.run.headers).get("occurrence")
    return None if told is None else datetime.fromisoformat(told)
