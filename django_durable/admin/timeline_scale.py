"""The scale of a run's timeline, which is linear except that long idle periods are shortened."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import datetime
from typing import NamedTuple

WIDTH = 1000.0
LONG = 0.1  # an idle period longer than this share of the shown time is shortened
CUT = 0.04  # the share of the width that a shortened period takes


class TimeRange(NamedTuple):
    begin: datetime
    end: datetime


class TimeScale:
    """Maps a datetime to a horizontal position."""

    def __init__(self, whole: TimeRange, busy: Iterable[TimeRange]) -> None:
        worked = whole.end - whole.begin
        idle = []
        for gap in sorted(_gaps(whole, busy), key=lambda gap: gap.begin - gap.end):  # the longest first
            if gap.end - gap.begin < LONG * worked or not worked:
                break
            idle.append(gap)
            worked -= gap.end - gap.begin
        self._work_width = WIDTH * (1 - CUT * len(idle)) if worked else WIDTH
        self._worked = worked
        self._whole = whole
        self.cuts = sorted(idle)

    def at(self, instant: datetime) -> float:
        instant = min(max(instant, self._whole.begin), self._whole.end)
        passed, cut = instant - self._whole.begin, 0.0
        for gap in self.cuts:
            if instant <= gap.begin:
                break
            part = min(instant, gap.end) - gap.begin
            passed -= part
            cut += part / (gap.end - gap.begin) * (CUT * WIDTH if self._worked else WIDTH / len(self.cuts))
        return cut + (passed / self._worked * self._work_width if self._worked else 0.0)


def _gaps(whole: TimeRange, busy: Iterable[TimeRange]) -> list[TimeRange]:
    """Return the periods that no busy range covers, in order."""
    reached = whole.begin
    gaps = []
    for span in sorted([*busy, TimeRange(whole.end, whole.end)]):
        if span.begin > reached:
            gaps.append(TimeRange(reached, span.begin))
        reached = max(reached, span.end)
    return gaps
