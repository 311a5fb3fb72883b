#!/usr/bin/env python3
"""An instructor's course: init and check, a student's workspace, updates, and the site."""
import json
import os
import re
import shutil
import subprocess
import textwrap
import unittest
from pathlib import Path

from course_fixtures import needs_portable_dlab
from harness import DLAB, ROOT, SOAK, Case, main

COURSE = """course: 1  # SECRET comment
title: Systems <101>
timezone: America/New_York
late: 10% per day

assignment: raft-a
lab: raft
parts: elect log
points: 21
due: 2099-03-20 23:59

assignment: first
lab: echo
points: 12
due: 2099-01-30 23:59
test: tests/busy.scenario
hidden: hidden/SECRET.scenario
extension: SECRET-student +2 days

assignment: raft-b
lab: raft
parts: persist
points: 50
challenge: yes
"""
SCENARIO = "scenario: 1\ntitle: {}\nlab: echo\nnodes: 2\nrate: 10\ngo 200ms\n"
slow = unittest.skipUnless(SOAK, "set DLAB_SOAK=1")
LESSON = "# Our echo\r\n\r\nQuokka.\r\n\r\n![Ours.](figures/ours.svg)\r\n"


class CourseTest(Case):
    def setUp(self):
        super().setUp()
        self.course, self.work = self.folder / "course", self.folder / "work"
        self.env = {**os.environ, "DLAB_HOME": str(ROOT), "NO_COLOR": "1", "TZ": "Asia/Tokyo"}
        self.write({"course.txt": COURSE, "tests/busy.scenario": SCENARIO.format("busy"),
                    "hidden/SECRET.scenario": SCENARIO.format("SECRET"), "lessons/echo.md": LESSON,
                    "lessons/figures/ours.svg": "<svg/>", "lessons/figures/ours.txt": "[drawing]\n",
                    "lessons/figures/exam.svg": "SECRET", "notes.md": "SECRET"})

    def dlab(self, words, cwd=None, **options):
        return super().dlab(words, cwd=cwd or (self.work if self.work.exists() else self.folder), **options)

    def write(self, files):
        for name, text in files.items():
            (self.course / name).parent.mkdir(parents=True, exist_ok=True)
            (self.course / name).write_bytes(text.encode())

    def enrol(self, more=""):
        self.dlab("new work --course course " + more)

    def solve_echo(self):
        shutil.copy(ROOT / "solutions/echo/python/echo.py", self.work / "echo")

    def listed(self):
        return json.loads(self.dlab("list --json"))

    def assert_no_secret(self, folder):
        for path in folder.rglob("*"):
            self.assertNotIn("SECRET", path.name)
            if path.is_file():
                self.assertNotIn(b"SECRET", path.read_bytes(), path)

    def add_own_lab(self):
        self.dlab("new-lab shop", cwd=self.course)
        self.write({"course.txt": COURSE + "\nassignment: shop\npoints: 7\n"})


