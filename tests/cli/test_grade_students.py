#!/usr/bin/env python3
"""One student is one record, whatever the rosters and the layout of the download."""
import re

from class_fixtures import zipped
from harness import main
from term_fixtures import ECHO, GOOD, POLICY, TermTest, course, export

ONE, TWO = (("--course", "course", "--labs", name) for name in ("one", "two"))


def worksheet(*rows):
    """Each row is (participant, login, extension, time of submission), as days of 2049."""
    return "Identifier,Full name,Email address,Status,Last modified (submission)\n" + "".join(
        f"Participant {number},Pupil A,{login}@example.org,"
        f"Submitted for grading{extension and f' - Extension granted until: 2049-{extension} 23:59'},"
        f"{time and f'2049-{time} 12:00'}\n" for number, login, extension, time in rows)


class Records(TermTest):
    def test_a_join_keeps_each_assignments_dates(self):
        self.put({**course(), "m/Pupil A_11_assignsubmission_file": GOOD, "n/Pupil A_21_assignsubmission_file": GOOD,
                  "m.csv": worksheet((11, "old", "03-15", "03-14")), "n.csv": worksheet((21, "new", "04-15", "04-14"))})
        self.dlab("m", *ONE, "--roster", "m.csv")
        self.assertNotIn("no submission.", self.dlab("n", *TWO, "--roster", "n.csv"))
        self.assertIn("No score changed", self.dlab("--join", "old@example.org,new@example.org", "--labs", "one"))
        self.assertEqual(self.term("total"), {"new": "20"})
        self.assertEqual(self.table("moodle-worksheet.csv")[1][0], "Participant 11")
        for login, day, points in ("old", "03-16", "9"), ("new", "03-17", "8"):
            self.put({"m/Pupil A_11_assignsubmission_file/notes.txt": day,
                      "m.csv": worksheet((11, login, "03-15", day))})
            self.assertNotIn("roster", self.dlab("m", *ONE, "--roster", "m.csv"))
            self.assertEqual(self.term("one"), {"new": points})

    def test_a_join_of_two_accounts_in_one_worksheet(self):
        self.put({**course(), "m/Pupil A_11_assignsubmission_file": GOOD,
                  "m.csv": worksheet((11, "new", "", "03-14"), (12, "old", "03-15", "")).replace(
                      "grading,", "grading - 1 day 12 hours late,")})
        self.dlab("m", *ONE, "--roster", "m.csv")
        said = self.dlab("--join", "old@example.org,new@example.org")
        self.assertIn("from 8 to 10", said)
        self.assertEqual([row[0] for row in self.table("moodle-worksheet.csv")[1:] if row[-1]], ["Participant 11"])
        self.assertNotIn("no submission", self.dlab("--labs", "one"))

    def test_an_address_is_the_same_as_a_login_and_as_an_email(self):
        self.put({**course(POLICY + "slip days: 1\n"), "days.csv": "student,days\n101,1\n",
                  "canvas.csv": 'Student,ID,SIS User ID,SIS Login ID\n"A, Pupil",101,7,A@example.org\n',
                  "first": {f"apupil_LATE_101_90{i}_{name}": text for i, (name, text) in enumerate(GOOD.items())},
                  "second": export("two", ("a", 5, GOOD))})
        runs = [("first", *ONE, "--roster", "canvas.csv", "--times", "days.csv"), ("second", *TWO)]
        for out, order in ("grades", runs), ("reversed", runs[::-1]):
            for words in order:
                self.dlab(*words, "--out", out, status=3 if (out, words[0]) == ("reversed", "second") else 0)
            self.assertEqual([(row["one"], row["two"]) for row in self.rows(f"../{out}/term.csv")], [("10", "9")])

    def test_only_the_assignments_own_roster_warns(self):
        self.use_past_due_dates()
        self.put({**course(), "first": export("one", ("a", 0, GOOD)), "second": export("two", ("a", 0, GOOD)),
                  "first.csv": "Email\na@example.org\nleft@example.org\n",
                  "second.csv": "Email\na@example.org\ncame@example.org\n"})
        runs = ("first", *ONE, "--roster", "first.csv"), ("second", *TWO, "--roster", "second.csv"), ONE
        missing = re.compile(r"no submission\.\n  Missing: (.*)@example.org")
        self.assertEqual([missing.findall(self.dlab(*words)) for words in runs], [["left"], ["came"], ["left"]])


class Layouts(TermTest):
    def found(self, *paths):
        """The names of the submissions, and whether their layout got a warning."""
        said = self.dlab(*paths, *ONE, "--dry-run", status=(0, 3))
        return re.findall(r"^  (\S.*?) +(?:ready|cannot be graded)$", said, re.M), "know the layout" in said

    def check(self, files, expected):
        self.put({**course(), "class": files, "class.zip": zipped(files)})
        for paths in ["class"], [f"class/{name}" for name in files]:
            self.assertEqual(self.found(*paths), expected)

    def test_files_of_an_operating_system(self):
        added = ["Thumbs.db", "Desktop.ini", "ehthumbs.db", "Icon\r", "a.py:Zone.Identifier", "~$marks.xlsx",
                 "._a.py", ".DS_Store"]
        self.check({"a.py": ECHO, **dict.fromkeys(added, "x")}, (["a"], False))
        self.put({f"class/{folder}/x.py": "x" for folder in
                  ("$RECYCLE.BIN", "System Volume Information", "lost+found", "__MACOSX", "@eaDir")})
        self.assertEqual(self.found("class"), (["a"], False))

    def test_blackboard(self):
        logins = ["a_doe", "b_doe"]
        self.check({f"Lab_1_{login}_attempt_2049-03-01-09-30-00{end}": ECHO
                    for login in logins for end in (".txt", "_echo.py", "_util.py")}, (logins, False))
        self.assertEqual(self.found("class.zip"), (logins, False))

    def test_brightspace(self):
        names = [f"10{i}-77 - Student {login} - Mar 1, 2049 930 AM" for i, login in enumerate("AB")]
        self.check({f"{name} - {file}": ECHO for name in names for file in ("my.py", "notes.pdf")}, (names, True))

    def test_a_prefix_for_each_student(self):
        self.check({"a_echo.py": ECHO, "a_util.py": "", "a_b_echo.py": ECHO, "a_b_dlab.json": GOOD["dlab.json"],
                    "c.py": ECHO}, (["a", "a_b", "c"], True))
        self.dlab("class.zip", *ONE)
        self.assertEqual(self.scores(), {"a": 10, "a_b": 10, "c": 10})

    def test_one_file_for_each_student_stays_so(self):
        names = ["a_echo", "b_echo", "b_echo_v2", "hw1_c", "hw1_d", "red_1", "red_2"]
        self.check({f"{name}.py": ECHO for name in names}, (names, False))


if __name__ == "__main__":
    main()
