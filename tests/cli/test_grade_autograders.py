#!/usr/bin/env python3
"""Autograders: seeds of a rerun, hidden results, the time limit, Classroom 50's integers, and private paths."""
import json
import os
import re
import subprocess
import textwrap
import zipfile

from class_fixtures import NODE, run_by
from course_fixtures import FORGETFUL, ONE_TEST, WITH_SCENARIOS, CourseGradingTest, course, work
from harness import DLAB, ROOT, main

WRONG = b"import sys\ninput()\n1 / 0\n"
WITH_STORM = ONE_TEST.replace("parts: one", "parts: one storm") + "hidden: hidden/crash.scenario\n"
WRONG_AFTER_RESTART = b"""import json, os, sys
mark = os.environ["DLAB_DATA_DIR"] + "/started"
restarted = os.path.exists(mark)
open(mark, "w").close()
for line in sys.stdin:
    m = json.loads(line)
    body = {"type": m["body"]["type"] + "_ok", "in_reply_to": m["body"]["msg_id"],
            "echo": "wrong" if restarted else m["body"].get("echo")}
    print(json.dumps({"src": m["dest"], "dest": m["src"], "body": body}), flush=True)
"""
# Notices the hidden test's restart, and reports it in each later run.
TELLS = """import os, sys
mark, record = os.environ["DLAB_DATA_DIR"] + "/started", {record!r}
if os.path.exists(mark):
    open(record, "w").close()
elif os.path.exists(record):
    sys.exit("IT-" + "RESTARTS")
open(mark, "w").close()
"""


class AutograderTest(CourseGradingTest):
    def results(self, name="results.json", who="a"):
        return json.loads(self.output(f"students/{who}/{name}"))


class Gradescope(AutograderTest):
    def package(self, out):
        self.put({"a.deb": "!<arch>\ndebian-binary"})
        self.grade("--package", "gradescope", "a.deb", "--languages", "python", "--out", out)
        with zipfile.ZipFile(self.folder / out / "autograder.zip") as files:
            files.extract("run_autograder", self.folder / "autograder")
        self.put({"autograder/source/course/course.txt": "course: 1\nassignment: echo\nparts: one unicode\n"})
        self.put_program("dlab", f'echo $$ > "{self.folder}/pid"; exec "{DLAB}" "$@" --box none')

    def autograde(self, number, node=WRONG):
        self.put({"autograder": {"submission": work(node), "submission_metadata.json": json.dumps({"id": number})}})
        subprocess.run(["sh", "autograder/run_autograder"], cwd=self.folder, env=self.env, check=True,
                       capture_output=True)
        return json.loads((self.folder / "autograder/results/results.json").read_text())

    def seed(self, number):
        return re.search(r"--seed (\d+)", self.autograde(number)["tests"][0]["output"])[1]

    def test_a_rerun_has_the_same_seeds_even_after_packaging_again(self):
        self.package("ours")
        first = self.seed(7)
        self.package("ours")
        self.assertEqual(self.seed(7), first)
        self.assertNotEqual(self.seed(8), first)
        self.package("theirs")
        self.assertNotEqual(self.seed(7), first)
        for private in "ours/.autograder-secret", "autograder/run_autograder":
            self.assertEqual((self.folder / private).stat().st_mode & 0o77, 0)

    def test_a_grading_that_is_cut_short_has_no_score(self):
        self.package("ours")
        # In the second test, this does what `timeout` does when the time is up.
        stop = (f"import os, signal\ntop = {str(self.folder)!r}\n"
                "if os.path.exists(top + '/autograder/grades/students/submission/results.json'):\n"
                "    os.kill(int(open(top + '/pid').read()), signal.SIGTERM)\n    while True: pass\n")
        results = self.autograde(7, stop.encode() + NODE)
        self.assertRegex(results["output"], "stopped after 1 test, .* first 50 runs .* tell your instructor")
        self.assertFalse({"score", "tests"} & set(results))

    def test_storms_come_last_and_stop_in_time(self):
        subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-o", self.folder / "node", ROOT / "solutions/echo/c/echo.c",
                        "-lm", "-lpthread"], check=True)
        # The build uses up the time.
        self.put({"course": course(WITH_STORM), "class/a": run_by(
            "./node", build=["sh", "-c", f"sleep 1; cp {self.folder}/node ."])})
        self.box = "none"
        self.by_course("class", "--storm-time", "1", storms=())
        self.assertEqual([test["name"].split()[1] for test in self.results()["tests"]], ["one", "crash", "storm"])
        self.assertEqual(self.results()["score"], 80)
        self.assertIn("50 of the 500 runs of storm fitted", self.results()["output"])
        self.by_course("class", "--storm-time", "86400", "--out", "all", storms=("--storms", "55"))
        self.assertIn("55 of 55", self.output("../all/students/a/index.html"))

    def test_a_node_cannot_describe_a_hidden_test_in_a_later_storm(self):
        self.put({"course": course(WITH_STORM),
                  "class/a": work(TELLS.format(record=str(self.folder / "record")).encode() + NODE)})
        self.box = "none"
        self.by_course("class", "--storm-time", "600")
        self.assertIn("IT-RESTARTS", self.all_text("grades/hidden"))
        self.assertNotIn("IT-RESTARTS", self.all_text("grades/students"))
        self.assertIn("dlab test echo --test storm --seed", self.results()["tests"][-1]["output"])

    def test_hidden_results_wait_for_publication(self):
        self.put({"course": course(ONE_TEST + "hidden: hidden/crash.scenario\n"),
                  "course/grade.json": '{"hidden_results": "after_published", "safety_cap": 10}',
                  "class": {"a": work(), "b": work(WRONG_AFTER_RESTART)}, "times.csv": "student,days\na,2\nb,2\n"})
        self.by_course("class", "--times", "times.csv")
        right, wrong = self.results(), self.results(who="b")
        self.assertEqual((right["score"], wrong["score"]), (72, 7.2))
        self.assertEqual([test["visibility"] for test in wrong["tests"]], ["visible"] + 2 * ["after_published"])
        self.assertEqual((right["output"], right["tests"][0]), (wrong["output"], wrong["tests"][0]))
        self.assertNotRegex(wrong["tests"][1]["output"], "Phase|Variant|--seed")
        self.assertIn("violated in warm-up/crash", wrong["tests"][-1]["output"])
        self.put({"course/grade.json": '{"hidden_results": "later"}'})
        self.assertIn('"hidden_results" must be', self.by_course("class", status=2))


