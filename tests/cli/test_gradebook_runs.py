#!/usr/bin/env python3
"""Mistakes and changes over a term: undoing runs, merging copies, several assistants, and students who change."""
import os
import re
import shutil
import stat

from class_fixtures import SBATCH
from harness import main
from term_fixtures import BROKEN, ECHO, GOOD, ON_TIME, POLICY, UNREADABLE, TermTest, course, export

ONE, TWO = ("--course", "course", "--labs", "one"), ("--course", "course", "--labs", "two")
WRONG = {**GOOD, "echo.py": ECHO.replace('.get("echo")', '.get("other")')}


def canvas(first_upload, code):
    return {f"{name}_{user}_{first_upload + user}_echo.py": code for name, user in (("pupila", 11), ("pupilb", 12))}


class Undo(TermTest):
    def test_wrong_download(self):
        self.put({**course(), "first": canvas(500, WRONG["echo.py"]), "second": canvas(600, ECHO)})
        self.dlab("first", *ONE)
        self.dlab("second", *TWO)
        tables = {name: self.output(name) for name in ("term.csv", "canvas.csv", "grades.csv")}
        self.assertIn("looks like the download for one, not two", self.dlab("first", *TWO, status=2))
        self.assertIn("--out grades --undo 3", self.dlab("first", *TWO, "--yes"))
        self.assertEqual(self.term("two"), {"11": "0", "12": "0"})
        self.assertIn("would change", self.dlab("--undo", "3", "--dry-run"))
        self.assertIn("(11): two from 0 to 10", self.dlab("--undo", "3"))
        self.assertEqual({name: self.output(name) for name in tables}, tables)
        self.assertEqual(list(self.folder.glob("grades/students/*/two-*")), [])
        self.assertRegex(self.dlab("--runs"),
                         r"  3  \S+ \S+  .+  2  first --labs two  \(undone by run 4\)\n  4 .*--undo 3")
        self.assertEqual([row["run"] for row in self.rows("changes.csv")], list("11223344"))
        self.assertIn("to restore it, use --undo 4", self.dlab("--undo", "3", status=2))
        self.assertIn("there is no run 9", self.dlab("--undo", "9", status=2))
        self.assertIn("two from 10 to 0", self.dlab("--undo", "4"))

    def test_not_graded_is_a_change(self):
        self.put({**course(), "first": export("one", *[(login, 0, GOOD) for login in "abc"]),
                  "second": export("two", ("a", 30, UNREADABLE), ("b", 0, UNREADABLE), first=4)})
        self.dlab("first", *ONE)
        said = self.dlab("second", *TWO, status=3)
        self.assertRegex(said, "(?s)Found 2 submissions.*0 new scores, and 2 not graded.*2 of 2 submissions could not")
        self.assertNotIn("deducted", said)
        self.assertRegex(self.dlab(status=3), "(?s)No score changed.*2 of 2 submissions")
        said = self.dlab("--undo", "2")
        self.assertEqual(said.count("two from not graded to no score"), 2)
        self.assertEqual([line.split()[4] for line in self.dlab("--runs").splitlines()[1:]], ["3", "2", "2"])

    def test_an_undo_names_what_it_exports(self):
        self.put({**course(), "first/a": GOOD, "second/a": BROKEN})
        self.dlab("first", *ONE)
        self.dlab("second", *TWO)
        for run, name in ("2", "one"), ("3", "two"):
            self.assertIn(f"Exporting --labs {name}.\n", self.dlab("--undo", run))
            self.assertEqual(self.table("canvas.csv")[0][-1], name)

    def test_other_signs_of_a_wrong_download(self):
        self.put({**course(), "new": canvas(600, ECHO), "old": canvas(500, ECHO),
                  "Two (1)": {"a": BROKEN, "b": BROKEN}})
        self.dlab("new", *ONE)
        for download, doubt in (("old", "an old download"),
                                ("Two (1)/", "by its name, Two (1) is the download for two")):
            self.assertIn(doubt, self.dlab(download, *ONE, status=2))
        self.assertIn("an old download", self.dlab("old", *ONE, "--dry-run"))
        self.assertEqual(self.dlab("--runs").count("--labs"), 1)
        self.dlab("Two (1)", *TWO)
        self.assertIn("exactly the files that were graded for two", self.dlab("Two (1)", *ONE, "--yes"))

    def test_files_and_the_only_run(self):
        self.use_past_due_dates()
        self.put({**course(), "class/a": GOOD, "days.csv": "student,days\na,2\n", "roster.csv": "Username\na\nb\n",
                  "rubric.json": '{"late": {"days": {"a": 1}}}', "points.csv": "student,points,reason\na,-3,style\n"})
        self.dlab("class", *ONE, *ON_TIME)
        for words in ("--rubric", "rubric.json"), ("--times", "days.csv"), ("--adjust", "points.csv"), (
                "--roster", "roster.csv"), ("--forget", "adjustments"):
            self.dlab(*words)
        for run, scores in (3, {"a": "9", "b": "missing"}), (6, {"a": "6", "b": "missing"}), (5, {"a": "6"}), (
                2, {"a": "7"}), (4, {"a": "10"}):
            self.dlab("--undo", str(run))
            self.assertEqual(self.term("one"), scores)
        self.assertIn("a: one from 10 to no score", self.dlab("--undo", "1"))
        self.assertEqual((self.rows("term.csv"), list(self.folder.glob("grades/students/*"))), ([], []))

    def test_a_choice_of_attempt_follows_the_attempt(self):
        self.put({**course(), **{f"v{n}": export("one", ("a", 24 * n, GOOD), first=n) for n in (1, 2, 3)},
                  "pick.csv": "student,item,points,reason\na,attempt 2,,agreed\n"})
        for words in ["v1"], ["v2"], ["v3"], ["--adjust", "pick.csv"]:
            self.dlab(*words, *ONE)
        self.assertIn("No score changed", self.dlab("--undo", "1"))
        self.assertRegex(self.dlab("--undo", "2", status=3), "(?s)from 8 to 7.*that you chose is no longer")


