"""Take workflow functions out of the process, as a deploy does. After each test, conftest does it."""

from __future__ import annotations

from django_durable.registry import workflows


def undeclare(name: str) -> None:
    """Free the name for another function, if one has it."""
    for declaration in [each for each in workflows if each.name == name]:
        workflows.remove(declaration)
