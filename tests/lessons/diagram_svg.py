"""Draws a sequence diagram as an SVG that fits a phone's screen.

Each row gets the height of its words, plus space in proportion to the time since the row before. An arrow runs from
the moment when its message was sent to the moment when it arrived.
"""
import math
import re
from html import escape
from itertools import groupby

WIDTH, ZOOM = 420, 1.2  # ZOOM enlarges it where there is room
FONT, SMALL_FONT, LINE, PAD, CELL_HEIGHT = 14, 13, 16, 8, 18
TIME_HEIGHT, PAUSE_MAX = 200, 110  # the height of all pauses between rows, and of one
LANES_WIDTH = 150
TONES = ("#f6f8fa", "#b6e3ff", "#ffd8b5", "#aceebb", "#ecd8ff")
STYLE = (f"text{{font:{FONT}px sans-serif;fill:#1f2328}}.time,.legend,.cell,.title{{font-size:{SMALL_FONT}px}}"
         ".time,.legend{fill:#59636e}.time{text-anchor:end}.cell,.title{text-anchor:middle}.title{font-weight:bold}"
         "path,circle{stroke-width:1.5;stroke-linejoin:round}.leader{stroke:#e4e8ec;stroke-width:1}"
         ".up{stroke:#afb8c1;stroke-width:2}.down{stroke:#d8dee4;stroke-dasharray:2 5}"
         ".paused{stroke:#8c959f;stroke-width:7;stroke-dasharray:2 3}.bar{stroke:#6fdd8b;stroke-width:9}"
         ".plain{stroke:#0550ae;fill:#0550ae}.fault{stroke:#6e7781;fill:#6e7781}"
         ".delayed{stroke:#9a5200;fill:#9a5200;stroke-width:2.2}.marked{stroke:#cf222e;fill:#cf222e;stroke-width:2.2}"
         "text.delayed,text.marked{stroke:none}text.marked{font-weight:bold}")


def text_width(words, size=FONT, bold=False):
    """An estimate for DejaVu Sans, which is wider than the other common fonts."""
    ems = sum(.32 if c in " \N{NO-BREAK SPACE}ijl.,:;'|" else .41 if c in "frt()[]-" else .95 if c in "mwMW%" else
              .84 if c in "=+<>" else .72 if c.isupper() else .63 for c in words)
    return ems * size * (1.14 if bold else 1)


def wrap(words, width, size=FONT, bold=False):
    lines = []
    for word in filter(None, re.split("(?<! =) (?!= )", words)):
        if lines and text_width(f"{lines[-1]} {word}", size, bold) <= width:
            lines[-1] += f" {word}"
        else:
            lines.append(word)
    return lines


def cell_width(words):
    return round(text_width(words, SMALL_FONT)) + 6


def cells_offset(row):
    return CELL_HEIGHT - 2 if row.cells_below() else 0


def shares_line(row, before):
    """Equal messages that leave or arrive together are drawn at one height."""
    same = (row.at.ms, row.label, row.marked) == (before.at.ms, before.label, before.marked)
    return same and (row.delayed or (row.dst and before.dst and (row.src, row.dst) != (before.src, before.dst)))


