#!/usr/bin/env python3
"""The gradebook over a term: attempts, identities, kept options, late policies, adjustments and older formats."""
import json
import random
import re
import shutil

from class_fixtures import SBATCH
from harness import main
from term_fixtures import BROKEN, ECHO, GOOD, ON_TIME, POLICY, UNREADABLE, TermTest, course, export, recorded

ONE, TWO = ("--course", "course", "--labs", "one"), ("--course", "course", "--labs", "two")
COLUMNS = "student,assignment,item,points,reason\n"


def worksheet(*rows):
    return "Identifier,Full name,Email address,Last modified (submission)\n" + "".join(
        f"Participant {number},Pupil {login.upper()},{login}@example.org,{time}\n" for number, login, time in rows)


class Identities(TermTest):
    def test_gradescope_namesake(self):
        self.put({**course(one="extension: Pupil A +1 day"), "first": export("one", ("a1", 5, GOOD)),
                  "late": export("one", ("a2", 30, GOOD), first=2)})
        self.put_program("sbatch", SBATCH)
        self.dlab("first", *ONE)
        self.assertIn("was taken to mean Pupil A (a1@example.org)", self.dlab("late", *ONE, "--slurm", "1"))
        self.assertEqual([(row[3], row[-1]) for row in self.table("canvas.csv")[2:]],
                         [("a1@example.org", "10"), ("a2@example.org", "8")])
        self.assertIn("a1@example.org, a2@example.org", self.dlab("--history", "Pupil A", status=2))
        self.assertIn("No score changed", self.dlab("late/submission_2", *ONE, "--regrade", "a2@example.org"))

    def test_a_roster_does_not_join_namesakes(self):
        self.put({**course(), "class": export("one", ("a1", 0, BROKEN), ("a2", 0, BROKEN)),
                  "roster.csv": "Student,ID,SIS User ID\nPupil A,7,1\n"})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.assertEqual([row[1] for row in self.table("canvas.csv")[2:]], ["", ""])

    def test_regrade_drops_extension(self):
        self.put({**course(one="extension: b@example.org +7 days"),
                  "m": {"Pupil A_11_assignsubmission_file": BROKEN, "Pupil B_12_assignsubmission_file": GOOD},
                  "n/Pupil B_11_assignsubmission_file": BROKEN, "n.csv": worksheet((11, "b", "2049-04-01 09:05")),
                  "m.csv": worksheet((11, "a", "2049-03-12 09:05"), (12, "b", "2049-03-19 09:05"))})
        self.dlab("m", *ONE, "--roster", "m.csv", "--assignment", "Lab 1")
        tables = [self.output(name) for name in ("grades.csv", "moodle.csv", "moodle-worksheet.csv")]
        self.dlab("m/Pupil A_11_assignsubmission_file", "--labs", "one", "--regrade", "Pupil A_11")
        self.assertEqual(self.scores(), {"Pupil A_11": 0, "Pupil B_12": 10})
        self.assertEqual([self.output(name) for name in ("grades.csv", "moodle.csv", "moodle-worksheet.csv")], tables)
        self.dlab("n", *TWO, "--roster", "n.csv")
        self.assertEqual(self.term("total"), {"a": "0", "b": "10"})
        self.assertEqual(self.table("moodle-worksheet.csv")[1:], [["Participant 11", "Pupil B", "", "0"]])
        self.dlab("--labs", "one")
        self.assertEqual(self.output("moodle-worksheet.csv"), tables[2])
        self.dlab("--labs", "one,two")
        self.assertFalse((self.folder / "grades/moodle-worksheet.csv").exists())

    def test_a_team_submits_under_a_members_name(self):
        self.use_past_due_dates()
        self.put({**course(), "class/a": BROKEN, "roster.csv": "Username,Group\na,Red\nb,Red\n"})
        said = self.dlab("class", *ONE, "--roster", "roster.csv", status=3)
        self.assertRegex(said, r"Left out: b\.\n.*name the work after the group")

    def test_teams_in_a_roster_change(self):
        self.use_past_due_dates()
        self.put({**course(), "first": {"Red": GOOD, "Blue": BROKEN}, "second": {"Red": BROKEN, "Blue": GOOD},
                  "1.csv": "Username,Group\na,Red\nb,Red\nc,Blue\nd,\n", "2.csv": "Username,Group\na,Red\nb,Blue\n"})
        self.dlab("first", *ONE, "--roster", "1.csv", *ON_TIME)
        self.dlab("second", *TWO, "--roster", "2.csv", *ON_TIME)
        self.assertIn("No score changed", self.dlab("first", *ONE, "--regrade", "c"))
        self.assertEqual(self.term("one"), {"a": "10", "b": "10", "c": "0", "d": "missing"})
        self.assertEqual(self.term("two"), {"a": "0", "b": "10", "c": "missing", "d": "missing"})
        self.assertCountEqual([row["login"] for row in self.rows("grades.csv")], "abc")
        self.assertCountEqual([p.name for p in (self.folder / "grades/students").iterdir()], self.scores())

    def test_two_submissions_in_one_download(self):
        self.put({**course(), "class": {"a@example.org": GOOD, "sa": BROKEN},
                  "roster.csv": "Username,Email\nsa,a@example.org\n"})
        self.assertIn("belong to the same student", self.dlab("class", *ONE, "--roster", "roster.csv", status=3))
        self.dlab("class/a@example.org", *ONE)
        self.assertEqual(self.table("moodle.csv")[1:], [["", "a@example.org", "10"]])


