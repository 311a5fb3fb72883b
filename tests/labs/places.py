#!/usr/bin/env python3
"""Lists the places in labs/ and core/judge that fail a run, and that no wrong node is recorded to reach.

A place is a call of FAIL, play_fail or one of their variants. Its name is `FILE:FUNCTION`, with `#2` for the second
call in that function, so it survives most edits. tests/wrong/LAB/places has the cheapest wrong node or row for each
place that the lab's nodes reach; `check-labs.py --record LAB` writes it, and `check-labs.py --cheapest` verifies it.
tests/wrong/commands has a dlab command for each place that only other commands or lab folders reach.
tests/wrong/excused lists the places that no test reaches, each with its reason.

usage: places.py [--all] [LAB | core/judge]...
"""
import argparse
import collections
import functools
import re
from typing import NamedTuple

import findings
import rows
from lab import ROOT
from tiers import lab_ids

SHARED = "core/judge"
WRONG = ROOT / "tests/wrong"
EXCUSED_PERCENT = 3
CALL = re.compile(r"\b(?:FAIL(?:_[A-Z_]+)?|play_fail(?:_as|_ops)?|CHECK_HERE)\(")
FUNCTION = re.compile(r"^\w[^;{}=#]*?\b(\w+)\)?\([^;{}]*\)\n\{\n.*?^\}", re.M | re.S)
HEADER = "# The cheapest wrong node or row that fails at each place. Written by `check-labs.py --record {}`.\n"


class Place(NamedTuple):
    name: str
    file: str
    lines: range

    def __str__(self):
        return f"{self.name} ({self.file}:{self.lines.start})"


class Failure(NamedTuple):
    """Of a wrong node or row."""
    place: str
    cpu: float


# --- the source ---

@functools.lru_cache(maxsize=None)
def in_file(file):
    source = (ROOT / file).read_text()
    code, found = findings.blanked(source) if CALL.search(source) else "", []
    for function in FUNCTION.finditer(code):
        for number, call in enumerate(CALL.finditer(code, function.start(), function.end()), 1):
            end = call.end() - 1 + len(findings.bracketed(code, call.end() - 1))
            name = f"{file.rpartition('/')[2]}:{function[1]}" + (f"#{number}" if number > 1 else "")
            first, last = (code.count("\n", 0, at) + 1 for at in (call.start(), end))
            found.append(Place(name, file, range(first, last + 1)))
    return found


@functools.lru_cache(maxsize=None)
def of(owner):
    """The places of a lab, or of SHARED."""
    paths = findings.sources(ROOT / SHARED) if owner == SHARED else [
        *findings.sources(ROOT / "labs" / owner), *ROOT.glob(f"labs/{owner}.c")]
    return [place for path in paths for place in in_file(str(path.relative_to(ROOT)))]


def name_of(run):
    """The place at which a run of `dlab test --json` failed, or None."""
    check = (run.get("explanation") or {}).get("check")
    return check and next((place.name for place in in_file(check["file"]) if check["line"] in place.lines), None)


# --- the record and the excuses ---

def read_pairs(file):
    lines = file.read_text().splitlines() if file.exists() else []
    return dict(line.split(maxsplit=1) for line in lines if line.strip() and not line.startswith("#"))


def recorded(lab_id):
    """The name of a wrong node or row, by place."""
    return read_pairs(WRONG / lab_id / "places")


def recorded_for(lab_id, node):
    """The place that this wrong node or row is recorded to reach, or None."""
    return next((place for place, name in recorded(lab_id).items() if name == node), None)


def commands():
    return read_pairs(WRONG / "commands")


def excuses():
    return read_pairs(WRONG / "excused")


def choose(before, failures):
    """`failures` maps the nodes that ran to their Failure, or to None. CPU times are noisy, so a recorded node keeps
    its place unless another is much cheaper."""
    chosen = {place: node for place, node in before.items() if node not in failures}
    candidates = collections.defaultdict(list)
    for node, failure in failures.items():
        if failure and failure.place:
            is_recorded = before.get(failure.place) == node
            candidates[failure.place].append((failure.cpu / 2 - 0.1 if is_recorded else failure.cpu, node))
    return {place: min(nodes)[1] for place, nodes in candidates.items()} | chosen


