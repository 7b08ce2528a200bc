"""Stops templates from calling methods that change data."""

from __future__ import annotations

from typing import Any


def refuse_in_templates(owner: type, *names: str) -> None:
    """Set `alters_data` on methods and their async variants, so that templates do not call them."""
    for name in names:
        for method in (name, f"a{name}"):
            call: Any = vars(owner).get(method)
            if call is not None:
                call.alters_data = True
