#!/usr/bin/env python3
"""The long search for a right node that fails: thousands of storms, and many seeds of every other test, for each solution and
for each node that is right in another way (tests/right). It takes hours, and goes on where it was stopped: what has passed on
the same sources is counted in build/soak.json.

usage: soak.py [--storms N] [--seeds N] [--minutes M] [--nodes PART] [LAB...]      ends with a line `N passed, N failed`
"""
import argparse
import json
import os
import pathlib
import re
import sys
import time

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import tally
from job import Job
from lab import DLAB, ROOT, Lab
from soak_progress import Progress

COUNTED = ROOT / "build" / "soak.json"
PIECES = {"storms": 200, "seeds": 10}  # of one node at a time, so that all get their turn
LANGUAGE = {".c": "c", ".py": "python"}


def nodes_of(lab):
    """Their names, how they are built, and which part of the lab they are for."""
    for language in ("c", "go", "python"):
        source = ROOT / "solutions" / lab.id / language
        if source.is_dir():
            yield f"{lab.id}/{language}", language, source, None
    for path in sorted((ROOT / "tests/right" / lab.id).glob("*.*")):
        if path.suffix in LANGUAGE:
            part = re.search(r"^\W+part: *([\w-]+)", path.read_text(), re.M)
            yield f"{lab.id}/{path.name}", LANGUAGE[path.suffix], path, part and part[1]


class Search:
    def __init__(self, lab, name, command, part):
        self.lab, self.name, self.command = lab, name, command
        tests = lab.tests_of(part)
        self.tests = {"storms": [t for t in tests if t == "storm"], "seeds": [t for t in tests if t != "storm"]}

    def play(self, what, first):
        """The next piece: the job, which says what failed."""
        words = [word for test in self.tests[what] for word in ("-t", test)]
        return self.lab.grade(what, self.command, *words, "--jobs", str(len(os.sched_getaffinity(0))), "--seed", str(first),
                              "--seeds", str(PIECES[what]))


def searches(options):
    for row in json.loads(Job([DLAB, "list", "--json"]).text)["labs"]:
        lab = Lab(row)
        if options.labs and lab.id not in options.labs:
            continue
        for name, language, source, part in nodes_of(lab):
            if options.nodes in name:
                yield Search(lab, name, lab.build(language, source)[0], part)


def search(open_ones, what, most, end, progress):
    """One piece of each in turn, until all have `most` seeds or the time is over. Yields the names of those that failed."""
    open_ones = [one for one in open_ones if one.tests[what]]
    while open_ones and time.monotonic() < end:
        one = open_ones.pop(0)
        count = progress.done.get(one.name, dict.fromkeys(PIECES, 0))
        if count[what] >= most:
            continue
        job = one.play(what, 1 + count[what])
        if job.status:
            print(f"  FAILED {one.name}\n{job.text[-3000:]}", flush=True)
            yield one.name
        else:
            progress.save(one.name, {**count, what: count[what] + PIECES[what]})
            open_ones.append(one)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--storms", type=int, default=5000)
    parser.add_argument("--seeds", type=int, default=1000)
    parser.add_argument("--minutes", type=float, default=float("inf"), help="stop after so long")
    parser.add_argument("--nodes", default="", help="only those whose names have this in them")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    os.environ["GOFLAGS"], os.environ["GOPROXY"] = "-mod=mod", "off"
    end = time.monotonic() + 60 * options.minutes
    progress = Progress(COUNTED, ROOT)
    nodes = list(searches(options))
    failed = {name for what in PIECES for name in search(nodes, what, getattr(options, what), end, progress)}
    for node in nodes:
        count = progress.done.get(node.name, dict.fromkeys(PIECES, 0))
        tally.check(f"{node.name:<40} {count['storms']:>6} storms {count['seeds']:>6} seeds of each other test",
                    node.name not in failed)
    tally.finish()


if __name__ == "__main__":
    main()