class Instructor(CourseTest):
    def test_the_example_is_valid_and_is_not_overwritten(self):
        self.dlab("course init example")
        text = self.says("course check example")
        self.assertIn("hidden/lossy-split.scenario passes with 3 seeds", text)
        self.assertIn("hidden/lossy-split.scenario: 2.5 of the 30 points of broadcast", text)
        self.assertTrue(text.endswith("The course is valid."), text)
        self.assertIn("already is a course", self.dlab("course init example", status=2))

    def test_the_manuals_file_is_valid(self):
        page = (ROOT / "stages/manual/course.md").read_text()
        self.write({"course.txt": page[page.index("    course: 1"):page.index("Each line is")]})
        self.assertIn("3 assignments, 150 points", self.says("course check course"))

    def test_the_total_includes_manual_points(self):
        self.write({"course.txt": "course: 1\ntitle: Short\nassignment: echo\npoints: 10\nmanual: interview 5\n"})
        self.assertIn("1 assignment, 15 points", self.says("course check course"))
        self.enrol()
        self.assertIn("total to 15 points. 0 of 10 points.", self.says("list"))

    def test_check_reviews_the_rubric(self):
        self.write({"course.txt": "course: 1\nassignment: echo\nparts: one\n"})
        self.assertNotIn("grade.json", self.says("course check course"))
        self.write({"grade.json": '{"tests": {"echo/one": 5}}'})
        self.assertIn("grade.json, apart from the weights", self.says("course check course"))
        self.write({"grade.json": '{"tests": {"echo/none": 5}}'})
        self.assertIn("grade.json: warning", self.says("course check course"))

    def test_check_warns(self):
        self.write({"lessons/paxos.md": "", "lessons/echo.md": "# Echo\n![x](figures/gone.svg)\n"})
        text = self.says("course check", cwd=self.course)
        for warning in ("course.txt:12: warning: first is due before raft-a", "paxos.md: warning: no assignment uses",
                        "there is no lessons/figures/gone.svg", "no heading \"## Part N, answer: TITLE\""):
            self.assertIn(warning, text)

    def test_check_warns_of_a_scenario_that_needs_later_parts(self):
        scenario = "test: tests/busy.scenario\n"
        first, second = "assignment: a\nlab: echo\nparts: answer\n", "assignment: b\nlab: echo\nparts: odd line\n"
        self.write({"course.txt": f"course: 1\n{first}{scenario}{second}"})
        self.assertRegex(self.says("course check course"), r"course.txt:5: warning: [^:]*: odd line\b")
        self.write({"course.txt": f"course: 1\n{first}{second}{scenario}"})
        self.assertNotRegex(self.says("course check course"), r"course.txt:\d+: warning")

    def test_errors_name_the_line(self):
        (self.course / "link").symlink_to("tests")
        self.write({"tests/bad.scenario": "scenario: 1\nlab: echo\nnonsense\n",
                    "other/busy.scenario": SCENARIO.format("x")})
        for lines, error in (("assignment: rafts", "course.txt:2: there is no lab"),
                             ("assignment: raft\nparts: logs", "course.txt:3: raft has no part or test \"logs\""),
                             ("assignment: echo\ntest: gone.scenario", "course.txt:3: cannot read gone.scenario"),
                             ("assignment: echo\ntest: link/busy.scenario", "course.txt:3: link is a symbolic link"),
                             ("assignment: echo\ntest: tests/bad.scenario", "bad.scenario:3: "),
                             ("assignment: raft\ntest: tests/busy.scenario", "course.txt:3: tests/busy.scenario tests"),
                             ("assignment: echo\ntest: tests/busy.scenario\nhidden: tests/busy.scenario", "both"),
                             ("assignment: echo\ntest: tests/busy.scenario\ntest: other/busy.scenario", "txt:4:")):
            self.write({"course.txt": "course: 1\n" + lines})
            self.assertIn(error, self.says("course check course", 1))
        self.dlab("new work --course course", status=2)
        self.assertFalse(self.work.exists())

    def test_a_linked_lesson_is_refused(self):
        (self.course / "lessons/raft.md").symlink_to("../notes.md")
        self.assertIn("symbolic link", self.dlab("course check course", status=1))
        self.assertIn("symbolic link", self.dlab("new work --course course", status=3))
        self.assert_no_secret(self.work)

    def test_check_fails_if_the_reference_does(self):
        home = self.folder / "home"
        (home / "solutions/echo/python").mkdir(parents=True)
        for name in ("stages", "core"):
            (home / name).symlink_to(ROOT / name)
        self.env["DLAB_HOME"] = str(home)
        self.assertIn("was not tried", self.says("course check course"))
        self.dlab("new starters --course course")
        shutil.copy(self.folder / "starters/echo/echo.py", home / "solutions/echo/python")
        for sdk in (self.folder / "starters").glob("*.py"):
            shutil.copy(sdk, home / "solutions/echo")
        self.assertIn("the reference fails 2 tests", self.says("course check course", 1))

    def test_own_labs_are_tried_and_compared_with_the_example(self):
        self.dlab("new-lab shop --title other", cwd=self.course)
        self.write({"course.txt": "course: 1\nassignment: shop\nparts: sell-calm sell-loss\n"})
        grader, reference = (self.course / "labs/shop" / name for name in ("grader.py", "solution/python/tickets.py"))
        original = grader.read_text()
        grader.write_text(re.sub(r"(    def \w+\(self.*:\n)", r"\1        assert self.test != 'sell-loss'\n", original))
        text = self.says("course check course", 1)
        for line in ("shop/sell-calm passes with 3 seeds", "shop/sell-loss gives no verdict", "is not ready",
                     "labs/shop: warning: the reference is still the example"):
            self.assertIn(line, text)
        self.assertNotIn("sell-partition", text)
        self.write({"course.txt": "course: 1\nassignment: shop\nparts: sell-loss\n"})
        self.assertIn("shop/sell-loss gives no verdict", self.says("course package course", 2))
        self.assertFalse((self.folder / "packages").exists())
        grader.write_text(original)
        reference.write_text("raise SystemExit(1)\n")
        text = self.says("course check course", 1)
        self.assertIn("the reference does not pass shop/sell-loss with seed 1", text)
        self.assertNotIn("still the example", text)

    @slow
    @needs_portable_dlab
    def test_a_package_removes_only_its_own_obsolete_files(self):
        home, out = self.folder / "home", self.folder / "packages"
        (home / "recordings").mkdir(parents=True)  # so that no demo is recorded
        for name in ("stages", "core", "docker"):
            shutil.copytree(ROOT / name, home / name)
        for name in ("LICENSE", "Makefile"):
            shutil.copy(ROOT / name, home)
        self.env["DLAB_HOME"] = str(home)
        self.write({"course.txt": "course: 1\nassignment: cap\nassignment: edited\nlab: echo\n"})
        self.dlab("course package course")
        for name in ("students/edited.yml", "students/mine.yml", "gradescope/notes.txt"):
            (out / name).write_text("mine")
        self.write({"course.txt": "course: 1\nassignment: echo\n", "grade.json": '{"safety_cap": 50}'})
        text = self.says("course package course")
        self.assertIn("Using the rubric", text)
        self.assertEqual({p.name for p in out.glob("*/*")},
                         {"dlab-course.tar.gz", "echo.yml", "echo.zip", "edited.yml", "mine.yml", "notes.txt",
                          "autograder.py"})
        for line in ("Removed packages/gradescope/cap.zip", "edited.yml: warning", "mine.yml: warning"):
            self.assertIn(line, text)

    @slow
    def test_the_manuals_gradescope_export_is_graded(self):
        page = (ROOT / "stages/manual/grading.md").read_text()
        self.write({"course.txt": "course: 1\ntimezone: UTC\nlate: 10% per day\n"
                                  "assignment: echo\nparts: one\ndue: 2027-01-29\n"})
        self.enrol()
        self.solve_echo()
        shutil.move(self.work, self.folder / "trial/submission_1")
        metadata = page[page.index("    submission_1:"):page.index("Then run `dlab grade trial/")]
        (self.folder / "trial/submission_metadata.yml").write_text(textwrap.dedent(metadata))
        self.dlab("grade trial/ --course course --labs echo -j 1 --box none")
        self.assertRegex((self.folder / "grades/grades.csv").read_text(), r"Student A.*\b80\b")

    @slow
    def test_windows_encodings(self):
        for encoding in ("utf-8-sig", "utf-16", "cp1252"):
            text = COURSE.replace("Systems <101>", "\u201cSyst\u00e8mes\u201d").replace("\n", "\r\n")
            (self.course / "course.txt").write_bytes(text.replace(": ", ":\t").encode(encoding))
            self.assertIn("Students see Syst\u00e8mes: 3 assignments", self.says("course check course"))

    def test_the_site(self):
        self.add_own_lab()
        self.dlab("site public --course course --no-demos")
        site = self.folder / "public"
        self.assert_no_secret(site)
        self.assertEqual({p.stem for p in site.glob("lab-*")}, {"lab-raft", "lab-echo", "lab-shop"})
        index, raft = (site / "index.html").read_text(), (site / "lab-raft.html").read_text()
        self.assertIn("Systems &lt;101&gt;", index)
        self.assertIn("21 points, due Fri 2099-03-20 23:59 EDT", index)
        self.assertNotIn("Part 4, snap", raft)
        self.assertEqual(raft[raft.index("<main"):].count(">One way to build it<"), 2)
        self.assertIn("course-lessons-figures-ours.svg", (site / "lab-echo.html").read_text())


