"""A monotonic clock that moves only when a test moves it, so that the speed of the machine does not count."""

import pytest


class StillClock:
    """Takes the place of `time` in the named modules of the package; all others keep the real clock."""

    def __init__(self, monkeypatch: pytest.MonkeyPatch, *modules: str) -> None:
        self.now = 0.0
        for module in modules:
            monkeypatch.setattr(f"django_durable.{module}.time", self)

    def monotonic(self) -> float:
        return self.now
