#!/usr/bin/env python3
"""What `dlab grade` holds back from the platform, and how it survives interruptions, upgrades and shortages."""
import re
import shutil
import signal

from class_fixtures import NODE, SBATCH, mock_canvas, starter, zipped
from harness import main
from term_fixtures import BROKEN, ECHO, GOOD, UNREADABLE, TermTest, built_by, course, export, recorded

ONE, TWO = ("--course", "course", "--labs", "one"), ("--course", "course", "--labs", "two")


class CheckTest(TermTest):
    def exported(self):
        return {row[3]: row[-1] for row in self.table("canvas.csv")[2:]}

    def follow(self, said, purpose, status=0):
        """Runs the command that dlab printed for this purpose."""
        return self.dlab(*re.search(purpose + ".*: dlab grade (.*)", said)[1].split(), status=status)


class Interruptions(CheckTest):
    def interrupt(self, number):
        """The second download gives sa 0 points, and then stops at sb."""
        stops = built_by(f"cd '{self.folder}'; [ ! -f stop ] || kill -{int(number)} -$(cat pid)")
        self.put({**course(), "first": {name: GOOD for name in ("sa", "sb", "sc")}, "stop": "",
                  "second": {"sa": built_by(f"echo >> '{self.folder}/builds'; false"), "sb": stops},
                  "points.csv": "student,points,reason\nsc,-1,style\n"})
        self.dlab("first", *ONE)
        said = self.dlab("second", *ONE, "--adjust", "points.csv", status=-number)
        (self.folder / "stop").unlink()
        return said

    def test_ctrl_c_changes_nothing_until_the_run_is_continued(self):
        self.assertIn("Run 2 did not finish", self.interrupt(signal.SIGINT))
        self.assertEqual(self.exported(), {"sa": "10", "sb": "10", "sc": "10"})
        self.assertNotIn("no build", self.output("students/sa/results.json"))
        self.assertRegex(self.dlab("--runs"), r"second --labs one --adjust points.csv  \(unfinished")
        with mock_canvas(*(f"sis_login_id:s{x}" for x in "abc")) as (url, pushed):
            said = self.dlab("--labs", "one", "--push", url, status=3)
        self.assertRegex(said, r"(?s)sa: one from 10 to 10 \(held\).*Held back: sa, sb")
        self.assertEqual((pushed, self.exported()), ({"sis_login_id:sc": "10"}, {"sc": "10"}))
        self.assertIn("Continuing run 2, which did not finish", self.follow(said, "To continue it"))
        self.assertRegex(self.dlab("--runs"), r"points.csv  \(continued by run 4\)")
        self.assertEqual(self.exported(), {"sa": "0", "sb": "10", "sc": "9"})
        self.assertEqual((self.folder / "builds").read_text(), "\n")
        self.assertIn("send them again", self.dlab("--undo", "4", status=3))
        self.assertRegex(self.dlab("--runs"), r"points.csv  \(unfinished")

    def test_a_killed_run_can_be_discarded_also_after_a_merge(self):
        self.interrupt(signal.SIGKILL)
        for words in ("--merge", "grades", *ONE, "--out", "merged"), ():
            said = self.dlab(*words, status=3)
            self.assertIn("run 2 did not finish", said)
        self.assertIn("No score changed", self.follow(said, "To discard it"))
        self.assertEqual(self.exported(), {"sa": "10", "sb": "10", "sc": "10"})

    def test_a_run_can_be_continued_after_other_commands(self):
        """The run stops at b1, and has not reached c1. Their namesakes are graded in the meantime."""
        stops = built_by(f"cd '{self.folder}'; [ ! -f stop ] || kill -9 -$(cat pid)")
        self.put({**course(), "first": export("one", ("a", -1, GOOD)), "stop": "",
                  "second": export("one", ("b1", -1, stops), ("c1", -1, GOOD), first=2),
                  "third": export("one", ("b2", -1, GOOD), ("c2", -1, GOOD), first=4)})
        self.dlab("first", *ONE)
        self.dlab("second", *ONE, status=-signal.SIGKILL)
        (self.folder / "stop").unlink()
        self.dlab("--merge", "grades", *ONE, "--out", "merged", status=3)
        self.dlab("--undo", "1", status=3)
        for folder in "merged", "grades":
            with self.subTest(folder):
                self.follow(self.dlab("third", *ONE, "--out", folder, status=3), "To continue it")
                self.assertIn("continued by run", self.dlab("--runs", "--out", folder))
        self.assertEqual(self.exported(), {f"{login}@example.org": "10" for login in ("b1", "b2", "c1", "c2")})

    def test_a_failed_export_leaves_no_outdated_table(self):
        self.put({**course(), "class/sa": GOOD, "points.csv": "student,points,reason\nsa,-1,style\n"})
        self.dlab("class", *ONE)
        (self.folder / "grades/grades.csv").unlink()
        self.put({"grades/grades.csv/in the way": ""})
        self.dlab("--adjust", "points.csv", status=3)
        self.assertFalse((self.folder / "grades/canvas.csv").exists())

    def test_no_undo_is_offered_for_an_edit_of_the_course(self):
        self.put({**course(), "class/sa": GOOD, "late/sb": GOOD})
        self.dlab("class", *ONE)
        self.put({name: text.replace("points: 10", "points: 1") for name, text in course().items()})
        self.assertNotIn("--undo", self.dlab())
        self.assertIn("does not restore course.txt", self.dlab("--undo", "2"))
        self.put(course())
        self.assertIn("except for the changes to the course", self.dlab("late", *ONE))