class Student(CourseTest):
    def setUp(self):
        super().setUp()
        self.enrol()

    def test_the_workspace_has_only_the_course(self):
        self.assert_no_secret(self.work)
        self.assertEqual({p.name for p in self.work.iterdir() if p.is_dir()}, {".course", "raft", "echo"})
        self.assertIn("| `raft-a` | raft (elect, log) | 21 | Fri 2099-03-20 23:59 EDT |",
                      (self.work / "README.md").read_text())
        self.assertIn("0 of 83 points. Next: raft-a.", self.says("list"))
        listed = self.listed()
        self.assertEqual([lab["id"] for lab in listed["labs"]], ["raft", "echo"])
        self.assertEqual([part["id"] for part in listed["labs"][0]["parts"]], ["elect", "log", "persist"])
        raft_a, first, raft_b = listed["course"]["assignments"]
        self.assertEqual((raft_a["due"], raft_b["due"]), ("2099-03-20T23:59:00-04:00", None))
        self.assertEqual(first["hidden_points"], 1)
        self.assertEqual(first["tests"][-1], {"id": "busy", "points": 1, "passed": False})
        for words in ("test paxos", "guide paxos", "next paxos", "list paxos", "hint paxos", "explore raft"):
            self.assertIn("not part of your course", self.says(words, 2))
        self.assertIn("the part snap is not assigned", self.says("test raft -t snap", 2))
        self.assertIn("the test storm is not assigned", self.says("hint raft storm", 2))
        self.assertIn("has no test", self.dlab("test raft -t snip", status=2))

    def test_points_and_the_next_step(self):
        self.assertIn("Assignment raft-a: 0 of 21 points, due", self.says("next"))
        self.assertIn("Assignment first", self.says("next first"))
        self.solve_echo()
        self.assertIn("Assignment first: 1 of 12 points (1 for hidden tests)", self.says("test echo -t busy"))
        self.assertIn("1 of 83 points. Next: first.", self.says("list"))
        self.write({"course.txt": COURSE.replace("points: 12", "parts: answer\npoints: 12")})
        self.dlab("course update")
        self.assertRegex(self.says("test echo"), r"tests passed, ([0-9.]+) of \1 points")
        self.assertIn("Next: raft-a.", self.says("list"))
        self.assertNotIn("## first", self.dlab("plan"))
        self.dlab("replay echo/busy --again")
        self.dlab("test --scenario ../course/hidden/SECRET.scenario echo")
        self.dlab("hint echo busy")

    def test_the_plan_follows_the_due_dates(self):
        plan = self.dlab("plan --from 2099-01-01")
        self.assertEqual([line.split()[1] for line in plan.splitlines() if line.startswith("## ")],
                         ["first:", "raft-a:", "raft-b:"])
        self.assertIn("By Tue 2099-02-17: part elect", plan)  # 15 of 42 weights, in the 49 days after `first`
        self.assertIn("By Fri 2099-03-20: part log", plan)
        calendar = self.dlab("plan --as ical")
        self.assertEqual([line for line in calendar.splitlines() if line.startswith("DTSTART")],
                         ["DTSTART:20990321T035900Z", "DTSTART:20990131T045900Z"])
        self.dlab("plan --months 6", status=2)

    def test_lessons(self):
        self.assertIn("Quokka. [drawing] Figure. Ours.", self.says("guide echo"))
        self.assertIn("dlab guide echo", self.dlab("guide --search quokka"))
        self.assertNotIn("dlab guide paxos", self.dlab("guide --search ballot").splitlines())
        self.assertNotIn("paxos", self.dlab("guide"))
        raft = self.dlab("guide raft --raw")
        self.assertIn("## Part 3, persist", raft)
        self.assertNotIn("## Part 4", raft)

    def test_required_challenge_mode_stays_on(self):
        self.assertIn("One way to build it", self.dlab("guide raft log --guided"))
        self.assertNotIn("One way to build it", self.dlab("guide raft persist --answers"))
        for words in ("guide raft --guided", "guide raft persist --guided", "guide raft persist --answer break",
                      "next --guided"):
            self.assertIn("requires challenge mode", self.says(words, 2))
        self.dlab("new plain --challenge --main-path", cwd=self.folder)
        self.assertEqual((self.work / "raft/raft.py").read_text(), (self.folder / "plain/raft/raft.py").read_text())

    def test_completion(self):
        script = self.dlab("completion bash", cwd=self.folder)
        self.env["PATH"] = f"{Path(DLAB).parent}:{self.env['PATH']}"
        for line, word, offered in (("test ''", 2, ["raft", "echo"]), ("test echo -t bu", 4, ["busy"]),
                                    ("guide raft s", 3, [])):
            ask = f'{script}\nCOMP_WORDS=(dlab {line}); COMP_CWORD={word}; _dlab; echo "${{COMPREPLY[*]}}"'
            said = subprocess.check_output(["bash", "-c", ask], cwd=self.work / "echo", env=self.env, text=True)
            self.assertEqual(said.split(), offered)

    def test_grading_ignores_a_submissions_course(self):
        self.solve_echo()
        (self.work / ".course/1/course.txt").write_text("broken")
        shutil.copytree(self.work, self.folder / "class/student-a")
        self.dlab("grade class --labs echo --storms 1 --seeds 1 --box none --out out", cwd=self.folder)
        self.assertIn('"student-a",100', (self.folder / "out/grades.csv").read_text())


