"""Controls how many notifications a test may send."""

from collections import defaultdict

import pytest

from django_durable.database import notifications


def allow_notifications(monkeypatch: pytest.MonkeyPatch, per_second: int = notifications.PER_SECOND) -> None:
    """Give every subject a new throttle, whatever earlier tests have sent."""
    monkeypatch.setattr(notifications, "_throttles", defaultdict(lambda: notifications.Throttle(per_second)))
