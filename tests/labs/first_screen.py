#!/usr/bin/env python3
"""Checks the screen on which `dlab open` shows a failed run: each marked cell is a claim of the run's finding.

check-labs.py applies this to the wrong nodes.

usage: first_screen.py RUNFILE...
"""
import contextlib
import json
import os
import pathlib
import re
import sqlite3
import subprocess
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from lab import DLAB

SIZES = ("80x24", "100x30")
CELL = re.compile(r"▶ +(?P<wrong>[^▶◀]*?) +◀|(?<!\S)\[ +(?P<other>.*?) +\](?!\S)")


def stored_finding(path):
    with contextlib.closing(sqlite3.connect(f"file:{path}?mode=ro", uri=True)) as db:
        row = db.execute("SELECT value FROM meta WHERE key = 'explanation'").fetchone()
    return json.loads(row[0]).get("finding", {}) if row and row[0] else {}


def first_screen(path, size):
    env = {**os.environ, "LC_ALL": "C.UTF-8"}
    return subprocess.run([DLAB, "open", str(path), "--size", size, "--still", "-"], env=env, check=True,
                          capture_output=True, encoding="utf-8", timeout=120).stdout.splitlines()


def picture_of(screen):
    """The picture's title and its other lines, up to the events and fields below it."""
    seen = next((i for i, line in enumerate(screen) if line.startswith(" seen ")), len(screen))
    title = next((i + 1 for i in range(seen, len(screen) - 2) if not screen[i].strip()), None)
    if title is None or not re.match(r" [^ >]", screen[title]):
        return "", []
    is_wrapped = "─" not in screen[title] and "─" in screen[title + 1]
    rest = screen[title + 1 + is_wrapped:-2]
    end = next((k for k, row in enumerate(rest) if re.match(r".[> ] *\d* +\d+\.\d{3} s ", row)), len(rest))
    return screen[title], rest[:end]


def says(cell, claim, subject):
    """A cell may be shortened, and may name the subject."""
    names = "it", subject.get("name", ""), f"{subject.get('kind')} {subject.get('name')}"
    forms = [re.sub(r"\bit\b", name.replace("\\", "\\\\"), claim["says"], count=1) for name in names]
    return any(form.strip().startswith(cell.removesuffix("…").rstrip()) for form in forms)


def marked_cells(lines):
    for line in lines:
        for cell in CELL.finditer(line):
            yield line.split()[0].rstrip(","), cell  # "n2, isolated"


def picture_problems(screen, finding):
    claims, subject = finding.get("claims", []), finding.get("subject", {})
    title, lines = picture_of(screen) if claims else ("", [line for line in screen if "◀" in line])
    is_lab_table = bool(subject.get("name")) and bool(lines) and bool(lines[0].strip()) and not CELL.search(lines[0])
    shown = []
    for node, cell in marked_cells(lines):
        wrong, text = cell["wrong"] is not None, cell["wrong"] or cell["other"]
        matching = [c for c in claims if c["node"] == node and c["wrong"] == wrong and
                    (is_lab_table or says(text, c, subject))]
        shown += matching
        if not matching:
            yield f"the marked cell {cell[0]!r} of {node} is no claim"
        if is_lab_table and lines[0][cell.start():cell.end()].strip() != subject["name"]:
            yield f"the marked cell {cell[0]!r} of {node} is not in the column {subject['name']}"
    for claim in claims:
        if claim not in shown and (claim["wrong"] or not is_lab_table):
            yield f"the picture {title.strip(' ─')!r} lacks the claim that {claim['node']} {claim['says']}"


def problems(path, sizes=SIZES):
    """Returns a sentence for each fault of a failed run's first screen."""
    finding, found = stored_finding(path), []
    for size in sizes:
        screen = first_screen(path, size)
        faults = list(picture_problems(screen, finding))
        if not screen[2].startswith("  ✗ "):
            faults.append("it does not begin with the rule")
        if not any(line.startswith(" seen ") for line in screen):
            faults.append("it does not say what was seen")
        found += [f"the first screen at {size}: {fault}" for fault in faults]
    return found


if __name__ == "__main__":
    all_problems = [f"{path}: {problem}" for path in sys.argv[1:] for problem in problems(path)]
    print("\n".join(all_problems) or f"{len(sys.argv) - 1} screens are right")
    sys.exit(bool(all_problems))
