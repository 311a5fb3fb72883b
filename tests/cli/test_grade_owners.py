"""Graded work keeps its owners, and what dlab does not know is neither zero nor full marks."""
import datetime
import hashlib
import shutil

from class_fixtures import zipped
from harness import main
from moodle_site import RELEASES, Moodle
from term_fixtures import BROKEN, DUE, GOOD, ON_TIME, POLICY, course, export
from test_grade_absences import FOR_YEARS, OverdueTest, own_work, roster
from test_grade_holds import codes
from test_platform_facts import ONE, after_due

TWO = ("--course", "course", "--labs", "two")
CONFIRM = ("--confirm", "changed-teams")
KEPT = "keeps its owners"


class Owners(OverdueTest):
    def grade_teams(self):
        self.put({"class": {"red": GOOD, "blue": BROKEN}, **roster(a="red", b="red", c="blue", d="blue", e="", f="x")})
        self.dlab("class", *ONE, *ON_TIME, "--roster", "roster.csv")

    def scores_of(self, logins):
        return [self.term("one")[login] for login in logins]

    def test_new_teams_take_a_confirmation(self):
        for download in ["class"], []:
            shutil.rmtree(self.folder / "grades", ignore_errors=True)
            self.grade_teams()
            self.put(roster(a="red", b="blue", c="red", d="blue", e="red", f="y", g="red"))
            said = self.dlab(*download, *ONE, "--roster", "roster.csv")
            self.assertIn("changes the teams of b, c, e, g, but", said)
            self.assertEqual(self.scores_of("bceg"), ["10", "0", "missing", "missing"])
            self.assertNotIn("Warning: --confirm", self.dlab(*download, *ONE, "--roster", "roster.csv", *CONFIRM))
            self.assertEqual(self.scores_of("bceg"), ["0", "10", "10", "10"])
        self.dlab("--undo", "3")
        self.assertEqual(self.scores_of("bceg"), ["10", "0", "missing", "missing"])
        self.dlab("--undo", "4")
        self.assertEqual(self.scores_of("bceg"), ["0", "10", "10", "10"])
        self.assertIn("needs the --roster", self.dlab(*ONE, *CONFIRM, status=2))

    def test_a_teams_name_and_late_work_keep_their_members(self):
        self.grade_teams()
        self.put({"class/red": own_work("red"), "times.csv": "student,days\nred,1\n",
                  **roster(a="blue", b="blue", c="red", d="red")})
        self.adjust("red,one,,-2,style", "class", *ONE, "--roster", "roster.csv", "--times", "times.csv")
        self.assertEqual(self.scores_of("abcd"), ["7", "7", "0", "0"])

    def test_work_and_extensions_stay_out_of_new_teams(self):
        """The teams are a and b, who share the extension of b, and c and d, who have no work. The others are alone."""
        extensions = f"teams: yes\nextension: b +2 days\nextension: e {FOR_YEARS}"
        teams = dict(a="red", b="red", c="blue", d="blue", e="", f="", g="")
        self.put({**course(one=extensions), **roster(**teams), "times.csv": "student,submitted\n" + "".join(
            f"{login},{after_due(30)}\n" for login in "abfg"),
            "class": {"a": GOOD, "b": GOOD, "f": own_work("f"), "g": own_work("g")}})
        self.dlab("class", *ONE, "--roster", "roster.csv", "--times", "times.csv")
        self.dlab(*ONE, "--adjust", "grades/missing.csv")
        for kept, new_teams in (("e", {**teams, "c": "x", "e": "x"}), ("e", {**teams, "e": "blue"}),
                                ("e", {"e": "blue"}), ("f, g", {**teams, "f": "y", "g": "y"}), ("a", {"a": "z"})):
            self.put(roster(**new_teams))
            said = self.dlab(*ONE, "--roster", "roster.csv")
            self.assertEqual(self.scores_of("abcdefg"), ["10", "10", "0", "0", "not due", "8", "8"], new_teams)
            self.assertIn(f"changes the teams of {kept}, but", said)
        self.put(roster(**{**teams, "a": "green", "b": "green", "f": "alone"}))
        self.assertNotIn(KEPT, self.dlab(*ONE, "--roster", "roster.csv"))

    def test_sections_and_teams_without_work_may_change(self):
        self.put({"class": {"a": GOOD, "b": BROKEN}, **roster(a="monday", b="monday")})
        self.declare_teams("no")
        self.dlab("class", *ONE, *ON_TIME, "--roster", "roster.csv")
        self.put(roster(a="friday", b="monday"))
        self.assertNotIn(KEPT, self.dlab("class", *ONE, "--roster", "roster.csv"))

    def grade_site(self, site):
        shutil.rmtree(self.folder / "class", ignore_errors=True)
        self.put({"class": site.download(), "sheet.csv": site.worksheet()})
        return self.dlab("class", *ONE, "--roster", "sheet.csv")

    def test_a_fresh_worksheet_in_each_of_moodles_layouts(self):
        for release in RELEASES:
            with self.subTest(release):
                shutil.rmtree(self.folder / "grades", ignore_errors=True)
                site = Moodle({101: 11, 102: 12, 103: 13, 104: 14}, {101: 1, 102: 1, 103: 2, 104: 2}, release)
                site.submit(101, DUE["one"], GOOD)
                self.grade_site(site)
                site.group_names[1] = "Renamed"
                self.assertNotIn(KEPT, self.grade_site(site))
                site.groups.update({102: 2, 103: 1})
                site.work[103] = site.work.pop(102)
                self.assertIn("teams of Student 102, Student 103, but", self.grade_site(site))
                self.assertEqual(self.term("one"), {"s101": "10", "s102": "10", "s103": "missing", "s104": "missing"})
                site.upload_worksheet(self.folder / "grades/moodle-worksheet.csv")
                self.assertEqual(site.scores, {101: 10, 102: 10})

    def test_moodles_students_without_a_group_are_not_a_team(self):
        site = Moodle({101: 1, 102: 2, 103: 3}, {101: 1, 102: 9, 103: 9})
        site.group_names[9] = "Not a member of any group, so unable to make submissions."
        site.submit(101, DUE["one"], BROKEN)
        site.extensions[102] = datetime.datetime.fromisoformat(FOR_YEARS)
        self.grade_site(site)
        self.assertEqual(self.term("one"), {"s101": "0", "s102": "not due", "s103": "missing"})

    def test_canvass_names_of_teams(self):
        for individually in False, True:
            shutil.rmtree(self.folder / "grades", ignore_errors=True)
            self.put({**course(one="extension: Team 2 +3 days"), "times.csv": "student,days\nteam1,1\n"})
            canvas = self.open(range(101, 105), groups={101: 1, 102: 1, 103: 2, 104: 2},
                               grade_group_students_individually=individually)
            self.hand_in(101, 103, hours=30)
            self.download("--times", canvas.url, work=GOOD)
            self.adjust("Team 1,one,,-5,no report", *ONE, "--times", "times.csv")
            self.assertEqual(self.term("one"), {"s101": "4", "s102": "4", "s103": "10", "s104": "10"})


