"""Tells two functions with one name from one function that is declared again.

A reload, a shell and a test that runs twice all declare a name again, and the new function replaces the old.
But two functions that are declared while the project loads are both meant to stay.
"""

import sys
from collections.abc import Callable
from importlib.machinery import ModuleSpec
from typing import Any

from django.apps import apps


class Source:
    """A declared function, and the imports that have created it."""

    def __init__(self, function: Callable[..., Any]) -> None:
        self.function = function
        # A module comes after those that import it. Django reads `_initializing` too.
        specs = map(_get_spec, reversed(list(sys.modules)))
        importer = next((spec for spec in specs if getattr(spec, "_initializing", False)), None)
        self._is_permanent = importer is not None or not apps.ready
        self._specs = [spec for spec in (importer, _get_spec(function.__module__)) if spec is not None]

    @property
    def is_reloaded(self) -> bool:
        """Whether its module has since been reloaded or removed, as it is if its import fails."""
        return any(_get_spec(spec.name) is not spec for spec in self._specs)

    def differs_from(self, later: Source) -> bool:
        """Return whether `later` is another function, rather than this one or its reloaded version."""
        return later.function is not self.function and not self.is_reloaded

    def conflicts_with(self, later: Source) -> bool:
        """Return whether `later` must not take this function's name."""
        return self._is_permanent and later._is_permanent and self.differs_from(later)


def _get_spec(module: str) -> ModuleSpec | None:
    return getattr(sys.modules.get(module), "__spec__", None)
