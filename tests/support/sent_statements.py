"""Identifies the package's statements in captured queries, whether or not they were prepared."""

import re
from collections.abc import Iterable
from typing import Any

from django_durable.database import sql

BY_PLAN = re.compile(r"EXECUTE durable_(\w+)_\d+\b")


def plan_of(text: str) -> str | None:
    """The statement whose plan is used; None: it was sent whole."""
    found = BY_PLAN.match(text)
    return found[1] if found else None


def texts(captured: Iterable[dict[str, Any]]) -> list[str]:
    """The texts of captured queries, spelled out where they name a plan."""
    return [BY_PLAN.sub(lambda found: sql.load(found[1]), query["sql"]) for query in captured]


# These statements only surround others.
SETTINGS = (
    "begin",
    "set_read_committed",
    "set_repeatable_read",
    "set_plans_and_timeouts",
    "set_plans_without_sorts",
    "set_plans_as_before",
    "set_short_lock_timeout",
    "set_sorts_forbidden",
    "set_sorts_allowed",
    "set_nested_loops",
    "select_end_marker",
)
