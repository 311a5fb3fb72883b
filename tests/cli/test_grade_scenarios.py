#!/usr/bin/env python3
"""`dlab grade --scenario`: an instructor's own test counts towards the grade."""
import shutil

from class_fixtures import NODE, SBATCH, GradingTest, correct, unbuildable
from harness import ROOT, main

SCENARIO = "scenario: 1\nlab: echo\nnodes: 1\npoints: 25\nrate: 10\nkill n1\ngo 100\nstart n1\n"
FAILS_AFTER_RESTART = b"""import os, sys
mark = os.environ["DLAB_DATA_DIR"] + "/started"
if os.path.exists(mark):
    sys.exit(1)
open(mark, "w").close()
"""


class Scenarios(GradingTest):
    def setUp(self):
        super().setUp()
        self.put({"Restart.scenario": SCENARIO, "class/right": correct()})

    def test_a_scenario_alone_is_the_whole_lab(self):
        self.put({"class/wrong": {**correct(), "echo/echo.py": FAILS_AFTER_RESTART + NODE},
                  "grade.json": '{"labs": {"echo": 40}}'})
        self.put_program("sbatch", SBATCH)
        self.grade("class", "--scenario", "Restart.scenario", "--slurm", "1", labs="")
        self.assertEqual(self.scores(), {"right": 40, "wrong": 0})
        self.assertIn("--scenario restart.scenario", self.output("students/wrong/index.html"))
        self.assertIn("restart", self.output("students/wrong/echo-restart.html"))

    def test_it_adds_to_a_named_lab_and_cannot_change(self):
        self.put({"class/right": unbuildable(), "class/other": unbuildable()})
        self.grade("class", "--scenario", "Restart.scenario")
        self.assertEqual(float(self.table("grades.csv")[1][-1]), 125)
        self.put({"grade.json": '{"labs": {"echo": 50}}'})
        self.grade("class", "--scenario", "Restart.scenario")
        self.assertEqual(float(self.table("grades.csv")[1][-1]), 50)
        self.assertIn("was begun with other scenarios", self.grade("class", status=3))

    def test_a_scenario_that_the_reference_fails_is_refused(self):
        shutil.copytree(ROOT / "stages", self.folder / "home/stages")
        sdk = f"import sys\nsys.path.insert(0, {str(ROOT / 'core/sdk/python')!r})\n".encode()
        self.put({"home/solutions/echo/python/echo.py": FAILS_AFTER_RESTART + sdk + NODE})
        self.env["DLAB_HOME"] = str(self.folder / "home")
        self.assertIn("Restart.scenario:1: the reference solution of echo does not pass",
                      self.grade("class", "--scenario", "Restart.scenario", status=2))
        self.assertFalse((self.folder / "grades").exists())


if __name__ == "__main__":
    main()