class Attempts(TermTest):
    def test_resubmit_past_cutoff(self):
        self.put({**course(), "first": export("one", ("a", -5, GOOD)), "late": export("one", ("a", 300, GOOD), first=2),
                  "damaged": export("one", ("a", 1, UNREADABLE), first=3)})
        self.dlab("first", *ONE)
        self.assertIn("because it is past the cutoff. The score is 10", self.dlab("late", *ONE))
        self.dlab("damaged", *ONE, status=3)
        self.assertEqual(self.scores(), {"Pupil A": 10})
        self.assertRegex(self.output("students/Pupil A/index.html"), "(?s)10 of 10 points.*Attempt 2 does not count")
        self.put({"pick.csv": COLUMNS + "a,one,attempt 1,,the last upload has no code\n"})
        self.assertNotIn("Not graded", self.dlab("--adjust", "pick.csv"))

    def test_an_old_download_without_times_replaces_nothing(self):
        wrong = {**GOOD, "echo.py": ECHO.replace('.get("echo")', '.get("other")')}
        self.put({**course(), "first/a": wrong, "second/a": GOOD, "1.csv": "student,days\na,1\nb,3\n",
                  "2.csv": "student,days\na,2\n", "late/b": GOOD, "pick.csv": COLUMNS + "a,one,attempt 1,,agreed\n"})
        replay = self.folder / "grades/students/a/one-one.html"
        self.dlab("first", *ONE, "--times", "1.csv")
        self.assertIn("a: one from 0 to 8: attempt 2 counts", self.dlab("second", *ONE, "--times", "2.csv"))
        self.dlab("first", "late", *ONE)
        self.assertEqual((self.scores(), replay.exists()), ({"a": 8, "b": 7}, False))
        self.dlab("--adjust", "pick.csv", "--forget", "times")
        self.assertEqual((self.scores(), replay.exists()), ({"a": 0, "b": 10}, True))


