#!/usr/bin/env python3
"""Checks the hours in the manual's syllabus against the references, and that each lab has a reading for `dlab plan`.

usage: syllabus.py [--write]      --write updates the hours
"""
import json
import pathlib
import re
import sys

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import tally
from lesson_kit import ROOT, dlab, lesson_folder

PAGE = ROOT / "stages/manual/course.md"
DOCSTRING = re.compile(r'^[ \t]*""".*?""".*?$', re.M | re.S)


def hours_of(lab):
    """As in core/learner/progress/plan.c."""
    source = DOCSTRING.sub("", "".join(path.read_text() for path in ROOT.glob(f"solutions/{lab}/python/*.py")))
    return 1 + sum(bool(line.strip()) and not line.strip().startswith("#") for line in source.splitlines()) / 20


def hours_of_work(labs, cell):
    """A cell such as "`echo`; `raft`: elect, log". Parts share a lab's hours by their points."""
    total = 0
    for lab, parts in re.findall(r"`([\w-]+)`(?:: ([^;]+))?", cell):
        points = {part["id"]: part["points"] for part in labs[lab]["parts"]}
        total += hours_of(lab) * (sum(points[part] for part in parts.strip().split(", ")) / 100 if parts else 1)
    return total


def stage_rows(labs):
    for stage in sorted({lab["stage"] for lab in labs.values()}):
        cells = (", ".join(f"`{name}` {hours_of(name):.0f}" for name, lab in labs.items()
                           if (lab["stage"], lab["elective"]) == (stage, elective)) for elective in (False, True))
        yield f"| {stage} | {' | '.join(cells)} |\n"
    totals = (sum(hours_of(name) for name in labs if labs[name]["elective"] == elective) for elective in (False, True))
    yield f"| All | {' | '.join(f'{total:.0f}' for total in totals)} |\n"


def updated(text, labs):
    text = re.sub(r"(\| Electives \|\n\|[-|]+\n)(?:\|.*\n)*", lambda m: m[1] + "".join(stage_rows(labs)), text)
    return re.sub(r"^(\| \d+ \| [^|`]+ \| ([^|]+) \|) \d+ \|$",
                  lambda m: f"{m[1]} {hours_of_work(labs, m[2]):.0f} |", text, flags=re.M)


def problems(text, labs):
    if text != updated(text, labs):
        yield "the hours are outdated: run tests/lessons/syllabus.py --write"
    courses = re.findall(r"^### A course of.*?(?=^#|\Z)", text, re.M | re.S)
    if not courses:
        yield "the page has no sample course"
    for course in courses:
        done = set()
        for lab in re.findall(r"`([\w-]+)`", "".join(re.findall(r"^\|.*", course, re.M))):
            yield from (f"{lab} comes before {needed}" for needed in set(labs[lab]["prerequisites"]) - done)
            done.add(lab)
    for lab in labs:
        readings = (lesson_folder(lab).parent / "README.md").read_text().partition("## Further reading")[2]
        if f"`{lab}`" not in readings.partition("\n## ")[0]:
            yield f"no reading of its stage names {lab}"


def main():
    labs = {lab["id"]: lab for lab in json.loads(dlab(ROOT, "list", "--json").stdout)["labs"]}
    if "--write" in sys.argv:
        PAGE.write_text(updated(PAGE.read_text(), labs))
    found = list(problems(PAGE.read_text(), labs))
    tally.check(PAGE.name, not found, "\n".join(found))
    tally.finish()


if __name__ == "__main__":
    main()
