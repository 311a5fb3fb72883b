#!/usr/bin/env python3
"""An optional part runs only when it is named, and affects neither the score nor whether the lab is passed."""
import json
import subprocess

from harness import ROOT, Case, main


# It is correct except for the optional part, where it violates a safety property.
NODE = ROOT / "tests/wrong/scheduler/expiry_drops_finished_tasks.py"


class OptionalParts(Case):
    stderr = subprocess.PIPE

    def setUp(self):
        super().setUp()
        (self.folder / "dlab.json").write_text(json.dumps({"labs": {"scheduler": {"run": ["python3", str(NODE)]}}}))

    def selected(self, *words):
        result = self.dlab("test", "scheduler", *words, "--seed", "1", "--json", "-", status=None)
        return [test["id"] for test in json.loads(result.stdout)["tests"]]

    def listing(self):
        return json.loads(self.dlab("list", "scheduler", "--json").stdout)["labs"][0]

    def test_only_its_name_selects_it(self):
        self.assertEqual(self.selected(), [test["id"] for test in self.listing()["tests"]])
        self.assertEqual(self.dlab("test", "scheduler", "-t", "m", status=None).returncode, 2)
        self.assertEqual(self.selected("-t", "machines"), [test["id"] for test in self.listing()["optional_tests"]])
        self.assertEqual(self.selected("-t", "machines-re", "-t", "fifo-fit"),
                         ["fifo-fit", "machines-return", "machines-restart"])

    def test_a_violation_does_not_count_against_the_lab(self):
        self.dlab("test", "scheduler", "-t", "fifo", status=None)
        result = self.dlab("test", "scheduler", "-t", "machines-expire", status=None)
        self.assertEqual(result.returncode, 1)
        self.assertIn("no task runs twice", result.stdout)
        self.assertNotIn("not passed", result.stdout)
        lab = self.listing()
        self.assertEqual((lab["earned"], lab["points"], lab["safety_violation"]), (18, 100, False))
        self.assertEqual(lab["optional_tests"][0]["last_verdict"], "FAIL")

        run = next((self.folder / ".dlab/runs").glob("*machines-expire*"))
        self.assertEqual(self.dlab("shrink", run).returncode, 0)
        self.assertIn("m1 is silent", self.dlab("hint scheduler machines-expire --level 1").stdout)

    def test_compare_uses_it_only_by_name(self):
        solution = ROOT / "solutions/scheduler/python/scheduler.py"
        (self.folder / "dlab.json").write_text(json.dumps({"labs": {"scheduler": {"run": ["python3", str(solution)]}}}))
        self.dlab("test", "scheduler", "-t", "machines-expire", status=None)
        self.assertIn("no passing run", self.dlab("compare", "scheduler", status=None).stderr)
        self.assertIn("scheduler/machines-expire:", self.dlab("compare", "scheduler", "-t", "machines",
                                                              status=None).stdout)

    def test_the_lesson_has_the_part(self):
        self.assertIn("dlab test topologies -t dynamic", self.dlab("guide", "topologies", "dynamic").stdout)


if __name__ == "__main__":
    main()
