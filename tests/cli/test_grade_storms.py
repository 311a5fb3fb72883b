#!/usr/bin/env python3
"""`dlab grade` runs 500 storms, or as many as the rubric says, and gives late work the same number."""
import json
import subprocess
import tempfile
import zipfile
from pathlib import Path

from class_fixtures import GradingTest, run_by
from harness import ROOT, main

# Counts the starts of n1 in a file, and exits from a given one on.
FAILS_LATE = """#!/bin/sh
[ "$DLAB_NODE" = n1 ] && echo >> {counter}
[ "$(wc -l < {counter})" -lt {limit} ] && chmod +x node && exec ./node
exit 1
"""


class Storms(GradingTest):
    @classmethod
    def setUpClass(cls):
        with tempfile.TemporaryDirectory() as scratch:
            node = Path(scratch, "node")
            subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", node, ROOT / "solutions/echo/c/echo.c", "-lm",
                            "-lpthread"], check=True)
            cls.correct = {**run_by("./node"), "node": node.read_bytes()}

    def storms(self):
        rows = self.query("grades", "SELECT who, seeds, passed FROM grades WHERE test = 'storm'")
        return {who: (runs, passed) for who, runs, passed in rows}

    def grade_with(self, rubric, *words, **more):
        self.put({"grade.json": json.dumps(rubric)})
        return self.grade("class", *words, storms=(), **more)

    def test_the_default_is_500(self):
        self.put({"class/a": self.correct})
        self.grade_with({})
        self.assertEqual(self.storms(), {"a": (500, 500)})

    def test_the_rubric_sets_the_number_and_late_work_keeps_it(self):
        self.put({"class/a": self.correct})
        self.assertNotIn("Continuing", self.grade_with({"storms": {"echo": 12.0, "raft": 900}}))
        self.put({"class/b": self.correct})
        self.assertIn("Continuing with 12 storms for echo", self.grade_with({"storms": 3}))
        self.assertEqual(self.storms(), {"a": (12, 12), "b": (12, 12)})

    def test_the_option_overrides_the_rubric(self):
        self.put({"class/a": self.correct})
        self.grade_with({"storms": 12}, "--storms", "3")
        self.assertEqual(self.storms(), {"a": (3, 3)})

    def test_a_grading_that_an_earlier_release_began_keeps_its_number(self):
        self.put({"class/a": self.correct})
        self.grade("class")
        self.query("grades", "DELETE FROM begun WHERE key LIKE 'storms %'")
        self.put({"class/b": self.correct})
        self.assertIn("Continuing with 7 storms for echo", self.grade_with({}))
        self.assertEqual(self.storms(), {"a": (7, 7), "b": (7, 7)})

    def test_later_storms_stop_at_the_first_failure(self):
        script = FAILS_LATE.format(counter=self.folder / "starts", limit=60)
        self.put({"class/a": {**self.correct, **run_by("sh", "start.sh"), "start.sh": script}, "starts": ""})
        self.grade_with({})
        runs, passed = self.storms()["a"]
        self.assertTrue(7 < runs < 60, runs)
        self.assertEqual(passed, runs - 1)
        self.assertEqual(self.scores(), {"a": 65})  # the node still fails in the part `line`, which follows the storm

    def test_a_package_carries_the_number(self):
        self.put({"a.deb": "!<arch>\ndebian-binary"})
        self.grade("--package", "gradescope", "a.deb", "--languages", "python", storms=("--storms", "80"))
        with zipfile.ZipFile(self.folder / "grades/autograder.zip") as package:
            self.assertEqual(json.loads(package.read("grade.json")), {"storms": 80})

    def test_a_bad_number_is_refused(self):
        self.put({"class/a": self.correct})
        for storms, message in ((0, "from 1 to"), (2.5, "whole number"), ("500", "without quotes"),
                                ({"echo": -1}, '"echo" must be'), ({"eccho": 5}, "not a lab")):
            self.assertIn(message, self.grade_with({"storms": storms}, status=2))


if __name__ == "__main__":
    main()