class Merging(TermTest):
    def test_adjustments_in_two_copies(self):
        self.put({**course(), "class": {"sa": GOOD, "sb": GOOD, "sc": BROKEN},
                  "a.csv": "student,points,reason\nsa,-5,banned library\nsb,-1,style\nsc,-1,style\n",
                  "b.csv": "student,points,reason\nsa,2,banned library\nsb,-2,no report\nsc,-2,style\n"})
        self.dlab("class", *ONE)
        for copy in "a", "b":
            shutil.copytree(self.folder / "grades", self.folder / copy)
        for copy in "a", "b":
            self.dlab("--adjust", f"{copy}.csv", "--out", copy, "--confirm", "other-maximum")
        said = self.dlab("--merge", "b", "a", *ONE, status=3)
        self.assertRegex(said, r"conflict in one for sa: the score is 12.* would be 5: adjustment -5 \(banned library")
        self.assertEqual(self.term("one"), {"sa": "held", "sb": "7", "sc": "held"})
        self.assertIn("No score changed", self.dlab("--merge", "a", "b", *ONE, status=3))
        self.dlab("--undo", "4")
        self.assertIn("a still counted a run that run 6 has undone", self.dlab("--merge", "a", *ONE))
        self.assertEqual(self.term("one"), {"sa": "10", "sb": "10", "sc": "0"})

    def test_missing_shard(self):
        self.put({**course(), "class": {name: BROKEN for name in "abcd"}})
        for shard in "123":
            self.dlab("class", *ONE, "--seed", "7", "--shard", f"{shard}/3", "--out", f"part.{shard}")
        self.assertIn('shard 2 of 3 is missing.\n  Held back: b.',
                      self.dlab("--merge", "part.1", "part.3", *ONE, status=3))
        self.assertIn("shard 2 of 3 is missing", self.output("index.html"))
        self.assertNotIn("shard", self.dlab("--merge", "part.2", *ONE))
        self.assertEqual(len(self.term("one")), 4)

    def test_different_seeds(self):
        self.put({**course(), "first/a": GOOD, "second/b": GOOD})
        self.dlab("first", *ONE, "--seed", "7", "--out", "x")
        self.dlab("second", *ONE, "--seed", "8", "--seeds", "2", "--out", "y")
        self.assertIn("1 with --seed 7 --seeds 1; 1 with --seed 8 --seeds 2", self.dlab("--merge", "x", "y", *ONE))
        self.assertNotIn("different seeds", self.dlab("second", *ONE))
        self.assertEqual(self.query("grades", "SELECT DISTINCT seeds FROM grades"), [(1,)])

    def test_a_refused_merge_leaves_nothing(self):
        self.put({**course(), "first/a": GOOD, "second/b": BROKEN})
        self.dlab("first", *ONE)
        self.dlab("second", *ONE, "--out", "y")
        self.dlab("second", "--labs", "echo", "--out", "plain")
        self.dlab("--merge", "y", "nowhere", *ONE, status=3)
        self.assertIn("not an assignment of this course", self.dlab("--merge", "plain", *ONE, status=3))
        self.assertIn("follow a course", self.dlab("--merge", "y", "--out", "plain", status=3))
        self.assertIn("No score changed", self.dlab("--out", "plain"))
        self.assertNotIn("second", self.dlab("--runs"))
        self.dlab("--undo", "1")
        self.assertEqual(self.rows("term.csv"), [])


