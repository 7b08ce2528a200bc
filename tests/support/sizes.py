"""How many cases the slowest tests try: more with THOROUGH=1."""

from __future__ import annotations

import os
from typing import TypeVar

T = TypeVar("T")

IS_THOROUGH = os.environ.get("THOROUGH") == "1"


def size(usual: T, *, thorough: T) -> T:
    return thorough if IS_THOROUGH else usual
