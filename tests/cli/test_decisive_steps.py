#!/usr/bin/env python3
"""Scores the events that verdicts choose against the record in tests/labs/damaging_steps.txt.

A step is damaging if its input is one that the record lists for the node, and the node's faulty code makes a difference
in it (compared_node.py). So the record has no event numbers, and survives changes to a lab's tests. A verdict scores
once if `dlab debug` stops in such a step, and once if its short form shows an event of one.

The nodes were drawn at random from those that compared_node.py can run, that fail a directed test, and that take about
a CPU second or less. A third are in electives. Where a node also differs from the reference in a harmless way, those
inputs were removed from its line; that is model-labelled. Long runs are underrepresented, and a step counts even if it
damaged something else than the verdict's subject.

Work on core/verdict/decisive_step.c only with the tuning set, which runs with DLAB_SOAK=1 and lists its misses. The
held-out set shows whether that work generalizes, so it reports only totals. Raise a floor when a change beats it."""
import json
import os
import re
import sys
import unittest
from typing import NamedTuple

from harness import ROOT, Case, main

sys.path.insert(0, str(ROOT / "tests/labs"))
from compared_node import MARK
from disguises import header
from recorded_seeds import seed_of

RECORD = ROOT / "tests/labs/damaging_steps.txt"
COMPARED_NODE = ROOT / "tests/labs/compared_node.py"
SHOWN_EVENT = re.compile(r"^[ >]+(\d+) +\d+\.\d{3} s  ", re.M)


class Score(NamedTuple):
    stops: int
    shows: int


FLOORS = {"held-out": Score(stops=26, shows=30), "tuning": Score(stops=62, shows=66)}


def recorded(wanted_set):
    lines = (line.split() for line in RECORD.read_text().splitlines() if not line.startswith("#"))
    return {name: inputs for name, its_set, *inputs in lines if its_set == wanted_set}


class DecisiveSteps(Case):
    env = {"DLAB_RERUN": "0", "COLUMNS": "80", "PATH": f"{os.path.dirname(sys.executable)}:{os.environ['PATH']}"}

    def setUp(self):
        """The rows of the `repeat` command are taken from the events, so it must not contain the checkout's path."""
        super().setUp()
        (self.work / "compared.py").symlink_to(COMPARED_NODE)
        (self.work / "wrong").symlink_to(ROOT / "tests/wrong")

    def score_of(self, name, inputs):
        node = ROOT / f"tests/wrong/{name}.py"
        output = self.dlab("test", node.parent.name, "-t", header(node, "test").split()[0], "--seed", seed_of(node),
                           "--seeds", 1, "-j", 1, "--no-shrink", "--json", "out.json",
                           "--", "python3", "compared.py", f"wrong/{name}.py", *inputs, status=1)
        explanation = json.loads((self.work / "out.json").read_text())["tests"][0]["runs"][0]["explanation"]
        steps = {printed["handler"] for printed in explanation["prints"] if MARK in "".join(printed["lines"])}
        damaging = [line for line in explanation["story"] if line.get("handler") in steps]
        shown = set(map(int, SHOWN_EVENT.findall(output)))
        return Score(any(line.get("decisive") for line in damaging), any(line["seq"] in shown for line in damaging))

    def scores_of(self, wanted_set):
        return {name: self.score_of(name, inputs) for name, inputs in recorded(wanted_set).items()}

    def check_floor(self, wanted_set, scores):
        total, floor = Score(*map(sum, zip(*scores.values()))), FLOORS[wanted_set]
        print(f"of {len(scores)} verdicts, {total.stops} stop in a damaging step, and {total.shows} show one")
        self.assertGreaterEqual(total.stops, floor.stops)
        self.assertGreaterEqual(total.shows, floor.shows)

    def test_the_held_out_score_does_not_fall(self):
        self.check_floor("held-out", self.scores_of("held-out"))

    @unittest.skipUnless(os.environ.get("DLAB_SOAK"), "set DLAB_SOAK=1")
    def test_the_tuning_score_does_not_fall(self):
        scores = self.scores_of("tuning")
        print("missed:", *(name for name, score in scores.items() if not score.stops))
        self.check_floor("tuning", scores)


if __name__ == "__main__":
    main()
