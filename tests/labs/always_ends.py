#!/usr/bin/env python3
"""Checks that `dlab test -v --json` ends with its report for every wrong node, on the node's recorded seed.

These flags start the search for a failure's faults, which takes a lab's scripts into states that no other run reaches.
A rerun in which the grader crashes or spins counts as a failure here, although dlab survives it.

The labs take turns, each with one node of every test first. It goes on where it was stopped: build/always-ends.json has
the nodes that have passed on the same sources. `check-labs.py --ci` checks one of each lab.

usage: always_ends.py [--minutes M] [LAB...]      ends with a line `N passed, N failed`
"""
import argparse
import json
import pathlib
import re
import sys
import tempfile
import time

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
import recorded_seeds
from harness import BUILD, tally
from job import Job
from lab import DLAB, ROOT, Lab, spread
from soak_progress import Progress

LANGUAGE = {".c": "c", ".py": "python"}
LIMIT_MINUTES = 10
SLOWEST_SHOWN = 5


def has_ended(job):
    """Of a job that Lab.grade has run with a wrong node."""
    is_reported = job.status == 1 and any(run["verdict"] == "failed" for run in job.runs)
    return is_reported and "dlab: warning: the rerun" not in job.text


def test_of(path):
    return re.match(r"\W+test:\s*([\w-]+)", path.read_text())[1]


def wrong_nodes(names):
    """Pairs of a lab and a path. `names` selects the labs and their order, unless it is empty."""
    labs = {row["id"]: Lab(row) for row in json.loads(Job([DLAB, "list", "--json"]).text)["labs"]}
    nodes = [(labs[name], path) for name in names or labs for path in sorted((ROOT / "tests/wrong" / name).glob("*.*"))
             if path.suffix in LANGUAGE]
    return spread(spread(nodes, lambda node: (node[0].id, test_of(node[1]))), lambda node: node[0].id)


def grade(lab, path):
    command, _ = lab.build(LANGUAGE[path.suffix], path)
    with tempfile.TemporaryDirectory() as folder:
        return lab.grade("wrong", command, "-t", test_of(path), "--seed", recorded_seeds.seed_of(path), "--seeds", 1,
                         "-v", cwd=folder, minutes=LIMIT_MINUTES)


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("--minutes", type=float, default=float("inf"), help="stop after so long")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    end = time.monotonic() + 60 * options.minutes
    progress = Progress(BUILD / "always-ends.json", ROOT)
    nodes = {f"{lab.id}/{path.name}": (lab, path) for lab, path in wrong_nodes(options.labs)}
    for name, node in nodes.items():
        if name not in progress.done:
            if time.monotonic() > end:
                tally.skip(name, "the time limit left it for the next run")
                continue
            job = grade(*node)
            if not has_ended(job):
                tally.check(name, False, f"{job.text[-3000:]}\nexit status {job.status}")
                continue
            progress.save(name, job.cpu)
        tally.check(f"{name} ends after {progress.done[name]:.1f} s of processor time", True)
    done = sorted(nodes.keys() & progress.done.keys(), key=progress.done.get, reverse=True)
    print(f"  {len(done)} of {len(nodes)} nodes have ended. The slowest:")
    for name in done[:SLOWEST_SHOWN]:
        print(f"  {progress.done[name]:6.1f} s  {name}")
    tally.finish()


if __name__ == "__main__":
    main()