class Layout:
    def __init__(self, diagram):
        self.rows = diagram.rows
        self.place_lanes(diagram)
        self.lines = [wrap(row.label, WIDTH - 4 - self.label_x, bold=row.marked) for row in self.rows]
        self.heights = [PAD + max(LINE * (len(lines) + (row.gauge is not None)), LINE + cells_offset(row))
                        for row, lines in zip(self.rows, self.lines)]
        for i in range(1, len(self.rows)):
            if shares_line(self.rows[i], self.rows[i - 1]):
                self.lines[i - 1], self.heights[i - 1] = [], 0
        self.place_rows()

    def place_lanes(self, diagram):
        lanes = list(diagram.titles)
        widths = [text_width(title, SMALL_FONT, bold=True) for title in diagram.titles.values()]
        cells = [max(sum(cell_width(words) for words, _ in row.cells.get(lane, ())) for row in self.rows)
                 for lane in lanes]
        gap = min(LANES_WIDTH // max(len(lanes) - 1, 1), 100 if len(lanes) < 3 else 64)
        self.time_x = 4 + round(max(text_width(time, SMALL_FONT) for time in ("ms", *diagram.times())))
        left = self.time_x + 6 + round(max(widths[0], cells[0]) / 2)
        self.x = {lane: left + i * gap for i, lane in enumerate(lanes)}
        self.label_x = self.x[lanes[-1]] + max(14, cells[-1] // 2 + 6)
        raised = [False]  # a title that would touch its neighbour goes on another line
        for a, b in zip(widths, widths[1:]):
            raised.append(not raised[-1] and (a + b) / 2 + 3 > gap)
        self.top = 28 + LINE * any(raised)
        self.title_y = [self.top - 8 - LINE * up for up in raised]

    def place_rows(self):
        """`marks` gets the time and height of the first departure, of each row and of the last arrival."""
        first = min(row.sent or row.at for row in self.rows)
        last = max(row.arrived or row.at for row in self.rows)
        scale = TIME_HEIGHT / max(last.ms - first.ms, 1)
        self.marks, self.y = [(first, self.top + 6)], []
        top = self.top + 4
        for row, height in zip(self.rows, self.heights):
            top += min(round(scale * (row.at.ms - self.marks[-1][0].ms)), PAUSE_MAX)
            self.y.append(top + (PAD + LINE) // 2)
            self.marks.append((row.at, self.y[-1]))
            top += height
        self.bottom = top + round(scale * (last.ms - self.rows[-1].at.ms)) + 4
        if last > self.rows[-1].at:
            self.marks.append((last, self.bottom - 4))

    def y_at(self, moment):
        before, top = [mark for mark in self.marks if mark[0] <= moment][-1]
        if before.ms == moment.ms:
            return top
        after, bottom = next(mark for mark in self.marks if mark[0] > moment)
        return round(top + (bottom - top) * (moment.ms - before.ms) / (after.ms - before.ms))

    def ends(self, row):
        """A message that takes no time is level with its row."""
        sent, arrived = (row.at if moment.ms == row.at.ms else moment for moment in (row.sent, row.arrived))
        if arrived != row.at:
            arrived = next((moment for moment, _ in self.marks if moment.ms == arrived.ms), arrived)
        return self.x[row.src], self.y_at(sent), self.x[row.dst], self.y_at(arrived)


def text(x, y, words, look=""):
    attribute = f' class="{look}"' if look else ""
    return f'<text{attribute} x="{x}" y="{y}">{escape(words)}</text>'


def cross(x, y, look):
    return f'<path class="{look}" d="M{x - 5} {y - 5}l10 10m0 -10l-10 10"/>'


def arrow(x1, y1, x2, y2, look, lost):
    if lost:
        x2 -= 13 if x2 > x1 else -13
        return f'<path class="{look}" stroke-dasharray="4 3" d="M{x1} {y1}L{x2} {y2}"/>' + cross(x2, y2, look)
    angle = round(math.degrees(math.atan2(y2 - y1, x2 - x1)))
    return (f'<path class="{look}" d="M{x1} {y1}L{x2} {y2}"/>'
            f'<path class="{look}" transform="translate({x2} {y2})rotate({angle})" d="M-1 0l-8 -3v6z"/>')


def emphasis(row):
    return "marked" if row.marked else "delayed" if row.delayed else ""


def symbol(layout, row, y):
    crossed = row.lost or row.lifelines.get(row.src) == "down"
    look = emphasis(row) or ("fault" if crossed or row.src is None else "plain")
    if row.src is None:
        return f'<path class="{look}" stroke-dasharray="6 4" d="M{layout.time_x + 6} {y}H{layout.label_x - 5}"/>'
    if row.dst:
        return arrow(*layout.ends(row), look, row.lost)
    x = layout.x[row.src]
    return cross(x, y, look) if crossed else f'<circle class="{look}" cx="{x}" cy="{y}" r="3.5"/>'


def backgrounds(layout):
    for row, y, height in zip(layout.rows, layout.y, layout.heights):
        if row.marked and height:
            yield f'<rect y="{y - (PAD + LINE) // 2}" width="{WIDTH}" height="{height - 1}" fill="#ffebe9"/>'
        yield f'<path class="leader" d="M{layout.time_x + 4} {y}H{layout.label_x - 3}"/>'


def lifelines(layout, states):
    edges = [layout.top, *layout.y, layout.bottom]
    for lane, x in layout.x.items():
        first = 0
        for state, run in groupby(each[lane] for each in states):
            last = first + len(list(run))
            yield f'<path class="{state}" d="M{x} {edges[first]}V{edges[last]}"/>'
            first = last


def boxes(centre, y, cells):
    x = centre - sum(cell_width(words) for words, _ in cells) // 2
    for words, tone in cells:
        yield (f'<rect x="{x}" y="{y - CELL_HEIGHT // 2}" width="{cell_width(words)}" height="{CELL_HEIGHT}" rx="2" '
               f'fill="{TONES[tone % len(TONES)]}" stroke="#59636e"/>')
        yield text(x + cell_width(words) / 2, y + 4.5, words, "cell")
        x += cell_width(words)


def annotations(layout, times):
    for row, y, lines, time in zip(layout.rows, layout.y, layout.lines, times):
        if time:
            yield text(layout.time_x, y + 5, time, "time")
        yield from (text(layout.label_x, y + 5 + i * LINE, line, emphasis(row)) for i, line in enumerate(lines))
        for lane, cells in row.cells.items():
            yield from boxes(layout.x[lane], y + cells_offset(row), cells or [(" ", 0)])
        if row.gauge:
            width = (WIDTH - 8 - layout.label_x) * row.gauge // max(other.gauge or 0 for other in layout.rows)
            top = y - 5 + LINE * len(lines)
            yield f'<rect x="{layout.label_x}" y="{top}" width="{width}" height="11" fill="#8250df"/>'


def as_svg(diagram, title):
    layout, legend = Layout(diagram), wrap(diagram.legend, WIDTH - 16, SMALL_FONT)
    height = layout.bottom + (LINE * len(legend) + 12 if legend else 4)
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{WIDTH * ZOOM:.0f}" height="{height * ZOOM:.0f}" '
        f'viewBox="0 0 {WIDTH} {height}">',
        f"<title>{escape(title)}</title>", f"<style>{STYLE}</style>", '<rect width="100%" height="100%" fill="#fff"/>',
        *backgrounds(layout), *lifelines(layout, diagram.lifelines()),
        text(layout.time_x, layout.top - 8, diagram.unit(), "time"),
        *(text(layout.x[lane], y, name, "title") for (lane, name), y in zip(diagram.titles.items(), layout.title_y)),
        *(symbol(layout, row, y) for row, y in zip(layout.rows, layout.y)),
        *annotations(layout, diagram.times()),
        *(text(8, layout.bottom + 3 + LINE * i, line, "legend") for i, line in enumerate(legend, 1)), "</svg>\n"])