class UnseenAttempts(OverdueTest):
    def test_a_punctual_attempt_before_one_past_the_cutoff(self):
        self.put(course())
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102)
        self.hand_in(102, hours=30)
        self.hand_in(101, 103, hours=200)
        self.hand_in(103, hours=300)
        self.assertRegex(self.download("--times", canvas.url, work=GOOD, status=3),
                         r"Held back: s101_101 \(submitted [^,]*, as s101_101_1000_FILE\)\.")
        self.assertEqual(codes(self.dlab(*ONE, status=3)), {"earlier-attempt"})
        self.assertEqual(self.imported(), {102: 8, 103: 0})
        self.put({"saved/s101_101_1000_lab.zip": zipped(own_work("first"))})
        self.dlab("saved", *ONE, "--times", canvas.url, "--push", canvas.url)
        self.assertEqual(canvas.scores, {101: 10, 102: 8, 103: 0})

    def test_the_best_attempt_in_canvas(self):
        self.put(course(POLICY + "attempt: best\n"))
        canvas = self.open([101, 102])
        self.hand_in(101, 102, hours=-9)
        self.hand_in(101)
        self.hand_in(102, hours=30)
        self.download("--times", canvas.url, work=GOOD, status=3)
        self.assertEqual(self.imported(), {101: 10})
        self.push("--confirm", "earlier-attempt")
        self.assertEqual(canvas.scores, {101: 10, 102: 8})

    def test_the_best_attempt_in_gradescope(self):
        """Each student has the hours, work and score of the exported attempt, and the score of a punctual one."""
        self.put(course(POLICY + "attempt: best\n"))
        students = {"a": (30, GOOD, 8, 10), "b": (-1, BROKEN, 3, 2), "c": (-1, BROKEN, 3, 4), "d": (-1, GOOD, 0, 0)}
        files = export("one", *[(login, hours, work) for login, (hours, work, _, _) in students.items()])
        for number, (_, _, score, earlier) in enumerate(students.values(), 1):
            files["submission_metadata.yml"] = files["submission_metadata.yml"].replace(f"submission_{number}:\n", (
                f"submission_{number}:\n  :score: {score}.0\n  :history:\n"
                f"  - :created_at: {DUE['one'] - datetime.timedelta(hours=9)} Z\n    :score: {earlier}.0\n"))
        self.put({"class": files, "again": export("one", ("a", -9, own_work("first")), first=9)})
        self.assertEqual(codes(self.dlab("class", *ONE, status=3)), {"earlier-attempt"})
        self.assertEqual([row[1][0] for row in self.table("moodle.csv")[1:]], ["b", "d"])
        self.dlab("again", *ONE, "--confirm", "earlier-attempt:c@example.org")
        self.assertEqual(self.term("one"), {"a": "10", "b": "0", "c": "0", "d": "10"})

    def test_work_that_came_after_the_download_is_not_missing(self):
        canvas = self.open([101, 102, 103])
        self.hand_in(101)
        self.download()
        self.hand_in(102, hours=5)
        self.assertIn("Not graded: Student 102", self.push())
        self.assertEqual((self.term("one")["s102"], self.term("total")["s102"]), ("not graded", ""))
        self.assertEqual(self.missing(), ["Student 103 (s103)"])
        self.download("--times", canvas.url, work=BROKEN)
        self.assertEqual(self.term("one")["s102"], "0")

    def test_a_downloads_times_are_for_one_assignment(self):
        self.put({"class": export("two", ("a", -1, BROKEN))})
        said = self.dlab("class", "--course", "course", "--labs", "one,two", status=2)
        self.assertIn("different due dates. Nothing was graded", said)

    def test_classroom_50s_times_are_the_students_own(self):
        folder = "ds-one_submissions_2024_04_01_T_09_00_00"
        self.put({folder: {"ds-one-a": GOOD, "scores.csv": f"username,datetime,late\na,{after_due(30)},true\n"}})
        self.assertIn("which students can set", self.dlab(folder, *ONE, *ON_TIME))
        self.assertEqual(self.term("one"), {"a": "10"})


