#!/usr/bin/env python3
"""A test that passes without reaching its situation gets further seeds, and is reported if none of them reaches it."""
import json
import re
import shlex
import sys

from class_fixtures import GradingTest, starter
from harness import ROOT, main

# election/bully-crash crashes n4 when it sends `election`. In a run that is to miss that situation, n4 renames
# the message, which is still correct. PLAN says what n4 does with the first, second, ... seed that it ever sees.
NODE = """import os, pathlib, sys
sys.path.insert(0, {reference!r})
import election
PLAN, SEEN = {plan!r}, pathlib.Path({seen!r})

class Planned(election.Bully):
    handlers, step = election.Bully.handlers + ("challenge",), "reach"
    on_challenge = election.Bully.on_election

    def on_init(self, msg):
        if self.node.node_id == "n4":
            with SEEN.open("a") as log:
                log.write(os.environ["DLAB_SEED"] + "\\n")
            number = list(dict.fromkeys(SEEN.read_text().split())).index(os.environ["DLAB_SEED"])
            if number >= len(PLAN):  # ends the grading early
                sys.exit(1)
            self.step = PLAN[number]
        super().on_init(msg)

    def start_election(self):
        self.participate()
        for name in self.higher_nodes():
            self.node.send(name, dict(type="challenge" if self.step == "miss" else "election"))
        self.await_answer()

    def on_leader(self, msg):
        self.node.reply(msg, dict(type="leader_ok", leader="n1" if self.step == "fail" else self.leader))

election.main(bully=Planned)
"""
SITUATION = "a node crashes right after it sends an election message"
MOST_RUNS = 6


class Situations(GradingTest):
    stderr = None

    def node(self, *plan):
        return NODE.format(reference=str(ROOT / "solutions/election/python"), plan=plan, seen=str(self.folder / "seen"))

    def play(self, plan, *words, status=0):
        """The terminal's text, and the JSON report of bully-crash."""
        self.put({"node.py": self.node(*plan)})
        text = self.dlab("test", "election", "-t", "bully-crash", "--no-shrink", "--json", "out.json",
                         "--html", "out.html", *words, "--", sys.executable, "node.py", status=status)
        self.tests = {test["id"]: test for test in json.loads((self.folder / "out.json").read_text())["tests"]}
        return text, self.tests["bully-crash"]

    def assert_runs(self, test, seeds, reached):
        self.assertEqual([run["seed"] for run in test["runs"]], list(seeds))
        self.assertEqual(test["seeds"], len(seeds))
        self.assertEqual(test["situations"], [{"what": SITUATION, "reached": reached}])

    def test_reached_immediately(self):
        text, test = self.play(["reach"])
        self.assert_runs(test, [1], True)
        self.assertNotIn("situation", text)

    def test_reached_with_a_later_seed(self):
        text, test = self.play(["miss", "miss", "reach", "fail"])
        self.assert_runs(test, [1, 2, 3], True)
        self.assertEqual([run["situations"][0]["reached"] for run in test["runs"]], [False, False, True])
        self.assertRegex(text, r"10 points.*\n +reached its situation with seed 3\n")

    def test_a_failure_with_a_later_seed_repeats(self):
        text, test = self.play(["miss", "fail"], status=1)
        self.assertEqual([run["verdict"] for run in test["runs"]], ["passed", "failed"])
        self.assertIn("0 of 10 points", text)
        repeat = shlex.split(re.search(r"repeat +dlab (.*)", text)[1])
        again = json.loads(self.dlab(*repeat[:2], "--json", "-", *repeat[2:], status=1))["tests"][0]["runs"]
        self.assertEqual([(run["seed"], run["hash"]) for run in again], [(2, test["runs"][1]["hash"])])

    def test_never_reached(self):
        text, test = self.play(["miss"] * MOST_RUNS + ["fail"])
        self.assert_runs(test, range(1, MOST_RUNS + 1), False)
        self.assertTrue(test["passed"])
        self.assertIn("10 of 10 points", text)
        for output in text, (self.folder / "out.html").read_text():
            self.assertIn(f"None of the {MOST_RUNS} runs reached the situation in which {SITUATION}.", output)

    def test_particular_seeds_are_played_exactly(self):
        text, test = self.play(["miss"] * 3, "--seed", "1")
        self.assert_runs(test, [1], False)
        self.assertIn("The run did not reach the situation", text)
        self.assert_runs(self.play(["miss"] * 3, "--seeds", "2")[1], [1, 2], False)

    def test_workers_change_nothing(self):
        for plan, status, more in (["miss", "miss", "reach"], 0, []), (["miss", "fail"], 1, ["-x"]):
            outcomes = []
            for workers in "1", "2":
                text, _ = self.play(plan, "-t", "bully-start", "-t", "ring-crash", "-j", workers, *more, status=status)
                outcomes.append((re.sub(r"\d+\.\d\d s", "", text),
                                 [(run["seed"], run["hash"]) for test in self.tests.values() for run in test["runs"]]))
            self.assertEqual(*outcomes, plan)

    def grade_plan(self, *plan):
        """The points, verdict and number of seeds of bully-crash, which is the fourth test that has an n4."""
        self.put({"class/ada": {**starter("python"), "election/election.py": self.node(*["reach"] * 3, *plan)}})
        self.grade("class", "--seed", "7", labs="election")
        return self.query("grades", "SELECT points, verdict, seeds FROM grades WHERE test = 'bully-crash'")[0]

    def test_grading_tries_further_seeds(self):
        self.assertEqual(self.grade_plan("miss", "reach"), (10, "passed", 2))
        self.assertNotIn("situation", self.output("students/ada/index.html"))

    def test_grading_counts_a_failure_with_a_later_seed(self):
        self.assertEqual(self.grade_plan("miss", "fail"), (0, "failed", 2))

    def test_grading_reports_what_was_never_reached(self):
        self.assertEqual(self.grade_plan(*["miss"] * MOST_RUNS), (10, "passed", MOST_RUNS))
        for name in "index.html", "results.json":
            self.assertIn(f"runs reached the situation in which {SITUATION}.", self.output(f"students/ada/{name}"))


if __name__ == "__main__":
    main()