class MismatchedFiles(TermTest):
    """A download is passed with the worksheet or times of an earlier or later one."""

    def put_resubmission(self, time):
        entry = "Pupil A_11_assignsubmission_file"
        self.put({**course(), f"first/{entry}": BROKEN, f"second/{entry}": GOOD,
                  "1.csv": worksheet((11, "a", "2049-03-12 09:05")), "2.csv": worksheet((11, "a", time))})
        self.dlab("first", *ONE, "--roster", "1.csv")

    def test_an_old_download_with_a_new_worksheet(self):
        self.put_resubmission("2049-03-13 09:05")
        self.dlab("second", *ONE, "--roster", "2.csv")
        self.dlab("first", *ONE, "--roster", "2.csv")
        self.assertEqual(self.term("one"), {"a": "9"})

    def test_a_new_download_with_an_old_worksheet(self):
        self.put_resubmission("2049-03-25 09:05")
        said = self.dlab("second", *ONE, "--roster", "1.csv", status=3)
        for roster in ("2.csv", "1.csv"):
            self.dlab("second", *ONE, "--roster", roster)
            self.assertEqual(self.term("one"), {"a": "0"})
        self.assertIn("still the time of its earlier attempt", said)

    def test_a_regrade_shows_its_own_lateness(self):
        self.put_resubmission("2049-03-25 09:05")
        self.assertIn("100% deducted", self.dlab("second", *ONE, "--roster", "2.csv"))
        self.assertNotIn("deducted", self.dlab("first", *ONE, "--regrade", "a"))

    def put_extension(self):
        head = ("Identifier,Full name,Email address,Last modified (submission),Status\n"
                "Participant 11,Pupil A,a@example.org,2049-03-12 09:05,Submitted for grading\n"
                "Participant 12,Pupil B,b@example.org,")
        late = head + "2049-03-19 09:05,Submitted for grading"
        self.put({**course(), "first/Pupil A_11_assignsubmission_file": BROKEN,
                  "late/Pupil B_12_assignsubmission_file": GOOD, "1.csv": head + "-,No submission\n",
                  "2.csv": late + " - Extension granted until: 2049-03-20 23:59\n",
                  "withdrawn.csv": late + " - 6 days 9 hours late\n"})

    def test_a_merged_old_worksheet_withdraws_no_extension(self):
        self.put_extension()
        self.dlab("first", "late", *ONE, "--roster", "2.csv", "--out", "new")
        self.dlab("first", *ONE, "--roster", "1.csv", "--out", "old")
        self.put({"plain.csv": "Full name,Email\nPupil A,a@example.org\n"})
        self.dlab("first", *ONE, "--roster", "plain.csv", "--out", "plain")
        for folders in (("new", "old"), ("new", "plain"), ("old", "new")):
            with self.subTest(folders):
                shutil.rmtree(self.folder / "grades", ignore_errors=True)
                said = self.dlab("--merge", *folders, *ONE)
                self.assertEqual(self.term("one"), {"a": "0", "b": "10"})
                self.assertEqual("had a newer worksheet" in said, "old" in folders)
        self.dlab("--roster", "withdrawn.csv", "--out", "new")
        self.assertIn("one from 10 to 0", self.dlab("--merge", "new", *ONE))
        self.dlab("--forget", "roster", "--roster", "1.csv", *ON_TIME)
        self.assertNotIn("had a newer worksheet", self.dlab("--merge", "new", *ONE))

    def test_an_old_worksheet_withdraws_no_extension(self):
        self.put_extension()
        self.put_program("sbatch", SBATCH)
        self.dlab("first", "late", *ONE, "--roster", "2.csv")
        for how in ((), ("--slurm", "1")):
            self.dlab("first", *ONE, "--roster", "1.csv", "--regrade", "a", *how)
            self.assertEqual(self.term("one"), {"a": "0", "b": "10"})
        self.assertIn("one from 10 to 0", self.dlab("--roster", "withdrawn.csv"))

    def test_old_times_backdate_no_resubmission(self):
        self.put({**course(), "first": {"a": BROKEN, "b": BROKEN}, "second/b": GOOD,
                  "1.csv": "student,days\na,0\nb,0\n", "2.csv": "student,days\nb,3\n"})
        self.dlab("first", *ONE, "--times", "1.csv")
        self.dlab("second", *ONE, "--times", "2.csv")
        self.dlab("first/a", *ONE, "--times", "1.csv", "--regrade", "a")
        self.assertEqual(self.scores(), {"a": 0, "b": 7})
        self.dlab("first/a", *ONE, "--times", "1.csv", "--out", "old")
        self.dlab("--merge", "old", *ONE)
        self.assertEqual(self.scores(), {"a": 0, "b": 7})
        self.assertIn("No score changed", self.dlab("--times", "1.csv"))
        self.put({"3.csv": "student,days\nb,0\n"})
        self.assertIn("b: one from 7 to 10", self.dlab("--times", "3.csv"))


