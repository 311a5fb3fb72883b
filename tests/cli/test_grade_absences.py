"""Teams, excuses and work that is not due, in the cases that the generated terms (whole_terms.py) do not reach."""
import datetime
import json
import re
import shutil

from class_fixtures import zipped
from harness import main
from moodle_site import RELEASES, Moodle
from term_fixtures import BROKEN, DUE, ECHO, GOOD, ON_TIME, POLICY, UNREADABLE, course, export, recorded
from test_grade_holds import codes
from test_platform_facts import ONE, CanvasTest

FOR_YEARS = "2099-01-01"


def own_work(name):
    return {**GOOD, "echo.py": f"{ECHO}# {name}\n"}


def roster(**groups):
    return {"roster.csv": "Username,Group\n" + "".join(f"{login},{group}\n" for login, group in groups.items())}


class OverdueTest(CanvasTest):
    def setUp(self):
        self.use_past_due_dates()
        super().setUp()

    def missing(self):
        return [row["student"] for row in self.rows("missing.csv")]

    def declare_teams(self, answer):
        path = self.folder / "course/course.txt"
        path.write_text(path.read_text().replace("assignment: one\n", f"assignment: one\nteams: {answer}\n"))

    def adjust(self, rows, *words, status=0):
        self.put({"adjust.csv": "student,assignment,item,points,reason\n" + rows})
        return self.dlab("--adjust", "adjust.csv", *words, status=status)


class Absences(OverdueTest):
    def test_nobody_is_missing_before_the_due_date(self):
        DUE["one"] = datetime.datetime.now() + datetime.timedelta(days=2)
        self.put({**course(), "class/a": BROKEN, **roster(a="", b="")})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.assertEqual((self.missing(), self.term("one")), ([], {"a": "0", "b": "not due"}))

    def test_a_zero_lapses_during_a_later_extension(self):
        self.put({"class/a": BROKEN, **roster(a="", b="")})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.dlab("--adjust", "grades/missing.csv")
        for extension, cell in (FOR_YEARS, "not due"), ("+1 day", "0"):
            self.put(course(one=f"extension: b {extension}"))
            said = self.dlab()
            self.assertEqual(self.term("one")["b"], cell)
            for advice in "zero returns", "delete the old one":
                self.assertEqual(advice in said, cell == "not due", said)

    def test_a_running_extension_has_an_effect(self):
        self.put({**course(one=f"extension: b {FOR_YEARS}\nextension: nobody {FOR_YEARS}"), "class/a": BROKEN,
                  **roster(a="", b="")})
        said = self.dlab("class", *ONE, "--roster", "roster.csv")
        self.assertEqual(re.findall(r'"(\w+)" matches no', said), ["nobody"])

    def test_zeros_are_for_the_assignment_that_the_command_names(self):
        self.put({"first/a": BROKEN, "second/b": BROKEN, "third": dict.fromkeys("ab", BROKEN), **roster(a="", b="")})
        zeros = "--adjust", "grades/missing.csv"
        self.dlab("first", *ONE, "--roster", "roster.csv")
        for download, lab in ("second", "two"), ("third", "three"):  # after the last one, the file has no rows
            self.dlab(download, "--labs", lab, "--roster", "roster.csv")
            self.dlab(*ONE, *zeros, status=2)
        self.dlab("--labs", "one,two")
        self.put({"all.csv": self.output("missing.csv")})
        self.dlab(*ONE, *zeros)
        self.assertEqual((self.term("one")["b"], self.term("two")["a"]), ("0", "missing"))
        self.dlab(*ONE, *zeros)
        self.dlab(*ONE, "--adjust", "all.csv")
        self.assertEqual(self.term("two")["a"], "0")

    def test_a_lab_in_place_of_an_assignment(self):
        self.put({"class/a": BROKEN})
        self.dlab("class", *ONE)
        for words in [], ["--dry-run"]:
            self.assertIn('no assignment "echo"', self.dlab("class", "--labs", "echo", *words, status=3))

    def test_an_excuse_returns_slip_days_and_can_be_withdrawn(self):
        self.put({**course(POLICY + "slip days: 2\n"), "first": export("one", ("a", 30, GOOD)),
                  "second": export("two", ("a", 30, own_work("a")))})
        self.dlab("first", *ONE)
        self.dlab("second", "--labs", "two")
        for row, cells in (("a,one,,excused,", ["excused", "10", "100"]),
                           ("a,one,excused,withdrawn,", ["10", "8", "90"])):
            self.adjust(row)
            self.assertIn(f"one: {cells[0]}", self.dlab("--history", "a"))
            self.assertEqual([self.term(column)["a"] for column in ("one", "two", "percent")], cells)
        self.adjust("a,one,excused,5,", status=2)
        self.adjust("a,one,waiver,excused,", status=2)

    def test_a_manual_item_may_be_named_excused(self):
        self.put({**course(one="manual: excused 5"), "first": export("one", ("a", 0, BROKEN))})
        self.dlab("first", *ONE, status=3)
        self.adjust("a,one,excused,4,")
        self.assertEqual(self.term("one"), {"a": "4"})

    def test_a_total_of_several_assignments(self):
        self.put({**course(two=f"extension: c@example.org {FOR_YEARS}"),
                  "first": export("one", ("a", 0, GOOD), ("b", 30, GOOD), ("c", 0, GOOD)),
                  "second": export("two", ("a", 0, BROKEN))})
        self.dlab("first", *ONE)
        self.dlab("second", "--labs", "two")
        said = self.adjust("b,two,excused,,", "--labs", "one,two", "--assignment", "Labs", status=3)
        self.assertEqual(codes(said), {"missing-work"})
        self.assertEqual({row["Email address"][0]: row["Labs"] for row in self.rows("moodle.csv")},
                         {"a": "10", "b": "16"})
        self.assertEqual([(row["two"], row["total"], row["of"]) for row in self.rows("grades.csv")],
                         [("0", "10", "20"), ("", "8", "10"), ("", "10", "10")])

    def test_late_days_warn_only_in_a_course_of_several_assignments(self):
        self.put({"course/grade.json": json.dumps({"late": {"days": {"a": 2}}}), "class/a": GOOD})
        self.assertRegex(self.dlab("class", *ONE), r"Warning: .*late\.days")
        self.assertEqual(self.term("one"), {"a": "8"})
        self.put({"course/course.txt": course()["course/course.txt"].split("assignment: two")[0]})
        self.assertNotIn("late.days", self.dlab())


