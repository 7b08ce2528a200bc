"""Draws the timeline of a run as SVG, without scripts or inline styles."""

import math
from collections.abc import Iterable
from datetime import datetime, timedelta
from typing import NamedTuple

from django.utils.html import format_html
from django.utils.safestring import SafeString

FULL_WIDTH = 1000.0
HEIGHT = 12
MIN_BAR_WIDTH = 5.0  # keeps short steps visible
# Idle periods up to this length are never shortened. If the rest of the timeline is shorter than this, it
# gets proportionally less than WORK_SHARE of the width.
SHORT = timedelta(seconds=2)
WORK_SHARE = 0.7  # the fraction of the width that work may take if idle periods are shortened

BUSY = frozenset({"work", "bad", "open"})
RECTANGLE = '<rect class="durable-timeline-{}" x="{}" width="{}" y="{}" height="{}"></rect>'


class TimeRange(NamedTuple):
    begin: datetime
    end: datetime

    @property
    def length(self) -> timedelta:
        return self.end - self.begin


class TimelineBar(NamedTuple):
    """A time range on a timeline.

    Work is drawn as a thick bar of the kind "work", "bad" (failed) or "open" (in progress). Waiting is a thin
    bar of the kind "wait", "waiting" (in progress) or "retry" (between attempts).
    """

    begin: datetime
    end: datetime
    kind: str

    @property
    def is_busy(self) -> bool:
        return self.kind in BUSY


class TimeScale:
    """Maps a datetime to a horizontal position.

    The scale is linear, except that idle periods are shortened if they are longer than all the work together.
    That keeps the steps around a three-day sleep readable.
    """

    def __init__(self, whole: TimeRange, busy: Iterable[TimeRange]) -> None:
        gaps = _find_gaps(whole, busy)
        worked = whole.length - sum((gap.length for gap in gaps), timedelta())
        self.cuts = [gap for gap in gaps if gap.length > max(worked, SHORT)]
        self._whole = whole
        self._linear = whole.length - sum((gap.length for gap in self.cuts), timedelta())
        self._linear_width = FULL_WIDTH * (WORK_SHARE * min(self._linear / SHORT, 1) if self.cuts else 1)
        weights = [math.log(gap.length.total_seconds()) for gap in self.cuts]
        self._cut_widths = [(FULL_WIDTH - self._linear_width) * each / sum(weights) for each in weights]

    def locate(self, instant: datetime) -> float:
        instant = min(max(instant, self._whole.begin), self._whole.end)
        passed, position = instant - self._whole.begin, 0.0
        for gap, width in zip(self.cuts, self._cut_widths, strict=True):
            if instant <= gap.begin:
                break
            part = min(instant, gap.end) - gap.begin
            passed -= part
            position += part / gap.length * width
        return position + (passed / self._linear * self._linear_width if self._linear else 0.0)


def _find_gaps(whole: TimeRange, busy: Iterable[TimeRange]) -> list[TimeRange]:
    """Return the periods that no busy range covers, in order."""
    reached = whole.begin
    gaps = []
    for span in sorted([*busy, TimeRange(whole.end, whole.end)]):
        if span.begin > reached:
            gaps.append(TimeRange(reached, span.begin))
        reached = max(reached, span.end)
    return gaps


def draw_timeline(scale: TimeScale, bars: Iterable[TimelineBar]) -> SafeString:
    """Draw one row of a run's timeline. The surrounding table gives the same information as text."""
    shapes = []
    for bar in sorted(bars, key=lambda bar: bar.is_busy):
        left = scale.locate(bar.begin)
        width = max(scale.locate(bar.end) - left, MIN_BAR_WIDTH)
        top, height = (0, HEIGHT) if bar.is_busy else (4, 4)
        left = min(left, FULL_WIDTH - width)
        shapes.append(format_html(RECTANGLE, bar.kind, f"{left:.1f}", f"{width:.1f}", top, height))
    return format_html(
        '<svg class="durable-timeline" viewBox="0 0 {} {}" preserveAspectRatio="none" aria-hidden="true">'
        "{}</svg>",
        f"{FULL_WIDTH:.0f}",
        HEIGHT,
        SafeString("".join(shapes)),
    )