class Terms(TermTest):
    def test_members_with_different_slip_days(self):
        self.put({**course(POLICY + "slip days: 1\n"), "first": export("one", ("b", 5, GOOD)),
                  "second": export("two", ("a b", 5, GOOD))})
        self.dlab("first", *ONE)
        self.assertIn("0% deducted; 10% deducted for Pupil B", self.dlab("second", *TWO))
        self.assertEqual(self.term("two"), {"a": "10", "b": "9"})

    def test_term_total(self):
        self.use_past_due_dates()
        self.put({**course(POLICY + "slip days: 2\n"), "first": export("one", ("a", 30, GOOD), ("b", 0, GOOD)),
                  "second": export("two", ("a", 5, GOOD))})
        self.dlab("first", *ONE, "--out", "g", "--seed", "1")
        self.assertIn("no results for one", self.dlab("second", *TWO, "--out", "h", "--seed", "2", status=3))
        self.assertIn("two from 10 to 9", self.dlab("--merge", "g", "h", "--course", "course", "--labs", "one,two"))
        self.assertEqual(self.table("grades.csv")[1:], [["Pupil A", "10", "9", "19", "20"],
                                                        ["Pupil B", "10", "0", "10", "20"]])
        self.assertEqual(self.table("moodle.one.csv")[2][2:], ["10"])
        self.assertEqual(self.term("two"), {"a": "9", "b": "missing"})
        self.assertIn("10 of 20 points", self.output("students/Pupil B/index.html"))
        self.assertNotIn("--seed is ignored", self.dlab("second", *TWO, "--seed", "2"))

    def test_adjustments_and_manual_points(self):
        self.put({**course("late: 2% per hour\n", one="manual: report 5"),
                  "class": export("one", ("a b", 4.5, GOOD), ("c", 0, UNREADABLE)),
                  "1.csv": COLUMNS + '"Pupil A, Pupil B",one,report,"3,5",<b>thin\nb,,,-20,copied\nc,,score,7,oral\n',
                  "2.csv": COLUMNS + "b,one,,withdrawn,copied\na,one,waiver,,illness\n"})
        self.dlab("class", *ONE, "--confirm", "missing-points", status=3)
        self.assertEqual(self.term("total"), {"a": "9", "b": "9", "c": ""})
        self.assertIn("from 9 to 12.5: report 3.5 (<b>thin)", self.dlab("--adjust", "1.csv", "--dry-run"))
        self.assertIn("from 9 to 12.5", self.dlab("--adjust", "1.csv"))
        self.assertIn("No score changed", self.dlab("class", *ONE, "--regrade", "a"))
        self.assertEqual(self.term("one"), {"a": "12.5", "b": "0", "c": "7"})
        page = self.output(f"students/{self.term('folder')['a']}/index.html")
        self.assertRegex(page, "(?s)12.5 of 15 points.*5 hours x 2% = 10%.*&lt;b&gt;thin")
        self.assertNotIn("copied", page)
        self.assertRegex(self.output(f"students/{self.term('folder')['b']}/index.html"),
                         r"(?s)>3.5 of 5<.*>-20<.*copied.*>\+7.5<.*never below 0")
        for row in self.rows("term.csv"):
            results = json.loads(self.output(f"students/{row['folder']}/results.json"))
            self.assertEqual(results["score"], float(row["total"]))
        for row, error in {"z,one,,1,r": "matches no student", "a,one,,1,": "reason is missing",
                           "a,one,report,6,r": "0 to 5 points", "a,one,essay,1,r": 'no item "essay"',
                           "a,one,,1.0.0,r": "not a number", "a,one,attempt 2,,r": "no such attempt",
                           "c,one,score,2,r": "an earlier row", "a,four,,1,r": 'graded for "four"'}.items():
            self.put({"bad.csv": f"{COLUMNS}c,one,score,1,valid\n{row}\n"})
            self.assertRegex(self.dlab("--adjust", "bad.csv", status=2), f"bad.csv: row 3: .*{error}")
        self.assertIn("adjustment -20 (copied) was withdrawn", self.dlab("--adjust", "2.csv"))
        self.assertEqual(self.term("one"), {"a": "13.5", "b": "12.5", "c": "7"})
        self.assertRegex(self.dlab("--history", "b@example.org"),
                         "(?s)With Pupil A.*Graded .*Graded .*no score to 9.*9 to 0.*0 to 12.5")

    def test_similarity_diluted(self):
        def code(seed, lines):
            rng = random.Random(seed)
            return "".join("x = x" + "".join(rng.choice("+-*%&|^<>") + rng.choice("x1") for _ in range(5)) + "\n"
                           for _ in range(lines))
        self.put({**course(), "class": {
            name: {**BROKEN, "echo.py": code(echo, 60), "lamport/node.py": code(other, 200)}
            for name, echo, other in (("a", 1, 2), ("b", 1, 3), ("c", 4, 3))}, "next/a": BROKEN})
        self.dlab("class", *ONE)
        self.dlab("next", *TWO)
        self.assertIn("one: shares code with b (100%)", self.output("index.html"))
        self.assertEqual(self.output("index.html").count("shares code"), 2)