class Builds(CheckTest):
    def upgrade(self):
        self.put({**course(), "first": {"sa": GOOD, "sb": BROKEN}, "late/sc": GOOD})
        self.dlab("first", *ONE)
        self.program = self.other_build()
        self.assertNotIn("build 0", self.dlab("first", *ONE))  # one build has still graded everything
        said = self.dlab("late", *ONE, "--yes", status=3)
        self.assertRegex(said, r"(?s)different builds.*\(build 0{12}\).*Held back: sa, sb")
        self.assertEqual(self.exported(), {"sc": "10"})
        return said

    def test_passing_the_download_again_regrades(self):
        self.upgrade()
        self.assertIn("testing 2 submissions again", self.dlab("first", *ONE))
        self.assertEqual(self.exported(), {"sa": "10", "sb": "0", "sc": "10"})

    def test_slurm_jobs_do_not_keep_the_results_of_another_build(self):
        self.put({**course(), "first/sa": GOOD, "late/sb": GOOD})
        self.put_program("sbatch", SBATCH)
        self.dlab("first", *ONE, "--slurm", "1")
        self.program = self.other_build()
        self.dlab("late", *ONE, status=3)
        self.dlab("first", *ONE, "--slurm", "1")

    def test_a_confirmation_lasts_until_it_is_undone(self):
        said = self.follow(self.upgrade(), "To keep their scores")
        self.assertNotIn("again", self.dlab("first", *ONE))
        self.assertEqual(len(self.exported()), 3)
        self.assertIn("Held back: sa, sb", self.follow(said, "To take it back", status=3))

    def test_release_5_is_migrated_with_a_backup(self):
        self.use_past_due_dates()
        self.put({**recorded("cf7e458c"), "late": export("two", ("e", 0, GOOD), first=9)})
        tables = {name: self.rows(name) for name in ("grades.csv", "canvas.csv", "moodle.csv", "term.csv")}
        ledger = self.query("grades", "SELECT * FROM ledger")
        self.assertRegex(self.dlab(*TWO), "(?s)grades-format-4.db is a backup.*No score changed")
        self.assertEqual({name: self.rows(name) for name in tables}, tables)
        self.put({"restored/grades.db": (self.folder / "grades/grades-format-4.db").read_bytes()})
        self.assertEqual(self.query("restored", "PRAGMA user_version"), [(4,)])
        self.assertEqual(self.query("restored", "SELECT * FROM ledger"), ledger)
        self.assertIn("by an earlier release", self.dlab("late", *TWO, status=3))
        self.assertEqual(self.exported(), {"e@example.org": "10"})
        self.dlab("--remove", "a@example.org", "--yes", status=3)
        self.assertEqual(self.files_with("a@example.org"), [])


class Starters(CheckTest):
    def test_a_download_of_starters(self):
        untouched = starter("python")
        worked = {**untouched, "echo/echo.py": NODE}
        self.put({**course(), "wrong": {"sa": untouched, "sb": untouched, "sc": worked},
                  "right": {"sa": untouched, "sb": worked, "sc": worked},
                  "other": {**untouched, "Echo.hs": "main = return ()",
                            "dlab.json": '{"labs": {"echo": {"run": ["runghc", "Echo.hs"]}}}'}})
        self.put_program("runghc", "")
        self.assertNotIn("unchanged starter", self.dlab("other", *ONE, "--dry-run"))
        said = self.dlab("wrong", *ONE, status=3)
        self.assertEqual(self.exported(), {"sc": "10"})
        self.assertIn("Held back: sa, sb", self.output("index.html"))
        self.follow(said, "If it was the wrong download")
        self.assertIn("review: one: the code is the unchanged starter", self.dlab("right", *ONE))
        self.dlab("wrong", *ONE, "--yes")
        self.dlab()
        self.assertEqual(self.exported(), {"sa": "0", "sb": "0", "sc": "10"})


