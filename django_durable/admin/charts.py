"""Small SVG charts and the scale of a run's timeline, made without scripts or inline styles."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from datetime import datetime
from typing import NamedTuple

from django.utils.html import format_html, format_html_join
from django.utils.safestring import SafeString

FULL_WIDTH = 1000.0
LONG = 0.1  # An idle period longer than this fraction of the displayed time is shortened.
CUT = 0.04  # the fraction of the width that a shortened period occupies

BAR_WIDTH, HEIGHT, GAP = 4, 24, 1
LEAST = 3.0  # the minimum width of a bar, so that short steps are visible
BAR_SHAPES = {"work": (1, 10), "bad": (1, 10), "open": (1, 10), "wait": (5, 2)}  # top and height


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
        self._work_width = FULL_WIDTH * (1 - CUT * len(idle)) if worked else FULL_WIDTH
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
            cut += (
                part
                / (gap.end - gap.begin)
                * (CUT * FULL_WIDTH if self._worked else FULL_WIDTH / len(self.cuts))
            )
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


class HistogramBar(NamedTuple):
    """The number of runs that ended in one time bucket, and how many of them failed."""

    ended: int
    failed: int


def bars(parts: Sequence[HistogramBar], label: str) -> SafeString:
    """Draw a histogram with the oldest bucket on the left. `label` is its text for screen readers.

    Successes are stacked on top of failures. Any count above zero gets a visible height.
    """
    most = max((part.ended for part in parts), default=0)
    good, bad, none = [], [], []
    for place, part in enumerate(parts):
        left = place * (BAR_WIDTH + GAP)
        if not part.ended:
            none.append(_rectangle(left, HEIGHT - 1, HEIGHT))
            continue
        top = HEIGHT - max(part.ended / most * HEIGHT, 2.0)
        middle = HEIGHT - max(part.failed / most * HEIGHT, 2.0) if part.failed else HEIGHT
        if part.ended > part.failed:
            good.append(_rectangle(left, min(top, middle - 0.5), middle))
        if part.failed:
            bad.append(_rectangle(left, middle, HEIGHT))
    return format_html(
        '<svg class="durable-bars" viewBox="0 0 {} {}" role="img" aria-label="{}"><title>{}</title>'
        '<path class="durable-bar-good" d="{}"></path><path class="durable-bar-bad" d="{}"></path>'
        '<path class="durable-bar-none" d="{}"></path></svg>',
        len(parts) * (BAR_WIDTH + GAP),
        HEIGHT,
        label,
        label,
        *("".join(shapes) for shapes in (good, bad, none)),
    )


def _rectangle(left: int, top: float, bottom: float) -> str:
    return f"M{left} {top:.1f}h{BAR_WIDTH}V{bottom:.1f}h-{BAR_WIDTH}z"


class TimelineBar(NamedTuple):
    """A time range on a timeline. `kind` is "work", "wait", "bad" (failed) or "open" (unfinished)."""

    begin: datetime
    end: datetime
    kind: str


def timeline(scale: TimeScale, parts: Iterable[TimelineBar]) -> SafeString:
    """Draw one row of a run's timeline. The surrounding table gives the same information as text."""
    cuts = [("durable-cut", _at(scale, gap.begin, gap.end), 0, 12) for gap in scale.cuts]
    shapes = [
        (f"durable-timeline-{part.kind}", _at(scale, part.begin, part.end), *BAR_SHAPES[part.kind])
        for part in parts
    ]
    rects = [(name, *place, top, height) for name, place, top, height in cuts + shapes]
    return format_html(
        '<svg class="durable-timeline" viewBox="0 0 {} 12" preserveAspectRatio="none" aria-hidden="true">'
        "{}</svg>",
        f"{FULL_WIDTH:.0f}",
        format_html_join("", '<rect class="{}" x="{}" width="{}" y="{}" height="{}"></rect>', rects),
    )


def _at(scale: TimeScale, begin: datetime, end: datetime) -> tuple[str, str]:
    left, right = scale.at(begin), scale.at(end)
    width = max(right - left, LEAST)
    return f"{min(left, FULL_WIDTH - width):.1f}", f"{width:.1f}"