class Assistants(TermTest):
    def modes(self):
        return {path.name: stat.S_IMODE(path.stat().st_mode) for path in (self.folder / "grades").rglob("*")}

    def test_a_group_folder_whatever_the_umask(self):
        self.put({**course(), "class/a": WRONG})
        (self.folder / "grades").mkdir()
        (self.folder / "grades").chmod(0o770)
        self.addCleanup(os.umask, os.umask(0o077))
        self.dlab("class", *ONE)
        self.assertIn("attempts", self.modes())
        self.assertEqual({name: mode for name, mode in self.modes().items() if mode & 0o067 != 0o060}, {})

    def test_replays_stay_private_in_other_folders(self):
        self.put({**course(), "class/a": WRONG})
        self.addCleanup(os.umask, os.umask(0o022))
        self.dlab("class", *ONE)
        self.assertEqual((self.modes()["attempts"], self.modes()["grades.db"]), (0o700, 0o644))

    def test_the_last_run_does_not_choose_the_assignment(self):
        self.use_past_due_dates()
        self.put({**course(), "first/a": GOOD, "second/a": BROKEN, "points.csv": "student,points,reason\na,2,bonus\n",
                  "days.csv": "student,days\na,1\n", "teams.csv": "Username,Group\na,Red\n", "rubric.json": "{}",
                  "named.csv": "student,assignment,points,reason\na,one,2,bonus\n", "all.csv": "Username\na\nb\n"})
        self.dlab("first", *ONE, *ON_TIME)
        self.dlab("second", *TWO)
        for words in (("--adjust", "points.csv"), ("--times", "days.csv"), ("--roster", "teams.csv"),
                      ("--rubric", "rubric.json"), ("--forget", "times")):
            said = self.dlab(*words, status=2)
            self.assertIn(f"which assignment is {words[0]} for? Add --labs with any of one, two", said)
            self.assertNotIn("Exporting", said)
        self.assertIn("Exporting --labs two, as in the last run",
                      self.dlab("--adjust", "named.csv", "--roster", "all.csv"))
        self.dlab(*ONE, "--confirm", "other-maximum")
        self.dlab(*TWO)
        self.assertEqual(self.term("one"), {"a": "12", "b": "missing"})
        self.put({"course/grade.json": '{"late": {"days": {"a": 1}}}'})
        self.assertIn("which assignment is the changed grade.json for?", self.dlab(status=2))

    def test_the_course_is_named_when_it_was_not_typed(self):
        self.put({**course(), "class/a": BROKEN})
        self.assertNotIn("Using the course", self.dlab("class", *ONE))
        self.assertRegex(self.dlab("class", "--labs", "one"), r'Using the course ".+" in \S*course\.\n')

    def test_storms_are_kept_for_each_assignment(self):
        text = course()["course/course.txt"].replace("parts: one", "parts: odd")
        self.put({"course/course.txt": text, "class/a": BROKEN})
        self.assertNotIn("storms", self.dlab("class", *ONE, "--storms", "3"))
        self.assertIn("default of 500 storms for two, because --storms is kept for each", self.dlab("class", *TWO))
        self.assertIn("Continuing with 3 storms for one", self.dlab("class", *ONE))
        self.assertNotIn("storms", self.dlab("class", *TWO))

    def test_a_roster_warning_names_its_assignments(self):
        self.use_past_due_dates()
        self.put({**course(), "first/a": GOOD, "second": {"a": BROKEN, "b": BROKEN}, "all.csv": "Username\na\nb\nc\n"})
        self.dlab("first", *ONE, *ON_TIME)
        self.dlab("second", *TWO)
        self.assertEqual(re.findall(r"(\w+): .* no submission.\n  Missing: (.*)\.",
                                    self.dlab("--roster", "all.csv", "--labs", "one,two")),
                         [("one", "b, c"), ("two", "c")])

    def test_times_for_all_late_work_end_the_warning_about_canvas(self):
        self.put({**course(), "first": {"a_11_21_echo.py": ECHO, "b_LATE_12_22_echo.py": ECHO},
                  "second": canvas(600, WRONG["echo.py"]), "days.csv": "student,days\n12,2\n"})
        self.assertIn("--times URL", self.dlab("first", *ONE, status=3))
        self.assertNotIn("has no times", self.dlab("first", *ONE, "--times", "days.csv") + self.dlab(*ONE))
        self.assertIn("has no times", self.dlab("second", *TWO))
        self.assertNotIn("has no times", self.dlab(*TWO))


