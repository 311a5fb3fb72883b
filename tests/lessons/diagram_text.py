"""Draws a sequence diagram for the terminal. A delayed message runs down beside its sender until it arrives."""
import textwrap

WIDTH = 76  # the terminal indents code by 4 columns
GAUGE_WIDTH = 30
LIFELINE = {"up": "│", "down": " ", "paused": "┊", "bar": "┃"}


def boxed(cells):
    return "[" + " ".join(text for text, _ in cells) + "]"


def direction(row, column):
    return 1 if column[row.dst] > column[row.src] else -1


def background(column, lifelines, in_flight):
    line = [" "] * (max(column.values()) + 1)
    for lane, x in column.items():
        line[x] = LIFELINE[lifelines[lane]]
    for message in in_flight:
        line[column[message.src] + direction(message, column)] = "╎"
    return line


def draw_arrow(line, row, column):
    a, b, step = column[row.src], column[row.dst], direction(row, column)
    for x in range(a + step, b - step, step):
        line[x] = "─"
    if row.delayed:
        line[a + step] = "╰" if step > 0 else "╯"
    else:
        line[a] = "├" if step > 0 else "┤"
    line[b - step] = "x" if row.lost else "▶" if step > 0 else "◀"


def drawing(row, column, lifelines, in_flight):
    line = background(column, lifelines, in_flight)
    if row.src is None:
        return "┄" * len(line)
    a = column[row.src]
    if row.dst:
        draw_arrow(line, row, column)
    else:
        line[a] = "x" if row.lost or row.lifelines.get(row.src) == "down" else "●"
    for step in (direction(message, column) for message in in_flight if message.sent == row.at):
        line[a], line[a + step] = "├╮" if step > 0 else "┤╭"
    return "".join(line)


def with_cells(line, row, column):
    for lane, cells in row.cells.items():
        line = line[:column[lane]] + boxed(cells) + line[column[lane] + len(boxed(cells)):]
    return line


def as_text(diagram):
    rows, titles, times = diagram.rows, diagram.titles, diagram.times()
    boxes = [boxed(cells) for row in rows for cells in row.cells.values()]
    gap = max(5 if len(titles) < 6 else 4, *(len(text) + 1 for text in (*titles.values(), *boxes)))
    column = {lane: i * gap for i, lane in enumerate(titles)}
    width = max(len(with_cells(" " * (max(column.values()) + 1), row, column)) for row in rows)
    margin = max(2, *map(len, times))
    lines = [f"{diagram.unit():>{margin}}  " + "".join(title.ljust(gap) for title in titles.values())]
    for time, row, lifelines in zip(times, rows, diagram.lifelines()[1:]):
        in_flight = [other for other in rows if other.delayed and other.dst and other.sent <= row.at < other.at]
        plain = "".join(background(column, lifelines, in_flight))
        first, *rest = textwrap.wrap(row.label, WIDTH - margin - width - 5, break_on_hyphens=False)
        if row.gauge:
            rest.append("█" * round(GAUGE_WIDTH * row.gauge / max(other.gauge or 0 for other in rows)))
        line = drawing(row, column, lifelines, in_flight)
        line = line if row.cells_below() else with_cells(line, row, column)
        lines.append(f"{time:>{margin}}  {line:{width}} {' !'[row.marked]} {first}")
        lines += [f"{'':>{margin}}  {plain:{width}}   {more}" for more in rest]
        if row.cells_below():
            lines.append(f"{'':>{margin}}  {with_cells(plain, row, column)}")
    if diagram.legend:
        lines += ["", *textwrap.wrap(diagram.legend, WIDTH)]
    return "".join(line.rstrip().replace("\N{NO-BREAK SPACE}", " ") + "\n" for line in lines)