class GitHub(AutograderTest):
    def test_classroom_50_gets_integers_that_add_up(self):
        self.env["CLASSROOM"] = "ds"
        self.put({"class": {"a": work(), "b": work(FORGETFUL)}})
        for points, most, partial in (10, 10, 6), (7, 7, 4), (2.6, 3, 2), (1, 1, 1):
            self.put({"course": course(WITH_SCENARIOS.replace("80", str(points)))})
            self.by_course("class")
            for who, score in ("a", most), ("b", partial):
                result = self.results("result.json", who)
                for key, total in ("score", score), ("max-score", most):
                    self.assertEqual({type(part[key]) for part in [result, *result["tests"]]}, {int})
                    self.assertEqual((result[key], sum(test[key] for test in result["tests"])), (total, total))
                for test in result["tests"]:
                    self.assertEqual(test["score"], test["max-score"] if test["passed"] else 0)

    def test_the_workflows_find_cargo_under_sudo(self):
        self.put_program("sudo", f'exec env -i PATH={os.defpath} HOME=/nowhere "$@"')
        self.put_program("cargo", 'echo "cargo of $HOME"')
        self.put_program("dlab", "cargo; exit 1")
        (self.folder / "dlab-course").symlink_to(".")
        for name in "actions.yml", "course-actions.yml":
            step = re.search(r"name: Grade\n +run: \|\n((?: {10}.*\n)+)", (ROOT / "docker/grade" / name).read_text())
            done = subprocess.run(["sh", "-ec", textwrap.dedent(step[1]).replace("/tmp/", "")], cwd=self.folder,
                                  env={**self.env, "HOME": str(self.folder), "RUNNER_TEMP": "."}, capture_output=True)
            self.assertEqual(done.stdout, f"cargo of {self.folder}\n".encode(), name)
            self.assertEqual(self.folder.stat().st_mode & 0o777, 0o701)
            self.folder.chmod(0o700)


class Pages(AutograderTest):
    def test_no_page_shows_the_instructors_paths(self):
        self.put({"course": course(WITH_SCENARIOS),
                  "class": {"a": work(WRONG), "b": run_by("./node", build=["sh", "-c", "pwd; exit 1"])}})
        out = "PRIVATE's <R&D> é " + "long" * 25
        self.by_course(self.folder / "class", "--out", out)
        text = self.all_text(out + "/students")
        self.assertIn("File &quot;echo/echo.py&quot;, line 3", text)
        self.assertIn("dlab replay ", text)
        self.assertEqual(re.findall(f"(?:PRIVATE|{self.folder.name}|{re.escape(str(ROOT))}/).{{0,200}}", text), [])


if __name__ == "__main__":
    main()
