#!/usr/bin/env python3
"""Checks that `dlab test -v --json` ends with its report for every wrong node, on the node's recorded seed.

These flags start the search for a failure's faults, which takes a lab's scripts into states that no other run reaches.
A rerun in which the grader crashes or spins counts as a failure here, although dlab survives it.

The labs take turns, each with one node of every test first. `check-labs.py --release` checks one of each lab.

usage: always_ends.py [LAB...]      ends with a line `N passed, N failed`
"""
import argparse
import json
import pathlib
import re
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
import recorded_seeds
from harness import tally
from job import Job
from lab import DLAB, ROOT, Lab, spread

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
    parser.add_argument("labs", nargs="*")
    seconds = {}
    for lab, path in wrong_nodes(parser.parse_args().labs):
        name, job = f"{lab.id}/{path.name}", grade(lab, path)
        seconds[name] = job.cpu
        tally.check(f"{name} ends", has_ended(job), f"{job.text[-3000:]}\nexit status {job.status}")
    print("  The slowest, in CPU time:")
    for name in sorted(seconds, key=seconds.get, reverse=True)[:SLOWEST_SHOWN]:
        print(f"  {seconds[name]:6.1f} s  {name}")
    tally.finish()


if __name__ == "__main__":
    main()
