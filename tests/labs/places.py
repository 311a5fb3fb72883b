#!/usr/bin/env python3
"""Lists the places in labs/ and core/judge that fail a run, and that no wrong node is recorded to reach.

A place is a call of FAIL, of one of its variants, or of a helper that several checks fail through (failing_calls.py).
Its name is `FILE:FUNCTION`, with `#2` for the second call in that function, so it survives most edits.

tests/wrong/LAB/places has the cheapest wrong node or row for each place that the lab's nodes reach.
`check-labs.py --record LAB` writes it, and `check-labs.py --cheapest` verifies it.
tests/wrong/commands has a dlab command for each place that only other commands or lab folders reach.
tests/wrong/excused lists the places that no test reaches, each with its reason.

usage: places.py [--all] [LAB | core/judge]...
"""
import argparse
import collections
import functools
from typing import NamedTuple

import failing_calls
import findings
import rows
from lab import ROOT
from tiers import lab_ids

SHARED = "core/judge"
WRONG = ROOT / "tests/wrong"
EXCUSED_PERCENT = 3
HEADER = "# The cheapest wrong node or row that fails at each place. Written by `check-labs.py --record {}`.\n"


class Failure(NamedTuple):
    """Of a wrong node or row."""
    place: str
    cpu: float


# --- the source ---

def files_of(owner):
    paths = findings.sources(ROOT / SHARED) if owner == SHARED else [
        *findings.sources(ROOT / "labs" / owner), *ROOT.glob(f"labs/{owner}.c")]
    return [str(path.relative_to(ROOT)) for path in paths]


@functools.lru_cache(maxsize=None)
def header_macros(folder):
    return failing_calls.macros_in(findings.blanked("".join(path.read_text() for path in folder.rglob("*.h"))))


@functools.lru_cache(maxsize=None)
def source_of(file):
    path = ROOT / file
    return failing_calls.Source(file, path.read_text(), header_macros(ROOT / SHARED) | header_macros(path.parent))


@functools.lru_cache(maxsize=None)
def in_file(file):
    return list(source_of(file).places())


def of(owner):
    """The places of a lab, or of SHARED."""
    return [place for file in files_of(owner) for place in in_file(file)]


def hidden_checks(owner):
    """Any lab may call a helper of SHARED."""
    owners = [SHARED, *lab_ids()] if owner == SHARED else [owner]
    return list(failing_calls.hidden_checks([source_of(file) for one in owners for file in files_of(one)]))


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
    yield from hidden_checks(owner)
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
    hidden = sorted({problem for owner in options.owners or [SHARED] for problem in hidden_checks(owner)})
    for problem in hidden:
        print(problem)
    print(f"{sum(counts.values())} places:", ", ".join(f"{counts[s]} {s}" for s in ("reached", "excused", "missing")))
    return 1 if counts["missing"] or hidden else 0


if __name__ == "__main__":
    raise SystemExit(main())
