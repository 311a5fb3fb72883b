#!/usr/bin/env python3
"""Regrades by test: dropped, or with full points, for everyone or one student."""
import json
import shutil

from harness import main
from term_fixtures import BROKEN, ECHO, GOOD, POLICY, TermTest, course, export

ONE = "--course", "course", "--labs", "one"
SCENARIO = "scenario: 1\ntitle: idle\nlab: echo\nnodes: 1\npoints: 20\n\ngo 100ms\n"
ASCII_ONLY = {**GOOD, "echo.py": ECHO.replace("json.loads(line)", "json.loads(line.encode('ascii', 'replace'))")}
ONE_NODE = {**GOOD, "echo.py": ECHO.replace('m["body"].get("echo")', 'm["dest"] != "n2" and m["body"].get("echo")')}


class Regrades(TermTest):
    def begin(self, *submissions, head=POLICY, rubric=None):
        """The tests of the assignment `one` earn 1 (one), 2 (three-nodes), 5 (unicode) and 2 points (idle)."""
        text = course(head, one="hidden: hidden/idle.scenario")["course/course.txt"]
        weights = {"one/one": 1, "echo/three-nodes": 2, "one/unicode": 5, "one/idle": 2}
        self.put({"course/course.txt": text.replace("parts: one", "parts: one three-nodes unicode", 1),
                  "course/hidden/idle.scenario": SCENARIO, "class": export("one", *submissions),
                  "course/grade.json": json.dumps({"tests": weights, **(rubric or {})})})
        self.dlab("class", *ONE)
        shutil.rmtree(self.folder / "class")

    def regrade(self, *rows, words=(), status=0):
        self.put({"regrade.csv": "student,item,points,reason\n" + "\n".join(rows) + "\n"})
        return self.dlab("--adjust", "regrade.csv", *words, status=status)

    def test_the_three_kinds_come_before_lateness_and_can_be_undone(self):
        self.begin(("a", 0, ASCII_ONLY), ("b", 5, ASCII_ONLY), ("c", 0, ONE_NODE), ("d", 0, BROKEN))
        before = {"a": "5", "b": "4.5", "c": "8", "d": "0"}
        self.assertEqual(self.term("one"), before)

        said = self.regrade("everyone,one/unicode,dropped,<not> in the handout")
        self.assertIn("one from 4.5 to 9: one/unicode dropped for everyone (<not> in the handout)\n", said)
        self.assertEqual(self.term("one"), {"a": "10", "b": "9", "c": "6", "d": "0"})
        for page in "index.html", "students/Pupil A/index.html":
            self.assertEqual(self.output(page).count("dropped for everyone (&lt;not&gt; in the handout)"), 1)
        tests = json.loads(self.output("students/Pupil C/results.json"))["tests"]
        self.assertEqual([(t["score"], t["max_score"]) for t in tests[:4]], [(2, 2), (0, 4), (0, 0), (4, 4)])

        self.regrade("everyone,ONE/Unicode,full,our mistake")
        self.assertEqual(self.term("one"), {"a": "10", "b": "9", "c": "8", "d": "5"})
        self.regrade("everyone,one/unicode,withdrawn,", "b@example.org,one/unicode,full,the design is correct",
                     "d,one/idle,full,a hidden test")
        self.assertEqual(self.term("one"), {**before, "b": "9", "d": "2"})
        self.assertIn("one/unicode full points (the design is correct)", self.dlab("--history", "b"))
        self.assertNotIn("the design is correct", self.output("students/Pupil A/index.html"))
        for run in "432":
            self.dlab("--undo", run)
        self.assertEqual(self.term("one"), before)

    def test_a_regrade_decides_the_attempt_the_cap_and_the_slip_days(self):
        self.begin(("a b", 0, ASCII_ONLY), ("c", 5, BROKEN), head=POLICY + "slip days: 1\nattempt: best\n",
                   rubric={"safety_cap": 20})
        self.assertEqual(self.term("one"), {"a": "2", "b": "2", "c": "0"})
        self.regrade("a,one/unicode,full,one member", "c,one/one,full,a partial build")
        self.assertEqual(self.term("one"), {"a": "10", "b": "2", "c": "1"})
        self.assertEqual(self.term("slip_days_used"), {"a": "0", "b": "0", "c": "1"})
        self.regrade("everyone,one/three-nodes,dropped,unfair", "c,one/three-nodes,full,their own row counts")
        self.put({"again": export("one", ("a b", 0, ONE_NODE), ("e", 0, ONE_NODE), first=5)})
        self.assertRegex(self.dlab("again", *ONE), r"Pupil E +10 of 10 points")
        self.assertEqual(self.term("one"), {"a": "10", "b": "10", "c": "3", "e": "10"})

    def test_mistakes_are_refused(self):
        self.begin(("a", 0, BROKEN))
        for rows, message in [
            (["everyone,one/unicod,dropped,x"], "its tests are one, three-nodes, unicode, idle"),
            (["everyone,two/one,dropped,x"], 'nothing was graded for "two"'),
            (["everyone,one/unicode,dropped,"], "the reason is missing"),
            (["everyone,one/unicode,0,x"], '"dropped", "full" or "withdrawn"'),
            (["everyone,,full,x"], 'name it in the column "item"'),
            ([",one/unicode,full,x"], 'write "everyone"'),
            (["z,one/unicode,full,x"], "matches no student"),
            (["everyone,,1,x"], "matches no student"),
            (["everyone,one/idle,full,x", "everyone,echo/idle,dropped,y"], "an earlier row"),
            ([f"a,one/{test},dropped,x" for test in ("one", "three-nodes", "unicode", "idle")], "no test of one"),
        ]:
            self.assertIn(message, self.regrade(*rows, status=2))
        self.assertIn("from 0 to 2", self.regrade("a,idle,waived,x", words=["--dry-run"]))
        self.assertEqual(self.term("one"), {"a": "0"})
        self.put({"course/grade.json": '{"tests": {"one/storm": 0}}'})
        self.assertIn("not a test", self.dlab(status=2))

    def test_a_regrade_for_everyone_outlasts_a_merge_and_a_removal(self):
        self.put({**course(), "class": export("one", ("a", 0, BROKEN), ("b", 0, BROKEN))})
        self.dlab("class", *ONE)
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        self.regrade("everyone,one/one,full,x", words=["--out", "copy"])
        self.dlab("--merge", "copy")
        self.dlab("--remove", "b", "--yes")
        self.assertEqual(self.term("one"), {"a": "10"})
        self.dlab("--labs", "one", "--forget", "adjustments")
        self.assertEqual(self.term("one"), {"a": "0"})

    def test_without_a_course(self):
        self.put({"class/a": BROKEN, "idle.scenario": SCENARIO})
        scenario = "--labs", "echo", "--scenario", "idle.scenario"
        self.dlab("class", *scenario)
        self.regrade("a,echo/idle,full,x")
        self.assertEqual(self.table("grades.csv")[1][:4], ["a", "20", "20", "120"])
        self.put({"grade.json": '{"labs": {"echo": 50}, "tests": {"echo/idle": 25}}'})
        self.dlab(*scenario)
        self.assertEqual(self.table("grades.csv")[1][:4], ["a", "10", "10", "50"])


if __name__ == "__main__":
    main()
