"""Unregisters workflows, to simulate a deploy that removes or replaces them."""

from django_durable.declarations.registry import workflows


def undeclare(name: str) -> None:
    """Free the name for another function, if one has it."""
    for declaration in [each for each in workflows if each.name == name]:
        workflows.remove(declaration)
        object.__setattr__(declaration, "source", None)  # Its callers now stand for those of the new code.