class Updates(CourseTest):
    def test_an_update_keeps_work_and_progress(self):
        self.enrol()
        self.solve_echo()
        self.dlab("test echo -t busy")
        self.assertIn("is up to date", self.dlab("course update"))
        with open(self.work / "README.md", "a") as readme:
            readme.write("My notes.\n")
        self.write({"course.txt": "course: 1\nassignment: raft-a\nlab: raft\ndue: 2099-04-01 12:00Z\n"
                                  "assignment: cap\n"})
        text = self.says("course update")
        for change in ("Added the lab cap", "raft-a is now due Wed 2099-04-01 12:00 UTC", "first was removed"):
            self.assertIn(change, text)
        self.assertEqual([p.name for p in (self.work / ".course").iterdir()], ["2"])
        self.assertRegex((self.work / "README.md").read_text(), r"(?s)`cap`.*My notes")
        self.dlab("test echo -t one")
        self.write({"course.txt": COURSE})
        self.dlab("course update")
        self.assertGreater(self.listed()["course"]["earned"], 1)

    def test_an_interrupted_update_can_be_repeated(self):
        self.enrol()
        self.write({"lessons/echo.md": "# Long\n" + "text\n" * 4000, "course.txt": COURSE + "assignment: cap\n"})
        self.dlab("course update", status=3, prefix=("sh", "-c", 'ulimit -f 16; exec "$@"', "sh"))
        self.assertIn("0 of 83 points", self.says("list"))
        (self.work / ".course/2/lessons").mkdir(parents=True)  # as SIGKILL would leave it
        self.assertIn("lessons/echo.md has changed", self.says("course update"))
        self.assertIn("0 of 183 points", self.says("list"))

    def test_a_bad_version_changes_nothing(self):
        self.enrol()
        self.write({"course.txt": COURSE + "due: soon\n"})
        self.assertIn("course.txt:25:", self.dlab("course update", status=2))
        shutil.rmtree(self.course)
        self.assertIn("which is gone", self.says("course update", 2))
        self.assertIn("0 of 83 points", self.says("list"))

    def test_a_damaged_copy_is_repaired(self):
        self.enrol()
        for damage in (lambda copy: (copy / "tests/busy.scenario").unlink(), shutil.rmtree,
                       lambda copy: (copy / "course.txt").write_text("course: 1\nassignment: raft\n"),
                       lambda copy: (copy / "manifest.txt").write_text("")):
            damage(next((self.work / ".course").iterdir()))
            self.assertRegex(self.says("list", 3), "is damaged: .* Run `dlab course update`")
            self.assertIn("Repaired", self.dlab("course update"))
        for path in (self.work / ".course").rglob("*.txt"):  # as git on Windows checks them out
            path.write_bytes(path.read_bytes().replace(b"\n", b"\r\n"))
        self.assertIn("0 of 83 points", self.says("list"))

    def test_an_installed_course_is_the_default(self):
        self.dlab("new source --course course")
        home = self.folder / "home"
        shutil.copytree(self.folder / "source/.course/1", home / "course")
        for name in ("stages", "core"):
            (home / name).symlink_to(ROOT / name)
        self.env.update(DLAB_HOME=str(home), TZDIR=str(self.folder))
        self.assertIn("due Fri 2099-03-20 23:59 UTC-04:00", self.says("list"))
        self.dlab("new plain --no-course --main-path")
        self.assertIn("Stage 9", self.dlab("list", cwd=self.folder / "plain"))
        self.assertIn("with 2 labs", self.dlab("new work"))
        self.assertIn("Nothing to add", self.dlab("new --add ."))
        self.assertIn("is up to date", self.dlab("course update"))
        self.assertIn("now follows", self.dlab("course update", cwd=self.folder / "plain"))

    def test_an_own_lab_arrives_without_its_solutions(self):
        self.enrol()
        self.add_own_lab()
        self.assertIn("shop is new", self.says("course update"))
        copied = {p.name for p in (self.work / ".course/2/labs/shop").iterdir()}
        self.assertIn("lab.txt", copied)
        self.assertFalse(copied & {"solution", "wrong"})
        solution = next((self.course / "labs/shop/solution/python").glob("*.py")).read_text()
        (self.work / "shop/shop.py").write_text(solution)
        test = self.listed()["labs"][-1]["tests"][0]["id"]
        shutil.rmtree(self.course)
        self.assertRegex(self.says(f"test shop -t {test}"), r"Assignment shop: [0-9.]+ of 7 points")
        self.dlab("guide shop")


if __name__ == "__main__":
    main()