class Latecomers(OverdueTest):
    def test_a_repository_that_was_empty(self):
        for work in UNREADABLE, own_work("b"):
            self.put({"one-submissions": {"one-a": BROKEN, "one-b": work}})
            said = self.dlab("one-submissions", *ONE, status=3)
        self.assertEqual(codes(said), {"unknown-time"})

    def test_a_late_batch_of_its_own(self):
        self.put({"class": dict.fromkeys("abc", BROKEN), "late/d": GOOD, **roster(**dict.fromkeys("abcd", ""))})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.assertEqual(codes(self.dlab("late", *ONE, status=3)), {"unknown-time"})

    def grade_during_extension(self, hours_since_its_end, work):
        """The class was graded three days ago."""
        end = datetime.datetime.now(datetime.timezone.utc) - datetime.timedelta(hours=hours_since_its_end)
        for folder in "grades", "class":
            shutil.rmtree(self.folder / folder, ignore_errors=True)
        self.put({**course(one=f"extension: b {end:%F %R}"), "class": {"a": BROKEN, **work}, **roster(a="", b="")})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        for table in "ledger", "runs":
            self.query("grades", f"UPDATE {table} SET recorded = recorded - 3")
        self.put({"class/b": GOOD})

    def test_work_that_is_graded_after_its_extension(self):
        for earlier, code in ({}, "unknown-time"), ({"b": BROKEN}, "changed-after-deadline"):
            for hours in -2, 2, 30:
                with self.subTest(hours=hours, earlier=list(earlier)):
                    self.grade_during_extension(hours, earlier)
                    said = self.dlab("class", *ONE, status=3 if hours > 0 else 0)
                    self.assertEqual(codes(said), {code} if hours > 0 else set())

    def test_each_section_takes_one_answer(self):
        self.put({"first": dict.fromkeys("ab", BROKEN), "second/c": GOOD, **roster(**dict.fromkeys("abc", ""))})
        for section in "first", "second":
            self.dlab(section, *ONE, *ON_TIME, "--roster", "roster.csv")


