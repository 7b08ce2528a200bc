"""Draws benchmark results as a small SVG line chart with logarithmic axes."""

import math
from collections.abc import Collection, Iterator, Mapping
from html import escape

WIDTH, HEIGHT = 640, 280
LEFT, RIGHT, TOP, BOTTOM = 72, 470, 48, 226  # the edges of the plot
COLORS = ("#2563eb", "#c2410c")


class Axis:
    """A logarithmic scale between two pixel positions, rounded out to powers of ten."""

    def __init__(self, values: Collection[float], start: int, end: int) -> None:
        self.low, self.high = math.floor(math.log10(min(values))), math.ceil(math.log10(max(values)))
        self.start, self.end = start, end
        self.ticks = [10**power for power in range(self.low, self.high + 1)]

    def locate(self, value: float) -> int:
        fraction = (math.log10(value) - self.low) / (self.high - self.low)
        return round(self.start + fraction * (self.end - self.start))


def draw_chart(title: str, x_label: str, lines: Mapping[str, Mapping[int, float]]) -> str:
    """Draw two named lines. The chart has its own background, so it is legible on a dark page too."""
    x = Axis([size for line in lines.values() for size in line], LEFT, RIGHT)
    y = Axis([value for line in lines.values() for value in line.values()], BOTTOM, TOP)
    parts = [
        f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {WIDTH} {HEIGHT}" width="{WIDTH}"'
        f' height="{HEIGHT}" font-family="system-ui, sans-serif" font-size="13" fill="#334155">',
        f"<title>{escape(title)}</title>",
        f'<rect width="{WIDTH}" height="{HEIGHT}" rx="8" fill="#fff"/>',
        f'<text x="16" y="26" font-size="15" font-weight="600">{escape(title)}</text>',
        f'<text x="{(LEFT + RIGHT) // 2}" y="{BOTTOM + 42}" text-anchor="middle">{escape(x_label)}</text>',
        *_draw_grid(x, y),
    ]
    for (name, line), color in zip(lines.items(), COLORS, strict=True):
        parts += _draw_line(name, line, color, x, y)
    return "\n  ".join(parts) + "\n</svg>\n"


def _draw_grid(x: Axis, y: Axis) -> Iterator[str]:
    for tick in x.ticks:
        yield f'<path d="M{x.locate(tick)} {TOP}V{BOTTOM}" stroke="#e2e8f0"/>'
        yield f'<text x="{x.locate(tick)}" y="{BOTTOM + 20}" text-anchor="middle">{tick:,}</text>'
    for tick in y.ticks:
        yield f'<path d="M{LEFT} {y.locate(tick)}H{RIGHT}" stroke="#e2e8f0"/>'
        yield f'<text x="{LEFT - 8}" y="{y.locate(tick) + 4}" text-anchor="end">{tick:,}</text>'


def _draw_line(name: str, line: Mapping[int, float], color: str, x: Axis, y: Axis) -> Iterator[str]:
    points = [(x.locate(size), y.locate(value)) for size, value in sorted(line.items())]
    path = " ".join(f"{left},{top}" for left, top in points)
    yield f'<polyline points="{path}" fill="none" stroke="{color}" stroke-width="2"/>'
    for left, top in points:
        yield f'<circle cx="{left}" cy="{top}" r="3" fill="{color}"/>'
    left, top = points[-1]
    yield f'<text x="{left + 10}" y="{top - 3}" fill="{color}">{escape(name)}</text>'
    yield f'<text x="{left + 10}" y="{top + 13}" fill="{color}">{line[max(line)]:,.0f}</text>'