class OwingNothing(OverdueTest):
    def with_gradebook(self, cells, more=""):
        rows = "".join(f"Student {user},{user},2027{user},s{user},{cell}\n" for user, cell in cells.items())
        self.put({"roster.csv": f"Student,ID,SIS User ID,SIS Login ID,one (2)\n{rows}{more}"})
        return self.download("--roster", "roster.csv")

    def test_canvass_gradebook(self):
        self.open([101, 104])
        self.hand_in(101, 104)
        self.with_gradebook({101: "", 102: "N/A", 103: "", 104: "N/A"})
        self.assertEqual(self.term("one"), {"s101": "0", "s102": "excused", "s103": "missing", "s104": "excused"})
        self.assertEqual((self.missing(), self.imported()), (["Student 103 (s103)"], {101: 0}))

    def test_a_column_of_unposted_anonymous_grades_means_nothing(self):
        self.open([101])
        self.hand_in(101)
        self.with_gradebook({101: "N/A", 102: "N/A"})
        self.assertEqual((self.term("one"), self.imported()), ({"s101": "0", "s102": "missing"}, {101: 0}))

    def test_canvass_test_student(self):
        self.open([101])
        self.hand_in(101)
        for name in "Student, Test", "de prueba, Estudiante":
            shutil.rmtree(self.folder / "grades", ignore_errors=True)
            self.with_gradebook({101: ""}, f'"{name}",999,,{hashlib.sha1(b"999").hexdigest()},\n')
            self.assertEqual((self.term("one"), self.missing()), ({"s101": "0"}, []))

    def test_canvas_no_longer_lists_a_student(self):
        self.put(course(two="manual: report 5"))
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102, 103)
        self.download("--times", canvas.url)
        canvas = self.open([101, 103], points_possible=15)
        canvas.ids = iter(range(5000, 6000))
        self.hand_in(101, 103)
        self.put({"second.zip": zipped(canvas.download(lambda _: zipped(own_work("two"))))})
        self.dlab("second.zip", *TWO, "--times", canvas.url, status=3)
        del canvas.history[103]
        self.adjust("s101,two,report,4,", *TWO, "--push", canvas.url)
        self.assertEqual(self.term("two"), {"s101": "14", "s102": "excused", "s103": "excused"})
        self.assertEqual((self.term("one"), self.missing()), (dict.fromkeys(["s101", "s102", "s103"], "0"), []))
        canvas.history[102] = []
        self.push(labs="two")
        self.assertEqual(self.missing(), ["Student 102 (s102)"])

    def test_no_due_date_in_canvas(self):
        canvas = self.open(range(101, 105))
        self.hand_in(101)
        canvas.overrides[102], canvas.statuses[103, 0] = None, ("extended", None)
        self.download("--times", canvas.url)
        self.assertEqual(self.term("one"), {"s101": "0", "s102": "not due", "s103": "not due", "s104": "missing"})

    def test_only_the_instructor_says_that_someone_has_left(self):
        self.put({**course(three="manual: report 5"), "first": {"a": BROKEN, "b": GOOD}, **roster(a="", b="")})
        self.dlab("first", *ONE, *ON_TIME, "--roster", "roster.csv")
        self.put({"second/a": {**BROKEN, "notes.txt": ""}, **roster(a="")})
        self.assertRegex(self.dlab("second", *TWO, "--roster", "roster.csv"), r"as missing\.\n  Not listed: b\.")
        self.assertEqual((self.term("two")["b"], self.missing()), ("missing", []))
        self.adjust("b,two,left,,dropped the course\na,three,report,3,", "--labs", "two,three")
        self.assertEqual([self.term(column)["b"] for column in ("one", "two", "three", "of")],
                         ["10", "excused", "excused", "10"])
        self.adjust("b,two,left,withdrawn,dropped the course", *TWO)
        self.assertEqual([self.term(column)["b"] for column in ("two", "three")], ["missing", "missing"])


if __name__ == "__main__":
    main()
