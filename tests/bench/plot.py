# SPDX-License-Identifier: GPL-2.0
"""The sweep as SVG charts."""

import html
import math
import re
from typing import NamedTuple

from goals import View
from results import Results

WIDTH, HEIGHT = 440, 300                        # of a panel
LEFT, RIGHT, TOP, BOTTOM = 55, 100, 55, 45      # margins around its axes
LINE = 16                                       # of text
COLORS = ("#1b6ca8", "#d1495b", "#3a7d44", "#8d5fb0", "#c77f1a", "#555555")
POINT = re.compile(r"(\d+) nodes, (\d+) us, (\d+)%, depth (\d+)")


class Point(NamedTuple):
    rtt_ms: float
    value: float
    low: float                                  # of the repetitions
    high: float


Lines = dict[str, list[Point]]


class Axis(NamedTuple):
    """Values on a line of the picture, from one of its ends to the other."""

    low: float
    high: float
    start: float
    end: float

    def at(self, value: float) -> float:
        part = math.log(value / self.low) / math.log(self.high / self.low)
        return self.start + part * (self.end - self.start)


def text(x: float, y: float, words: str, more: str = "") -> str:
    return f'<text x="{x:.1f}" y="{y:.1f}" {more}>{html.escape(words)}</text>'


def decades(low: float, high: float) -> list[float]:
    """1, 2 and 5 of each power of ten in between."""
    powers = range(math.floor(math.log10(low)), math.ceil(math.log10(high)) + 1)
    return [step * 10.0**power for power in powers for step in (1, 2, 5)
            if low <= step * 10.0**power <= high]


def apart(places: list[float]) -> list[float]:
    """The same heights, moved down as far as lines of text need."""
    moved = dict.fromkeys(range(len(places)), 0.0)
    last = -math.inf
    for i in sorted(moved, key=lambda i: places[i]):
        moved[i] = last = max(places[i], last + LINE)
    return list(moved.values())


def panel(title: str, lines: Lines) -> list[str]:
    """Values by RTT, on logarithmic axes."""
    steps = sorted({point.rtt_ms for line in lines.values() for point in line})
    values = [y for line in lines.values() for point in line for y in point[1:] if y > 0]
    x_axis = Axis(steps[0], steps[-1], LEFT, WIDTH - RIGHT)
    y_axis = Axis(min(*values, max(values) / 3) / 1.2, max(values) * 1.2, HEIGHT - BOTTOM, TOP)

    def height(value: float) -> float:
        return y_axis.at(max(value, y_axis.low))

    out = [text(LEFT, TOP - 10, title, 'font-weight="bold"'),
           text((LEFT + WIDTH - RIGHT) / 2, HEIGHT - 8, "RTT, ms", 'text-anchor="middle"')]
    out += [text(x_axis.at(x), HEIGHT - BOTTOM + 18, f"{x:g}", 'text-anchor="middle"')
            for x in steps]
    for y in decades(y_axis.low, y_axis.high):
        out.append(f'<path d="M{LEFT} {y_axis.at(y):.1f}H{WIDTH - RIGHT}" stroke="#dddddd"/>')
        out.append(text(LEFT - 8, y_axis.at(y) + 4, f"{y:g}", 'text-anchor="end"'))
    labels = apart([height(line[-1].value) for line in lines.values()])
    for (name, line), color, label_y in zip(lines.items(), COLORS, labels):
        path = " ".join(f"{x_axis.at(x):.1f},{height(y):.1f}" for x, y, _, _ in line)
        out.append(f'<polyline points="{path}" fill="none" stroke="{color}" stroke-width="2"/>')
        for x, y, low, high in line:
            at = f"{x_axis.at(x):.1f}"
            out.append(f'<circle cx="{at}" cy="{height(y):.1f}" r="3" fill="{color}"/>')
            out.append(f'<path d="M{at} {height(low):.1f}V{height(high):.1f}" stroke="{color}"/>')
        out.append(text(WIDTH - RIGHT + 10, label_y + 4, name, f'fill="{color}"'))
    return out


def chart(title: str, panels: dict[str, Lines]) -> str:
    width = WIDTH * len(panels)
    out = [f'<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 {width} {HEIGHT}" '
           'font-family="sans-serif" font-size="12">',
           f'<rect width="{width}" height="{HEIGHT}" fill="white"/>',
           text(LEFT, 20, title, 'font-size="15" font-weight="bold"')]
    for i, (name, lines) in enumerate(panels.items()):
        out += [f'<g transform="translate({i * WIDTH})">', *panel(name, lines), "</g>"]
    return "\n".join([*out, "</svg>\n"])


def overall(view: View, case: str, figure: str) -> float:
    return view.pooled_rate(case) if figure == "per_s" else view(case, figure).median


def sweep(view: View, depth: int, figure: str, lossless: str | None = None) -> dict[str, Lines]:
    """A figure at each point, divided by the figure `lossless` at the same RTT without loss."""
    panels: dict[str, Lines] = {}
    for case in view.results.cases(view.scenario):
        point = POINT.fullmatch(case)
        if not point or int(point[4]) != depth:
            continue
        unit = overall(view, case.replace(f" {point[3]}%", " 0%"), lossless) if lossless else 1
        values = (view(case, figure) / unit).values
        lines = panels.setdefault(f"{point[1]} nodes", {})
        lines.setdefault(f"{point[3]}% loss", []).append(
            Point(int(point[2]) / 1000, overall(view, case, figure) / unit, min(values), max(values)))
    return panels


def plots(results: Results) -> dict[str, str]:
    """The charts by file name; none if the sweep was not measured."""
    view = View(results, "sweep")
    if not results.cases("sweep"):
        return {}
    return {
        "sweep-depth-1.svg": chart("Throughput / lossless, on a follower at depth 1",
                                   sweep(view, 1, "per_s", "per_s")),
        "sweep-latency.svg": chart("Slowest of 100 requests / lossless median, on a follower at "
                                   "depth 1", sweep(view, 1, "p999_ms", "p50_ms")),
        "sweep-depth-64.svg": chart("Commits per second, on a follower at depth 64",
                                    sweep(view, 64, "per_s")),
    }