def record(lab_id, failures):
    names, nodes = {place.name for place in (*of(lab_id), *of(SHARED))}, rows.names_in(WRONG / lab_id)
    before = {place: node for place, node in recorded(lab_id).items() if place in names and node in nodes}
    lines = [f"{place:<50} {node}\n" for place, node in sorted(choose(before, failures).items())]
    (WRONG / lab_id / "places").write_text("".join([HEADER.format(lab_id), *lines]))


def reached(owner):
    """What reaches each place: a node of this lab, or for SHARED of any lab, or else a command."""
    labs = reversed(lab_ids()) if owner == SHARED else [owner]
    nodes = {place: f"{lab_id}/{node}" for lab_id in labs for place, node in recorded(lab_id).items()}
    return dict.fromkeys(commands(), "a command") | nodes


def missing(owner):
    known = reached(owner) | excuses()
    return [place for place in of(owner) if place.name not in known]


# --- what the suite demands ---

def how_to_record(lab_id, node=""):
    return f"tests/labs/check-labs.py --record {lab_id}" + (node and f" --only {node}")


def problems(owner):
    """Of a lab's record, or of the shared checks. This reads only files."""
    if unreached := missing(owner):
        yield from (f"no wrong node fails at {place}" for place in unreached)
        yield (f"Add a wrong node or a row that fails there (tests/README.md, \"Every check fails\"), and run "
               f"`{how_to_record('LAB' if owner == SHARED else owner)}`. If you only moved the check, just run that.")
    for name in sorted({place.name for place in of(owner)} & excuses().keys() & reached(owner).keys()):
        yield f"{reached(owner)[name]} fails at {name}, so remove its line from tests/wrong/excused"
    yield from problems_of_lists() if owner == SHARED else problems_of_record(owner)


def problems_of_record(lab_id):
    names, nodes = {place.name for place in (*of(lab_id), *of(SHARED))}, rows.names_in(WRONG / lab_id)
    for place, node in recorded(lab_id).items():
        if place not in names:
            yield (f"the check {place}, at which {node} failed, is gone. If you removed or renamed it on purpose, run "
                   f"`{how_to_record(lab_id, node)}`")
        elif node not in nodes:
            yield f"{node}, which failed at {place}, is gone. Run `{how_to_record(lab_id)}`"


def problems_of_lists():
    names = collections.Counter(place.name for owner in (*lab_ids(), SHARED) for place in of(owner))
    yield from (f"two places have the name {name}; rename a file or function" for name, n in names.items() if n > 1)
    for file, listed in ("excused", excuses()), ("commands", commands()):
        yield from (f"tests/wrong/{file} has {name}, which is gone. Rename or remove its line"
                    for name in listed if name not in names)
    if 100 * len(excuses()) > EXCUSED_PERCENT * len(names):
        yield f"{len(excuses())} of {len(names)} places are excused, which is more than {EXCUSED_PERCENT}%"


def main():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--all", action="store_true", help="list the other places too, with their nodes or excuses")
    parser.add_argument("owners", nargs="*", metavar="LAB")
    options = parser.parse_args()
    known = [*lab_ids(), SHARED]
    if set(options.owners) - set(known):
        parser.error(f"choose from {', '.join(known)}")
    counts = collections.Counter()
    for owner in options.owners or known:
        nodes, reasons = reached(owner), excuses()
        for place in of(owner):
            state = "reached" if place.name in nodes else "excused" if place.name in reasons else "missing"
            counts[state] += 1
            if options.all or state == "missing":
                print(f"{state}  {place}  {nodes.get(place.name) or reasons.get(place.name, '')}".rstrip())
    print(f"{sum(counts.values())} places:", ", ".join(f"{counts[s]} {s}" for s in ("reached", "excused", "missing")))
    return 1 if counts["missing"] else 0


if __name__ == "__main__":
    raise SystemExit(main())