class Merges(CheckTest):
    def test_a_missed_assignment_does_not_drop_the_student(self):
        self.put({**course(), "first/sa": BROKEN, "second": {"sa": BROKEN, "sb": GOOD}})
        self.dlab("first", *ONE)
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        self.dlab("second", *TWO, "--out", "copy")
        self.dlab("--merge", "copy")
        self.assertEqual(self.table("canvas.csv")[0][-2:], ["one", "two"])
        self.assertEqual([row[3::2] for row in self.table("canvas.two.csv")[2:]], [["sa", "0"], ["sb", "10"]])

    def test_a_merge_only_reads_its_sources(self):
        def contents():
            return {path: (path.stat().st_mtime_ns, path.is_file() and path.read_bytes())
                    for path in [self.folder / "grades", *(self.folder / "grades").rglob("*")]}

        self.put(recorded("4d25f9bd"))
        before = contents()
        self.dlab("--merge", "grades", *TWO, "--out", "merged")
        self.assertEqual(contents(), before)
        self.assertEqual((self.folder / "merged/term.csv").read_text(), self.output("term.csv"))

    def test_work_that_an_earlier_run_could_not_grade_is_named(self):
        self.put({**course(), "first/sa": UNREADABLE, "late/sb": BROKEN})
        self.dlab("first", *ONE, status=3)
        self.assertIn("Left out: sa", self.dlab("late", *ONE))


class Shortages(CheckTest):
    """The builds and nodes only say that they were refused something."""

    def test_a_submission_is_tried_again_alone(self):
        wait = "for i in $(seq 1200); do {} && break; sleep 0.1; done"
        victim_has_ended = "[ -s refused ] && ! kill -0 $(cat refused)"
        holder = f"cd '{self.folder}'; touch held; {wait.format(victim_has_ended)}; rm held"
        victim = f"cd '{self.folder}'; [ -f refused ] || {wait.format('[ -f held ]')}; [ ! -f held ] || " \
                 "{ echo 'sh: Cannot fork'; echo $PPID > refused; false; }"
        self.put({**course(), "class": {"sa": built_by(holder), "sb": built_by(victim)}})
        self.dlab("class", *ONE, "-j", "2")
        self.assertTrue((self.folder / "refused").exists())
        self.assertEqual(self.exported(), {"sa": "10", "sb": "10"})

    def test_a_node_gets_one_more_try(self):
        refusal = 'sys.exit("RuntimeError: can\'t start new thread")\n'
        mark = f"{self.folder}/refused"
        once = f"import os, sys\nif not os.path.exists({mark!r}):\n    os.mkdir({mark!r})\n    {refusal}"
        self.put({**course(), "class": {"sa": {**GOOD, "echo.py": once + ECHO},
                                        "sb": {**GOOD, "echo.py": "import sys\n" + refusal}}})
        self.dlab("class", *ONE)
        self.assertEqual(self.exported(), {"sa": "10", "sb": "0"})


class Names(CheckTest):
    def test_a_zip_in_code_page_437_and_other_apostrophes(self):
        names = {"ZoX MYller": "Zoë Müller".encode("cp437"), "Sean O___Neil": "Sean OʼNeil ".encode()}
        archive = zipped({f"{name}/echo.py": ECHO for name in names})
        for placeholder, name in names.items():
            archive = archive.replace(placeholder.encode(), name)
        self.put({**course(), "class.zip": archive,
                  "roster.csv": "Name,Email\nZoë\u00a0Müller,z@example.org\nSeán O'Neil,s@example.org\n"})
        said = self.dlab("class.zip", *ONE, "--roster", "roster.csv", "--dry-run")
        self.assertNotIn("matches no", said)
        self.assertEqual(len(re.findall("student: .*@example.org", said)), 2)

    def test_remove_finds_other_spellings(self):
        spellings = "Zoë O'Neil’s", "“ZOË O’NEIL”", "Zoe\u0308\u00a0O‘Neil—yes", "Zoë O'Neilson"
        self.put({**course(), "class": {"sa": BROKEN, "sb": BROKEN},
                  "roster.csv": "Name,Username\nZoë O'Neil,sa\nPupil B,sb\n",
                  "points.csv": f"student,points,reason\nsb,1,{'; '.join(spellings)}\n"})
        self.dlab("class", *ONE, "--roster", "roster.csv", "--adjust", "points.csv")
        self.put({f"grades/{encoding}.txt": "ask Zoë O’Neil".encode(encoding) for encoding in ("cp1252", "utf-16")})
        said = self.dlab("--remove", "sa", "--yes")
        self.assertEqual(re.findall(r"(\S+) in the output folder still", said), ["cp1252.txt", "utf-16.txt"])
        self.assertIn("(removed)’s; “(removed)”; (removed)—yes; Zoë O'Neilson", self.output("changes.csv"))


if __name__ == "__main__":
    main()
