"""How many cases the slowest tests try: more with THOROUGH=1, and more again with NIGHTLY=1."""

import os
from collections.abc import Iterable

IS_NIGHTLY = os.environ.get("NIGHTLY") == "1"
IS_THOROUGH = IS_NIGHTLY or os.environ.get("THOROUGH") == "1"
FIRST_FRESH_SEED = int(os.environ.get("SEED", 1)) * 100_000


def size[T](usual: T, *, thorough: T, nightly: T | None = None) -> T:
    if IS_NIGHTLY and nightly is not None:
        return nightly
    return thorough if IS_THOROUGH else usual


def draw_seeds(usual: Iterable[int], *, thorough: int) -> list[int]:
    """Return the usual seeds. A thorough run adds fresh ones, and a nightly run ten times as many."""
    count = size(0, thorough=thorough * (10 if IS_NIGHTLY else 1))
    return [*usual, *range(FIRST_FRESH_SEED, FIRST_FRESH_SEED + count)]