class Teams(OverdueTest):
    def test_work_under_one_members_name(self):
        self.put({"class/a": GOOD, **roster(a="red", b="red", c="blue", d="blue")})
        self.dlab("class", *ONE, *ON_TIME, "--roster", "roster.csv", status=3)
        self.assertEqual((self.missing(), self.term("one")["b"]), (["c", "d"], "missing"))
        self.put({"class/blue": BROKEN})
        self.declare_teams("yes")
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.assertEqual(self.term("one"), {"a": "10", "b": "10", "c": "0", "d": "0"})

    def test_a_teams_name_in_each_of_moodles_layouts(self):
        for release in RELEASES:
            shutil.rmtree(self.folder / "grades", ignore_errors=True)
            site = Moodle({101: 1, 102: 2, 103: 3}, {101: 1, 102: 1, 103: 2}, release)
            for user, work in (101, GOOD), (103, BROKEN):
                site.submit(user, DUE["one"], work)
            self.put({release: site.download(), "sheet.csv": site.worksheet(),
                      "member.csv": "student,days\ns102@example.org,1\n", "team.csv": "student,days\nTeam 1,3\n"})
            self.dlab(release, *ONE, "--roster", "sheet.csv", "--times", "member.csv")
            self.adjust("Team 1,one,,-2,style", "--times", "team.csv")
            self.assertEqual(self.term("one"), {"s101": "5", "s102": "5", "s103": "0"}, release)

    def test_a_teams_name_with_a_copy_for_each_member(self):
        self.declare_teams("yes")
        self.put({"class": {"a": GOOD, "b": GOOD}, **roster(a="Team Red", b="Team Red", c="blue", d="blue")})
        self.dlab("class", *ONE, *ON_TIME, "--roster", "roster.csv")
        self.adjust("team-red,one,,-2,style\nblue,one,score,1,oral exam")
        self.assertEqual(self.term("one"), {"a": "8", "b": "8", "c": "1", "d": "1"})

    def test_a_hold_does_not_name_another_assignments_team(self):
        self.put({**course(one="manual: report 5"), "first": dict.fromkeys("ab", BROKEN), **roster(a="", b="")})
        self.dlab("first", *ONE, "--roster", "roster.csv", status=3)
        self.put({"second": dict.fromkeys(["t1", "t2"], BROKEN), **roster(a="t1", b="t2")})
        self.dlab("second", "--labs", "two", "--roster", "roster.csv")
        said = self.adjust("t1,one,report,4,", *ONE, status=3)
        self.assertIn("Held back: b (report)", said)
        self.assertRegex(said, r'Warning: one: "t1" .* two')

    def test_canvass_teams_outlast_another_address_an_undo_and_a_removal(self):
        canvas = self.open([101, 102, 103], groups={101: 1, 102: 1})
        self.hand_in(101)
        self.put({"roster.csv": canvas.gradebook()})
        self.download("--roster", "roster.csv", "--push", canvas.url, work=GOOD)
        self.open([101, 102, 103], groups={101: 1, 103: 1})
        self.canvas.submit(101, "2024-01-01T00:00:00Z", 7)
        self.push(status=3)
        self.adjust("s102,one,,-1,style")
        self.dlab("--undo", self.rows("changes.csv")[-1]["run"])
        self.assertEqual(self.term("one"), {"s101": "10", "s102": "10", "s103": "missing"})
        self.dlab("--remove", "s101", "--yes")
        self.assertEqual(self.term("one"), {"s102": "10", "s103": "missing"})
        self.assertEqual(self.files_with("s101", "team1_101"), [])

    def test_a_decision_about_the_named_member_is_one_about_the_team(self):
        canvas = self.open([101, 102], groups={101: 1, 102: 1})
        self.hand_in(101)
        self.download(work=GOOD)
        self.adjust("team1_101,one,,-1,style")
        self.push()
        self.assertEqual((canvas.scores, self.term("one")), ({101: 9, 102: 9}, {"s101": "9", "s102": "9"}))
        self.adjust("s102,one,,-5,alone")
        self.assertEqual(self.term("one"), {"s101": "9", "s102": "4"})

    def test_an_excused_member_does_not_hold_back_the_team(self):
        canvas = self.open([101, 102], groups={101: 1, 102: 1})
        self.hand_in(101)
        self.put({"class.zip": zipped(canvas.download(lambda _: zipped(GOOD)))})
        self.dlab("class.zip", *ONE, "--times", canvas.url)
        self.adjust("s101,one,excused,,illness", "--labs", "one", "--push", canvas.url)
        self.assertEqual((canvas.scores[102], self.term("one")), (10, {"s101": "excused", "s102": "10"}))


class Upgrade(CanvasTest):
    def test_a_gradebook_of_release_10(self):
        """In this one, a Moodle teammate lost the team's extension, and another student got 0 during theirs."""
        self.put(recorded("6fd991bf-teams"))
        before = self.output("term.csv")
        changes = self.dlab(*ONE, "--dry-run").split("would change:\n")[1].splitlines()[:2]
        self.assertEqual([line.split(": ")[:2] for line in changes],
                         [["  Student 2 (s2@example.org)", "one from 8 to 10"],
                          ["  Student 3 (s3@example.org)", "one from 0 to no score"]])
        self.assertEqual(self.output("term.csv"), before)
        self.dlab(*ONE)
        self.assertEqual(self.term("one"), {"s1": "10", "s2": "10", "s3": "not due", "s4": "0", "s5": "8"})


if __name__ == "__main__":
    main()
