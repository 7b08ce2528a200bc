"""Suggests the right option name when a caller uses an unknown one."""

from __future__ import annotations

from collections.abc import Collection, Mapping
from typing import Any

from django_durable.text import closest, did_you_mean

# option names of other job queues, and their equivalents here
OTHER_NAMES = {
    "attempts": "max_attempts",
    "autoretry_for": "retry_on",
    "concurrency": "max_running",
    "countdown": "delay",
    "dedup_id": "deduplication_id",
    "eta": "run_at",
    "expires": "expires_in",
    "job_id": "id",
    "max_retries": "max_attempts",
    "max_running": "concurrency",
    "queue_name": "queue",
    "queueing_lock": "deduplication_id",
    "retries": "max_attempts",
    "retry": "max_attempts",
    "retry_backoff": "backoff",
    "retry_delay": "interval",
    "schedule_at": "run_at",
    "schedule_in": "delay",
    "soft_time_limit": "timeout",
    "state": "status",
    "task_id": "id",
    "time_limit": "timeout",
    "tries": "max_attempts",
    "wait": "delay",
}
OF_LIMITS = "a queue or a limit_key has the limits: DURABLE['QUEUES'], Limit.objects.set()"
ELSEWHERE = {  # options that are configured somewhere else
    "concurrency": OF_LIMITS,
    "cron": "@schedule(cron=…) starts a workflow by the clock",
    "max_running": OF_LIMITS,
    "rate_limit": OF_LIMITS,
}
OF_ATTEMPTS = "; it counts the first call, so 3 retries are max_attempts=4"


def suggestion(name: str, known: Collection[str], kind: str = "options") -> str:
    """Return a hint for an unknown name: the closest match, where to set it, or all known names."""
    meant = OTHER_NAMES.get(name)
    close = meant if meant in known else closest(name, known)
    if not close and name in ELSEWHERE:
        return f"; {ELSEWHERE[name]}"
    if not close:
        return f"; known {kind}: {', '.join(known)}"
    return did_you_mean(close) + (OF_ATTEMPTS if meant == close == "max_attempts" else "")


def refuse_unknown(decorator: str, given: Mapping[str, Any], known: Collection[str]) -> None:
    """Raise TypeError for options that a decorator does not have."""
    for name in given:
        raise TypeError(f"@{decorator} has no option {name!r}{suggestion(name, known)}")