class Students(TermTest):
    def test_a_number_outranks_name_and_address(self):
        numbers = {"a": "1001", "a.new": "1001"}
        self.put({**course(), "first": export("one", ("a", 0, GOOD), numbers=numbers),
                  "second": export("two", ("a.new", 0, GOOD), numbers=numbers)})
        self.dlab("first", *ONE)
        self.assertIn("so they count as one student", self.dlab("second", *TWO))
        self.assertEqual(self.term("total"), {"a.new": "20"})
        self.dlab(*ONE)
        self.assertEqual([row[:3] for row in self.table("moodle.csv")[1:]], [["1001", "a.new@example.org", "10"]])

    def test_an_old_download_after_the_roster_has_changed(self):
        self.put({**course(), "first": export("one", ("a", 0, BROKEN)), "late": export("one", ("a", 1, GOOD), first=2),
                  "1.csv": "Name,Email,SID\nPupil A,a@example.org,1001\n",
                  "2.csv": "Name,Email,SID\nRenamed,a.new@example.org,1001\n"})
        self.dlab("first", *ONE, "--roster", "1.csv")
        self.dlab("--roster", "2.csv")
        self.assertNotIn("matches no", self.dlab("late", *ONE))
        self.assertEqual(self.table("moodle.csv")[1:], [["1001", "a.new@example.org", "9"]])

    def test_a_number_that_two_students_typed(self):
        numbers = {"a": "1001", "b": "1001", "c": "0", "d": "0"}
        self.put({**course(), "first": export("one", ("a", 0, GOOD), ("b", 0, BROKEN), ("c", 0, GOOD), numbers=numbers),
                  "second": export("two", ("d", 0, BROKEN), numbers=numbers)})
        self.assertIn("use --join a@example.org,b@example.org", self.dlab("first", *ONE))
        self.dlab("second", *TWO)
        self.assertEqual(self.term("total"), {"a": "10", "b": "0", "c": "10", "d": "0"})

    def test_join(self):
        self.put({**course(POLICY + "slip days: 1\n"), "first": export("one", ("a", 5, GOOD)), "second/sa": GOOD,
                  "days.csv": "student,days\nsa,1\n"})
        self.dlab("first", *ONE)
        self.dlab("second", *TWO, "--times", "days.csv")
        self.assertIn("matches no student", self.dlab("--join", "sa,z", status=2))
        self.assertIn("two from 10 to 9", self.dlab("--join", "sa,a@example.org"))
        self.assertEqual(self.term("total"), {"a": "19"})
        self.assertIn("already mean one student", self.dlab("--join", "sa,a@example.org", status=2))
        self.dlab("--undo", "3")
        self.assertEqual(self.term("total"), {"a": "10", "sa": "10"})

    def test_remove(self):
        traces = "Pupil D", "dropped@example.org", "20270042", "a private reason"
        numbers = {"dropped": "20270042"}
        self.put({**course(), "first": export("one", ("dropped", 0, WRONG), ("b", 0, WRONG), numbers=numbers),
                  "second": export("two", ("b dropped", 0, GOOD), numbers=numbers, first=3),
                  "third": export("three", ("dropped", 0, WRONG), numbers=numbers, first=4),
                  "roster.csv": "Name,Email,SID\nPupil D,dropped@example.org,20270042\nPupil B,b@example.org,7\n",
                  "days.csv": "student,days\n20270042,2\n", "points.csv": "student,points,reason\n"
                  "Pupil D,-1,a private reason\nb,1,helped pupil d and Pupil D\n"})
        self.put_program("sbatch", SBATCH)
        self.dlab("first", *ONE, "--roster", "roster.csv", "--adjust", "points.csv", "--slurm", "1")
        self.dlab("second", *TWO, "--times", "days.csv", "--regrade", "dropped@example.org")
        self.dlab("third", "--labs", "three")
        self.dlab("--undo", "3")
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        self.assertIn("Nothing was removed", self.dlab("--remove", "20270042"))
        self.assertEqual(self.term("total"), {"dropped": "8", "b": "9"})
        self.put({"grades/own notes.txt": "ask dropped@example.org"})
        said = self.dlab("--remove", "20270042", "--yes")
        self.assertRegex(said, '(?s)No score changed.*own notes.txt in the output folder still mentions "dropped@')
        self.assertEqual([path.name for path in self.files_with(*traces)], ["own notes.txt"])
        self.assertEqual(len(list(self.folder.glob("grades/attempts/*"))), 1)
        self.assertEqual((self.term("total"), self.query("grades", "PRAGMA freelist_count")), ({"b": "9"}, [(0,)]))
        self.assertIn("cannot be undone", self.dlab("--undo", "5", status=2))
        for words in ("copy",), ("grades", "--out", "copy"):
            self.assertIn("copy still has a student", self.dlab("--merge", *words, status=3))
        self.dlab("--remove", "dropped@example.org", "--yes", "--out", "copy")
        self.dlab("--merge", "copy")
        self.dlab("--undo", "4")
        self.assertEqual([path.name for path in self.files_with(*traces)], ["own notes.txt"])

    def test_remove_finds_a_name_in_either_order(self):
        self.put({**course(), "class": {"sa": GOOD, "sb": GOOD, "sc": GOOD},
                  "roster.csv": 'Name,Username\n"Last, First Middle",sa\nGiven Family,sb\nPupil C,sc\n',
                  "points.csv": 'student,points,reason\n'
                  'sc,-1,"with First Middle Last, first last and Family, Given; not Pupil C"\n'})
        self.dlab("class", *ONE, "--roster", "roster.csv", "--adjust", "points.csv")
        self.put({"grades/notes.txt": "ask FIRST LAST"})
        self.assertIn('notes.txt in the output folder still mentions "First Last"',
                      self.dlab("--remove", "sa", "--yes"))
        self.assertNotIn("still mentions", self.dlab("--remove", "sb", "--yes"))
        self.assertEqual(self.files_with("Middle", "first last", "Family"), [])
        self.assertIn("with (removed), (removed) and (removed); not Pupil C", self.output("changes.csv"))

    def test_slip_days_that_would_save_nothing(self):
        self.put({**course(POLICY + "slip days: 2\n"), "first": export("one", ("a", 30, BROKEN), ("b", 30, GOOD)),
                  "second": export("two", ("a", 30, GOOD), ("b", 30, GOOD), first=3),
                  "score.csv": "student,assignment,item,points,reason\nb,one,score,6,oral exam\n"})
        self.assertEqual(self.dlab("first", *ONE).count("2 slip days used"), 1)
        self.dlab("second", *TWO)
        self.assertEqual(self.term("two"), {"a": "10", "b": "8"})
        self.assertIn("two from 8 to 10", self.dlab("--adjust", "score.csv"))


if __name__ == "__main__":
    main()