class Releases(TermTest):
    """test_grade_platforms.py opens a gradebook of 9864480, and test_stored_course.py one of e03e90db."""

    def setUp(self):
        super().setUp()
        self.put(recorded("c79551a6"))

    def test_equal_grades(self):
        tables = {name: self.rows(name) for name in ("grades.csv", "canvas.csv", "moodle.csv")}
        for row in tables["canvas.csv"] + tables["moodle.csv"]:
            row.pop("one", None)  # that release also exported assignments outside --labs
        for words in (*TWO, "--roster", "roster.csv"), ("second", "--labs", "two"):
            self.assertIn("No score changed", self.dlab(*words))
            self.assertEqual({name: self.rows(name) for name in tables}, tables)
        self.assertNotIn("Attempt 2", self.dlab("--history", "b"))

    def test_a_roster_that_was_not_stored(self):
        self.assertIn("No score changed", self.dlab(*TWO))
        self.assertEqual(self.term("one"), {"a": "10", "b": "0", "c": "7", "d": "7"})

    def test_a_row_that_cannot_be_kept_is_listed(self):
        """That release stored one identity for each name, so a namesake in `two` overwrote the one of `one`."""
        self.query("grades", "UPDATE submissions SET identity = (SELECT identity FROM submissions "
                             "WHERE who = 'Pupil B') WHERE who = 'Pupil A'")
        self.put({"grades/grades.csv": "submission,one,total,of\nPupil A,10,10,10\nPupil B,0,0,10\nGone,5,5,10\n"})
        said = self.dlab(*TWO)
        self.assertRegex(said, 'Pupil B: one from 0 to no score: this row cannot be kept.*"Pupil A" for one student')
        self.assertIn('the row "Gone" of the old grades.csv, with the total 5, cannot be kept', said)
        self.assertIn("this row cannot be kept", self.output("changes.csv"))

    def test_a_difference_from_the_old_table_is_reported(self):
        self.put({name: text.replace("2049", "2027") for name, text in course().items()})  # the recorded year
        self.assertRegex(self.dlab(*TWO), "one from 10 to 8: .*from an older dlab")


class Format3(TermTest):
    """The gradebook of 4d25f9bd has a roster, times, an adjustment and two attempts of one student."""

    def setUp(self):
        super().setUp()
        self.put(recorded("4d25f9bd"))

    def tables(self):
        return {name: self.rows(name) for name in ("grades.csv", "canvas.csv", "moodle.csv", "term.csv")}

    def test_equal_grades_also_after_a_replay(self):
        tables = self.tables()
        for row in tables["canvas.csv"] + tables["moodle.csv"]:
            del row["one"]  # that release also exported assignments outside --labs
        self.assertEqual(self.query("grades", "PRAGMA user_version"), [(3,)])
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        for words in TWO, ("--merge", "copy", *TWO), ("second", *TWO):
            self.assertIn("No score changed", self.dlab(*words))
            self.assertEqual(self.tables(), tables)
        self.assertEqual(self.dlab("--runs").count("first --labs one"), 1)

    def test_its_runs_can_be_undone(self):
        [number] = re.findall(r"(\d+) .* again --labs one", self.dlab("--runs", "--course", "course"))
        self.assertIn("(a@example.org): one from 0 to 9", self.dlab("--undo", number, "--course", "course"))

    def test_a_student_can_be_removed(self):
        self.dlab("--remove", "a@example.org", "--yes", "--course", "course")
        self.assertEqual(self.files_with("a@example.org", "Pupil A"), [])
        self.assertEqual(self.term("one"), {"b": "0", "c": "7", "d": "7"})


if __name__ == "__main__":
    main()
