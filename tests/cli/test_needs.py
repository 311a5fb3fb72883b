#!/usr/bin/env python3
"""What a machine or a fabric lacks is skipped and reported, and never costs points."""
import json
import os
import subprocess

from class_fixtures import GradingTest, correct, run_by
from harness import ROOT, main
from restrictions import AS_IN_DOCKER, without

COURSE = "course: 1\n\nassignment: store\nlab: lsm\nparts: wal-memtable wal-power\npoints: 10\n"


class Needs(GradingTest):
    def reference(self, lab):
        sources = (ROOT / "solutions" / lab / "c").glob("*.c")
        subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", self.work / lab, *sources, "-lm"], check=True)
        return f"./{lab}"

    def report(self, words, **options):
        self.said = self.says(f"test --json out.json {words}", **options)
        return json.loads((self.work / "out.json").read_text())["tests"]


class Runs(Needs):
    def test_no_check_judges_a_skipped_phase(self):
        node = self.reference("two-phase-commit")
        for test in self.report(f"two-phase-commit -t participant -t coordinator-back -- {node}",
                                prefix=without("ptrace")):
            self.assertIn("first-save", [skip.get("phase") for skip in test["skipped"]])
            self.assertNotIn("first-save", [phase["id"] for phase in test["runs"][0]["phases"]])

    def test_separate_users_get_the_same_runs(self):
        if os.geteuid() != 0:
            self.skipTest("only root can run nodes as other users")
        self.folder.chmod(0o755)
        for lab, name in ("two-phase-commit", "participant"), ("lsm", "wal-power"):
            words = f"{lab} -t {name} --seed 1 -- {self.reference(lab)}"
            (plain,), (apart,) = self.report(words), self.report(f"--box {words}", prefix=AS_IN_DOCKER)
            self.assertIn("another user", self.said)
            self.assertEqual((apart["skipped"], apart["runs"][0]["hash"]), ([], plain["runs"][0]["hash"]))

    def test_a_whole_test_is_shown_as_skipped(self):
        (test,) = self.report(f"lsm -t wal-power -f proc --junit out.xml -- {self.reference('lsm')}", status=1)
        self.assertEqual((test["cannot_run"], test["runs"][0]["verdict"]), (True, "unknown"))
        self.assertRegex((self.work / "out.xml").read_text(), r'(?s)failures="0".*<skipped message="disk')
        self.assertRegex(self.said, "wal-power .* skipped .*wal-power cannot run here")
        self.dlab(self.said.rpartition(" dlab ")[2])


class Scores(Needs):
    def put_lsm(self):
        self.put({"course/course.txt": COURSE,
                  "class/ada": {file.name: file.read_text() for file in (ROOT / "solutions/lsm/python").glob("*.py")}})

    def grade_lsm(self, words="", **options):
        return self.says(f"grade class --course course -n 1 --box none {words}", **options)

    def assert_no_score(self):
        self.assertEqual(self.scores(), {})
        self.assertFalse({"score", "tests"} & set(json.loads(self.output("students/ada/results.json"))))

    def test_a_test_that_cannot_run_gives_no_score(self):
        self.put_lsm()
        self.assertRegex(self.grade_lsm(prefix=without("ptrace"), status=3),
                         "0 points: wal-power .*store/wal-power cannot run here")
        self.assert_no_score()
        self.grade_lsm()
        self.assertEqual(self.scores(), {"ada": 10})

    def test_it_matters_only_while_it_has_points(self):
        self.put_lsm()
        self.put({f"{points}.json": json.dumps({"tests": {"lsm/wal-power": points}}) for points in (0, 5)})
        self.grade_lsm("--rubric 0.json", prefix=without("ptrace"))
        self.assertEqual(self.scores(), {"ada": 10})
        self.dlab("grade --out grades --rubric 5.json", status=3)
        self.assertEqual(self.scores(), {})
        self.grade_lsm()
        self.assertEqual(self.scores(), {"ada": 10})

    def test_a_missing_interpreter_gives_no_score(self):
        self.put({"class/ada": run_by("no-such-interpreter")})
        self.grade("class", status=3)
        self.assert_no_score()

    def store_failure(self, build, **result):
        """Makes the first test a failure that this build has stored."""
        for key, value in {"points": 0, "rule": "", "seen": "", "details": "", **result}.items():
            self.query("grades", f"UPDATE grades SET {key} = {value!r} WHERE test = 'one'")
            self.query("grades", f"UPDATE ledger SET results = json_set(results, '$[0].{key}', {value!r})")
        for table in "attempts", "ledger":
            self.query("grades", f"UPDATE {table} SET build = 'dlab {build} (build 0)'")

    def test_doubtful_results_of_old_releases_are_not_reused(self):
        self.put({"class/ada": correct()})
        self.grade("class")
        self.query("grades", "DROP TRIGGER edited")
        leak = dict(verdict="failed", details='{"command": "dlab test --fabric docker", "faults": "partition"}')
        for result in (dict(verdict="unknown", seen="disk faults are unavailable"), leak,
                       dict(verdict="failed", rule="every node participates", details='{"phase":{"id":"first-save"}}')):
            self.store_failure("0.7.0", **result)
            self.dlab("grade --out grades", status=3)
            self.assertEqual(self.scores(), {})
            self.grade("class")
            self.assertEqual(self.scores(), {"ada": 100})
        for build, result in ("0.10.0", leak), ("0.7.0", dict(verdict="failed", rule="a reply has the same text")):
            self.store_failure(build, **result)
            self.grade("class")
            self.assertLess(self.scores()["ada"], 100)

    def test_a_doubtful_attempt_may_be_the_best(self):
        self.put({"course/course.txt": "course: 1\nassignment: echo\nlab: echo\nparts: one\nattempt: best\n",
                  "first/ada": correct(), "second/ada": run_by("true")})
        self.grade("first", "--course", "course")
        self.query("grades", "DROP TRIGGER edited")
        self.store_failure("0.7.0", verdict="unknown", seen="the machine is busy")
        self.grade("second", status=3)
        self.assertNotIn("ada", self.output("canvas.csv"))
        self.grade("first")
        self.assertEqual(self.scores(), {"ada": 100})

    def test_packaging_names_what_needs_ptrace(self):
        package = "grade --package actions https://example.org/dlab.deb --labs"
        self.assertRegex(self.says(f"{package} lsm,two-phase-commit"),
                         "lsm: .*no score.*wal-power.*two-phase-commit: .*first-save of participant")
        self.assertEqual(self.says(f"{package} echo").split(), ["grades/dlab.yml"])


if __name__ == "__main__":
    main()
