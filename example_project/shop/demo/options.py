"""The size and timing of the demo."""

from dataclasses import dataclass
from typing import Any

QUICK: dict[str, Any] = {"orders": 60, "rows": 6000}


@dataclass(frozen=True, kw_only=True)
class Options:
    """Durations are in seconds. If `rows` is None, the whole catalogue is imported."""

    orders: int = 300
    rows: int | None = None
    slots: int = 8
    lease: int = 5
    gateway_delay: float = 0.2
    patience: float = 80.0  # How long to wait without any progress.
    workers: tuple[str, ...] = ("A", "B")
