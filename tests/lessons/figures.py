#!/usr/bin/env python3
"""Draws the lessons' figures from runs on sim, as stages/STAGE/LAB/figures/NAME.svg and NAME.txt.

usage: figures.py [--check] [LAB...]       --check compares instead of writing
       figures.py --events LAB NAME        lists the events between the figure's start and end
"""
import json
import sys
import tempfile
from pathlib import Path
from types import SimpleNamespace

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import tally
from diagram_svg import as_svg
from diagram_text import as_text
from lesson_kit import Mistake, declarations, declared_labs, lesson_folder, run_figure
from sequence_diagram import Diagram, choose_rows

ROWS_MAX = 26


def events_of(lab, figure):
    with tempfile.TemporaryDirectory() as folder:
        _, *lines = run_figure(Path(folder), lab, figure)
    bodies = {}
    for line in lines:
        if "msg" in line:
            line["body"] = bodies.setdefault(line["msg"], line.get("body", {})) | line.get("body", {})
        defaults = {"src": None, "dst": None, "type": None, "body": {}, "text": "", "why": "", "copy": False,
                    "msg": None}
        yield SimpleNamespace(**{**defaults, **line, "t": line["t_ns"] / 1e9})


def draw(lab, figure):
    rows, down = choose_rows(list(events_of(lab, figure)), figure)
    if not 2 <= len(rows) <= ROWS_MAX:
        raise Mistake(f"{figure.name} has {len(rows)} rows, and needs 2 to {ROWS_MAX}")
    used = {lane for row in rows for lane in (row.src, row.dst, *row.cells) if lane}
    lanes = figure.lanes or sorted(used, key=lambda lane: (lane[0] != "c", lane[0] != "n", len(lane), lane))
    if used - set(lanes):
        raise Mistake(f"{figure.name} has rows for {', '.join(sorted(used - set(lanes)))}, but no lane")
    diagram = Diagram(rows, {lane: (figure.names or {}).get(lane, lane) for lane in lanes}, down, figure.legend)
    return {".txt": as_text(diagram), ".svg": as_svg(diagram, f"{lab}: {figure.name.replace('-', ' ')}")}


def update(lab, figure, check):
    for ending, content in draw(lab, figure).items():
        path = lesson_folder(lab) / "figures" / (figure.name + ending)
        if not check:
            path.parent.mkdir(exist_ok=True)
            path.write_text(content)
        elif not path.exists() or path.read_text() != content:
            raise Mistake(f"{path.name} differs from its run: run `make pictures`, and check the lesson's text")


def list_events(lab, name):
    figure = next(figure for figure in declarations(lab)[1] if figure.name == name)
    for e in events_of(lab, figure):
        if figure.start <= e.t <= figure.end and e.kind not in ("send", "arm", "ready"):
            print(e.seq, f"{e.t:.4f}", e.kind, e.src or "", e.dst or "", e.why or e.text,
                  json.dumps(e.body, separators=(",", ":"))[:160] if e.body else "")


def main():
    if sys.argv[1:2] == ["--events"]:
        sys.exit(list_events(*sys.argv[2:]))
    for lab in [word for word in sys.argv[1:] if word != "--check"] or declared_labs():
        for figure in declarations(lab)[1]:
            tally.attempt(f"{lab} {figure.name}", update, lab, figure, "--check" in sys.argv)
    tally.finish()


if __name__ == "__main__":
    main()
