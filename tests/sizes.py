"""How many random cases the slowest tests try: more with THOROUGH=1, as in `tox -e thorough`."""

from __future__ import annotations

import os

IS_THOROUGH = os.environ.get("THOROUGH") == "1"
