"""How many cases the slowest tests try: more with THOROUGH=1."""

import os

IS_THOROUGH = os.environ.get("THOROUGH") == "1"


def size[T](usual: T, *, thorough: T) -> T:
    return thorough if IS_THOROUGH else usual
