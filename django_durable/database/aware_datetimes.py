"""Makes datetimes aware, as Django returns naive ones when USE_TZ is off."""

from __future__ import annotations

from datetime import datetime

from django.utils import timezone


def aware(instant: datetime) -> datetime:
    """Attach the project's time zone to a naive datetime."""
    if timezone.is_aware(instant):
        return instant
    return timezone.make_aware(instant, timezone.get_default_timezone())
