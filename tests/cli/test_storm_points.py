#!/usr/bin/env python3
"""A randomized fault test counts only after all its runs."""
import subprocess

from harness import ROOT, main
from learner_fixtures import WorkspaceTest


class Counting(WorkspaceTest):
    """The storm of election's ring has 500 runs."""
    STORM = "test election -t ring-storm -j 1"

    def setUp(self):
        super().setUp()
        self.solve("election")

    def solve(self, lab):
        sources = (ROOT / "solutions" / lab / "c").glob("*.c")
        subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", self.work / f"{lab}-node", *sources, "-lm"], check=True)
        self.set_entry(lab, {"run": [f"./{lab}-node"]})

    def points(self):
        return self.labs()["election"]["earned"]

    def test_a_shortened_storm_earns_nothing(self):
        for options in "--seed 1", "--seeds 24", "--seed 5 --seeds 2", "--check-determinism":
            output = self.dlab(f"{self.STORM} {options}")
            self.assertRegex(output, r"ring-storm does not count yet: it had \d+ of its 500 runs")
            self.assertIn("\n  dlab test election -t ring-storm\n", output)
            self.assertIn("1 of 1 tests passed, 0 of 5 points", output)
            self.assertEqual(self.points(), 0)
        self.dlab(f"{self.STORM} --seeds 500 --skip 0")
        self.assertEqual(self.points(), 0)

    def test_a_shortened_storm_of_a_given_command_shows_no_points(self):
        output = self.dlab(f"{self.STORM} --seeds 2 -- ./election-node")
        self.assertRegex(output, r"0 of 5 points.*\n.* 2 of its 500 runs, too few for points")

    def test_one_storm_in_real_time_earns_nothing(self):
        self.solve("echo")
        self.assertIn("does not count yet", self.dlab("test echo -t storm --fabric proc"))
        self.assertEqual(self.labs()["echo"]["earned"], 0)

    def test_all_runs_earn_the_points_and_they_stay(self):
        self.assertNotIn("does not count", self.dlab(f"{self.STORM} --seed 100 --seeds 500"))
        self.assertEqual(self.points(), 5)
        output = self.dlab(f"{self.STORM} --seed 1")
        self.assertNotIn("does not count", output)
        self.assertRegex(output, r"1 of 1 seed .*(.|\n)*0 of 5 points.*\n.* 1 of its 500 runs, too few for points")
        self.assertEqual(self.points(), 5)

    def test_one_seed_counts_for_every_other_test(self):
        self.solve("stream")
        self.dlab("test stream --seed 1 -j 1")
        lab = self.labs()["stream"]
        self.assertEqual([test["id"] for test in lab["tests"] if not test["passed"]], ["storm"])
        self.assertEqual(lab["earned"], 90)

    def test_one_seed_clears_its_violation_and_earns_nothing(self):
        self.dlab(f"{self.STORM} --seed 1")
        progress = ".dlab/progress.db"
        self.sql(progress, "INSERT INTO tests VALUES('election', 'ring-storm', 1, 0, 0, 'FAIL', 'one leader', 7, 1)")
        self.sql(progress, "INSERT INTO violations VALUES('election', 'ring-storm', 'sim', 7, 'one leader')")
        self.dlab(f"{self.STORM} --seed 7")
        self.assertEqual(self.sql(progress, "SELECT * FROM violations"), [])
        self.assertEqual(self.points(), 0)


if __name__ == "__main__":
    main()
