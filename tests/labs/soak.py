#!/usr/bin/env python3
"""The long search for a right node that fails: thousands of storms, and many seeds of every other test, for each solution and
for each node that is right in another way (tests/right). A C reference of the main path gets 10,000 storms, and every
other node 1,000. The first seed is random, as in grading.

The nodes take short turns, beginning with the C references. The whole search takes many hours, so whatever a time limit
leaves undone is reported as skipped, and the next search begins with the node whose turn it was (build/soak-turn).

usage: soak.py [--storms N] [--seeds N] [--minutes M] [--nodes PART] [LAB...]      ends with a line `N passed, N failed`
"""
import argparse
import collections
import json
import math
import os
import pathlib
import random
import re
import sys
import time

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import tally
from job import Job
from lab import BUILD, DLAB, ROOT, Lab

KINDS = ("storms", "seeds")
CORES = len(os.sched_getaffinity(0))
TURN_S = 2  # a turn is measured in time, because a seed costs a hundred times more for some nodes than for others
MAIN_PATH_STORMS, OTHER_STORMS = 10000, 1000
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
    def __init__(self, lab, name, language, source, part, options):
        self.lab, self.name, self.language, self.source = lab, name, language, source
        storms = MAIN_PATH_STORMS if name == f"{lab.id}/c" and not lab.is_elective else OTHER_STORMS
        self.goal = {"storms": storms if options.storms is None else options.storms, "seeds": options.seeds}
        tests = lab.tests_of(part)
        self.tests = {"storms": [t for t in tests if t == "storm"], "seeds": [t for t in tests if t != "storm"]}
        self.seconds_per_seed = {}
        self.count = dict.fromkeys(KINDS, 0)

    def has_more(self, what):
        return self.tests[what] and self.count[what] < self.goal[what]

    def play(self, what, first, seeds):
        """The job, which says what failed."""
        words = [word for test in self.tests[what] for word in ("-t", test)]
        command, _ = self.lab.build(self.language, self.source)
        return self.lab.grade(what, command, *words, "--jobs", str(CORES), "--seed", str(first), "--seeds", str(seeds))

    def take_turn(self, what, first):
        """Plays as many seeds as fit in a turn, and at least one. Returns the output of a failure, or None."""
        left_s = TURN_S
        while left_s > TURN_S / 3 and self.has_more(what):
            fitting = int(left_s / self.seconds_per_seed.get(what, math.inf))
            seeds = min(max(fitting, CORES if what == "storms" else 1), self.goal[what] - self.count[what])
            job = self.play(what, first + self.count[what], seeds)
            if job.status:
                return job.text[-3000:]
            self.count[what] += seeds
            self.seconds_per_seed[what] = job.wall / seeds
            left_s -= job.wall
        return None


def searches(options):
    for row in json.loads(Job([DLAB, "list", "--json"]).text)["labs"]:
        lab = Lab(row)
        if options.labs and lab.id not in options.labs:
            continue
        for name, language, source, part in nodes_of(lab):
            if options.nodes in name:
                yield Search(lab, name, language, source, part, options)


def search(nodes, first, end, turn_file):
    """Until all have reached their goal or the time is over. Returns the output of each node that failed, by its name."""
    turns = collections.deque(sorted(((one, what) for what in KINDS for one in nodes),
                                     key=lambda turn: not turn[0].name.endswith("/c")))
    names = [f"{one.name} {what}" for one, what in turns]
    waiting = turn_file.read_text() if turn_file.exists() else ""
    turns.rotate(-names.index(waiting) if waiting in names else 0)
    failed = {}
    while turns:
        one, what = turns.popleft()
        if one.name in failed or not one.has_more(what):
            continue
        turn_file.write_text(f"{one.name} {what}")
        if time.monotonic() >= end:
            break
        failure = one.take_turn(what, first)
        if failure is not None:
            failed[one.name] = failure
            print(f"  {one.name} has failed; the search goes on with the others", flush=True)
        else:
            turns.append((one, what))
    return failed


def report(node, failure):
    count = node.count
    if failure is not None or any(count.values()):
        tally.check(f"{node.name:<40} {count['storms']:>6} storms {count['seeds']:>6} seeds of each other test",
                    failure is None, failure)
    left = [f"{node.goal[what] - count[what]} {what}" for what in KINDS if node.has_more(what)]
    if left and failure is None:
        tally.skip(node.name, f"the time limit left {' and '.join(left)}")


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--storms", type=int, help="of every node")
    parser.add_argument("--seeds", type=int, default=1000)
    parser.add_argument("--minutes", type=float, default=float("inf"), help="stop after so long")
    parser.add_argument("--nodes", default="", help="only those whose names have this in them")
    parser.add_argument("--state", type=pathlib.Path, default=BUILD, help="the folder that keeps whose turn it is")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    os.environ["GOFLAGS"], os.environ["GOPROXY"] = "-mod=mod", "off"
    end = time.monotonic() + 60 * options.minutes
    nodes = list(searches(options))
    first = random.randrange(10**4, 2**31)
    print(f"  first seed {first}", flush=True)
    failed = search(nodes, first, end, options.state / "soak-turn")
    for node in nodes:
        report(node, failed.get(node.name))
    tally.finish()


if __name__ == "__main__":
    main()
