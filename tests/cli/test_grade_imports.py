#!/usr/bin/env python3
"""An import of dlab's files changes only the cells that dlab graded, and a run keeps what people edit in its output."""
import os
import re

from canvas_server import Canvas
from class_fixtures import zipped
from harness import main
from term_fixtures import BROKEN, GOOD, TermTest, course, export

USERS = {"a": 101, "b": 102, "c": 103}


class ImportTest(TermTest):
    def setUp(self):
        super().setUp()
        self.use_past_due_dates()
        self.put(course())

    def canvas_export(self, titles=("one", "two"), **cells):
        header = f"Student,ID,SIS User ID,SIS Login ID,Section,{titles[0]} (1),{titles[1]} (2)\n"
        self.put({"export.csv": header + "".join(
            f"Pupil {login.upper()},{user},,{login}@example.org,S,{cells.get(login, ',')}\n"
            for login, user in USERS.items())})
        return "--roster", "export.csv"

    def grade_class(self, name, logins, *words):
        self.put({name: export(name, *[(login, 0, GOOD if login == "a" else BROKEN) for login in logins])})
        return self.dlab(name, "--course", "course", "--labs", name, "--yes", *words)

    def cells(self, file):
        """Maps each login and assignment to its cell."""
        return {(re.search(r"(\w)@", str(row))[1], name): row[name] for row in self.rows(file)
                for name in ("one", "two", "Labs") if name in row and "@" in str(row)}

    def imports(self):
        return sorted(path.name for path in (self.folder / "grades").glob("[cm][ao][no]*.csv"))


class Imports(ImportTest):
    def test_each_assignment_gets_a_file_if_a_combined_one_would_need_another_cell(self):
        self.grade_class("one", "ab")
        self.grade_class("two", "ac")
        said = self.dlab("--labs", "one,two")
        for platform in "canvas", "moodle":
            self.assertEqual(self.cells(f"{platform}.one.csv"), {("a", "one"): "10", ("b", "one"): "0"})
            self.assertEqual(self.cells(f"{platform}.two.csv"), {("a", "two"): "10", ("c", "two"): "0"})
            self.assertEqual(self.cells(f"{platform}.csv"), {("a", "one"): "10", ("a", "two"): "10"})
            self.assertIn(f"{platform}.two.csv", said)
            self.assertIn(f'href="{platform}.two.csv"', self.output("index.html"))
        self.dlab("--labs", "one,two", "--adjust", "grades/missing.csv")
        self.assertEqual(self.imports(), ["canvas.csv", "moodle.csv"])
        self.assertEqual(len(self.cells("canvas.csv")), 6)

    def test_an_undone_assignment_leaves_no_file(self):
        self.grade_class("one", "ab")
        self.grade_class("two", "ac")
        self.dlab("--labs", "one,two")
        self.dlab("--undo", "2")
        self.assertEqual(self.imports(), ["canvas.csv", "moodle.csv"])

    def test_an_excuse_or_a_hold_keeps_back_no_other_score(self):
        self.grade_class("one", "abc", *self.canvas_export())
        self.grade_class("two", "abc", *self.canvas_export())
        said = self.dlab("--labs", "one,two", *self.canvas_export(a=",EX", b="7,", c=",N/A"), status=3)
        self.assertIn("entered-in-canvas", said)
        self.assertEqual(self.cells("canvas.one.csv"), {("a", "one"): "10", ("c", "one"): "0"})
        self.assertEqual(self.cells("canvas.two.csv"), {("b", "two"): "0"})
        self.assertEqual(self.cells("canvas.csv"), {})

    def test_an_excuse_hides_no_doubt_about_another_score(self):
        self.grade_class("one", "ab", *self.canvas_export())
        self.grade_class("two", "ab", *self.canvas_export())
        self.dlab("--labs", "one,two", *self.canvas_export(a="7,EX"), status=3)
        self.assertEqual(self.term("one")["a"], "held")
        self.assertEqual(self.cells("canvas.csv"), {("b", "one"): "0", ("b", "two"): "0"})

    def test_points_cannot_change_a_zero_that_canvas_has_excused(self):
        self.grade_class("one", "ab", *self.canvas_export())
        self.dlab("--labs", "one", "--adjust", "grades/missing.csv")
        self.dlab("--labs", "one", *self.canvas_export(c="EX,"))
        self.put({"bonus.csv": "student,points,reason\nc@example.org,2,found a mistake\n"})
        self.assertIn("is excused", self.dlab("--labs", "one", "--adjust", "bonus.csv", status=2))


class TypedScores(ImportTest):
    def check_not_missing(self, said):
        """Student b has 8 points on the platform, and student c has none, or a 0."""
        self.assertRegex(said, r"Left as they are: .*\(8(\.00)? there\)")
        self.assertEqual([self.term("one")[login] for login in "bc"], ["not graded", "missing"])
        self.assertEqual(self.term("total")["b"], "")
        self.assertEqual(len(self.rows("missing.csv")), 1)

    def test_canvas_export(self):
        self.check_not_missing(self.grade_class("one", "a", *self.canvas_export(b="8.00,", c="0.00,")))
        self.put({"typed.csv": "student,item,points,reason\nb@example.org,score,8,by email\n"})
        self.dlab("--labs", "one", "--adjust", "typed.csv")
        self.assertEqual(self.term("total")["b"], "8")

    def test_canvas_export_with_another_title(self):
        roster = self.canvas_export(("First lab", "two"), b="8.00,")
        self.check_not_missing(self.grade_class("one", "a", *roster, "--assignment", "First lab"))

    def test_canvas_export_with_one_column_for_both_assignments(self):
        self.put({"both/a@example.org": BROKEN})
        self.dlab("both", "--course", "course", "--labs", "one,two", "--assignment", "Labs",
                  "--confirm", "unknown-time", *self.canvas_export(("Labs", "Quiz"), b="8.00,"))
        self.assertEqual([self.term("two")[login] for login in "bc"], ["not graded", "missing"])

    def test_canvas_with_a_token(self):
        canvas = Canvas({user: [] for user in USERS.values()}, points_possible=10)
        self.addCleanup(canvas.close)
        canvas.submit(101, "2024-03-01T00:00:00Z", 5001)
        canvas.set_score(102, 8)
        self.put({"class": canvas.download(lambda upload: zipped(BROKEN))})
        self.dlab("class", "--course", "course", "--labs", "one", "--times", canvas.url)
        self.assertEqual([row["one"] for row in self.rows("term.csv")], ["0", "not graded", "missing"])

    def test_moodle_worksheet(self):
        self.put({"sheet.csv": "Identifier,Full name,Email address,Grade\n" + "".join(
            f"Participant {user},Pupil {login.upper()},{login}@example.org,{'8.00' * (login == 'b')}\n"
            for login, user in USERS.items())})
        self.check_not_missing(self.grade_class("one", "a", "--roster", "sheet.csv"))

    def test_a_total_does_not_count_it_as_zero(self):
        self.grade_class("one", "a", *self.canvas_export(b="8.00,"))
        self.grade_class("two", "ab", *self.canvas_export(b="8.00,"))
        self.assertIn("missing-work", self.dlab("--labs", "one,two", "--assignment", "Labs", status=3))
        self.assertEqual(self.cells("canvas.csv"), {("a", "Labs"): "20"})

    def test_a_student_who_left_the_roster_may_have_a_new_name(self):
        self.grade_class("one", "ab", *self.canvas_export())
        self.put({"later.csv": "Name,Email\nPupil A,a@example.org\nRenamed,b.new@example.org\n"})
        self.assertIn("--join", self.grade_class("two", ["a", "b.new"], "--roster", "later.csv"))


class FormerScores(ImportTest):
    """Student a earns 10 points."""
    hold = "entered-in-canvas"

    def shows(self, cell):
        return self.canvas_export(a=f"{cell},")

    def look(self, cell, *words, status=0):
        said = self.dlab("--labs", "one", *self.shows(cell), *words, status=status)
        self.assertEqual(self.hold in said, status == 3, said)
        return said

    def deduct(self, points):
        self.put({"less.csv": f"student,points,reason\na@example.org,-{points},style\n"})
        return "--adjust", "less.csv"

    def test_a_score_that_the_platform_has_shown_to_be_replaced(self):
        self.grade_class("one", "a", *self.shows(""))
        self.look(10, *self.deduct(3))
        self.look(7)
        self.look(10, status=3)
        self.assertEqual(self.term("one")["a"], "held")

    def test_a_score_that_was_only_provisional(self):
        self.put({**course(one="manual: report 5"), "marks.csv": "student,report\na@example.org,4\n",
                  "one": export("one", ("a", 0, GOOD))})
        self.dlab("one", "--course", "course", "--labs", "one", *self.shows(""), status=3)
        self.dlab("--labs", "one", "--adjust", "marks.csv")
        self.look(10, status=3)

    def test_a_score_that_was_overwritten_and_typed_again(self):
        self.grade_class("one", "a", *self.shows(""))
        self.look(7, status=3)
        self.dlab("--labs", "one", "--confirm", self.hold)
        self.look(7)
        self.look(10)
        self.look(7, status=3)

    def test_a_zero_after_an_earlier_zero(self):
        self.grade_class("one", "b", *self.shows(""))
        self.dlab("--labs", "one", "--adjust", "grades/missing.csv")
        self.grade_class("one", "ba", *self.shows(0))
        self.look(10)
        self.look(0, status=3)

    def test_skipped_imports_and_an_undo_hold_nothing(self):
        self.grade_class("one", "a", *self.shows(""))
        self.assertNotIn("earlier score", self.look(10, *self.deduct(3)))
        self.assertNotIn("earlier score", self.dlab("--labs", "one", "--roster", "export.csv"))
        self.assertIn("earlier score of Pupil A (10 there, 7 here)", self.look(10))
        self.dlab("--labs", "one", *self.deduct(4))
        self.look(7)
        self.dlab("--undo", re.search(r"--undo (\d+)", self.look(6))[1])
        self.assertEqual(self.term("one")["a"], "6")

    def test_an_older_export_keeps_the_hold(self):
        self.grade_class("one", "a", *self.shows(""))
        os.rename(self.folder / "export.csv", self.folder / "old.csv")
        self.look(7, status=3)
        self.assertIn(self.hold, self.dlab("--labs", "one", "--roster", "old.csv", status=3))
        self.look("")

    def test_a_gradebook_without_a_record_of_its_exports(self):
        self.grade_class("one", "a", *self.shows(""))
        self.look(10, *self.deduct(3))
        self.dlab("--merge", "grades", "--course", "course", "--out", "merged", "--labs", "one")


class FormerScoresInMoodle(FormerScores):
    hold = "entered-in-moodle"

    def shows(self, cell):
        self.put({"export.csv": "Identifier,Full name,Email address,Grade\n"
                                f"Participant 1,Pupil A,a@example.org,{cell}\nParticipant 2,Pupil B,b@example.org,\n"})
        return "--roster", "export.csv"

    def test_a_regrade_asks_for_a_fresh_worksheet(self):
        self.assertNotIn("fresh worksheet", self.grade_class("one", "a", *self.shows("")))
        self.assertIn("fresh worksheet", self.dlab("--labs", "one", *self.deduct(3)))
        self.assertNotIn("fresh worksheet", self.look(10))


class Columns(ImportTest):
    titles = "First lab", "Second lab"

    def grade_both(self):
        for name, title in zip(("one", "two"), self.titles):
            self.grade_class(name, "ab", *self.canvas_export(self.titles), "--assignment", title)

    def test_several_assignments_keep_their_titles(self):
        self.grade_both()
        said = self.dlab("--labs", "one,two", *self.canvas_export(self.titles, a="7,"), status=3)
        self.assertNotIn("has no column", said)
        self.assertEqual((self.term("one")["a"], self.term("two")["a"]), ("held", "10"))
        self.assertEqual(tuple(self.rows("canvas.csv")[0])[5:], self.titles)
        self.assertEqual(list(self.rows("grades.csv")[0])[1:3], ["one", "two"])
        self.assertIn('"First lab". Pass it again with --labs one --assignment',
                      self.dlab("--labs", "one,two", *self.canvas_export(("Other", "Second lab")), status=3))

    def test_an_export_without_labs_is_checked_for_every_assignment(self):
        self.grade_both()
        self.assertIn("(entered-in-canvas)", self.dlab(*self.canvas_export(self.titles, a="7,", b="EX,")))
        self.assertEqual([self.term("one")[login] for login in "ab"], ["held", "excused"])
        self.assertRegex(self.dlab(*self.canvas_export(("Other", "Second lab"))), 'did not check .* "First lab"')

    def test_changes_name_a_removed_excuse_and_no_test_student(self):
        words = self.canvas_export(a="EX,")
        self.put({"export.csv": (self.folder / "export.csv").read_text() + '"Student, Test",999,,a1b2c3,S,,\n'})
        self.assertNotIn("Student, Test", self.grade_class("one", "ab", *words) + self.output("changes.csv"))
        self.assertIn("from excused to 10: the excuse was removed", self.dlab(*self.canvas_export()))

    def test_points_possible(self):
        def export_with(points):
            words = self.canvas_export()
            header, rest = (self.folder / "export.csv").read_text().split("\n", 1)
            self.put({"export.csv": f"{header}\n,,,,,Manual Posting,\n    Points Possible,,,,,{points},50.00\n{rest}"})
            return words
        self.grade_class("one", "ab", *export_with("10.00"))
        self.assertRegex(self.dlab(*export_with("100.00"), status=3), "(?s)maximum grade of 100.*other-maximum")
        self.assertEqual(self.cells("canvas.csv"), {})
        self.dlab("--confirm", "other-maximum")
        self.assertEqual(len(self.cells("canvas.csv")), 2)


class LateMarks(ImportTest):
    def grade(self, mark, status):
        self.put({"class": {"pupila_101_5001_lab.zip": zipped(GOOD), f"pupilb{mark}_102_5002_lab.zip": zipped(GOOD)},
                  "times.csv": "student,submitted\n101,2024-03-13 10:00\n102,2024-03-15 10:00\n"})
        return self.dlab("class", "--course", "course", "--labs", "one", "--times", "times.csv",
                         *self.canvas_export(), status=status)

    def test_work_that_only_the_course_calls_late(self):
        self.assertIn("later-due-date", self.grade("_LATE", 3))
        self.assertEqual([self.term("one")[login] for login in "ab"], ["held", "7"])
        self.dlab("--confirm", "later-due-date")
        self.assertEqual(self.term("one")["a"], "9")

    def test_without_a_due_date_in_canvas(self):
        self.grade("", 0)

    def test_an_extension_in_the_course_too(self):
        self.put(course(one="extension: a@example.org +2 days"))
        self.grade("_LATE", 0)


class EditedFiles(ImportTest):
    def edit(self, *names):
        for name in names:
            self.put({f"grades/{name}": self.output(name) + f"typed into {name}\n"})

    def kept(self):
        return sorted(str(path.relative_to(self.folder / "grades")) for path in self.folder.rglob("edited-*"))

    def test_every_edited_file_is_kept_once(self):
        self.assertRegex(self.grade_class("one", "ab"), "10 of 10 points for this attempt")
        names = ["grades.csv", "term.csv", "canvas.csv", "changes.csv", "missing.csv", "index.html",
                 "students/Pupil A/index.html", "students/Pupil B/results.json"]
        self.edit(*names)
        self.dlab("--dry-run")
        self.dlab("--runs")
        self.assertEqual(self.kept(), [])
        said = self.dlab("one", "--labs", "one", "--regrade", "Pupil A")
        self.assertEqual(len(re.findall(r"someone has edited .* --adjust", said)), len(names), said)
        for name in names:
            self.assertNotIn("typed into", self.output(name))
            self.assertIn(f"typed into {name}", self.output(re.sub(r"([^/]*)$", r"edited-\1", name, count=1)))
        self.assertNotIn("edited", self.dlab())
        self.edit("grades.csv")
        self.dlab()
        self.assertEqual(len(self.kept()), len(names) + 1)
        self.assertIn("edited-2-grades.csv", self.kept())

    def test_missing_csv_can_be_filled_in(self):
        self.grade_class("one", "ab", *self.canvas_export())
        self.put({"grades/missing.csv": "student,assignment,item,points,reason\nc@example.org,one,score,4,oral exam\n"})
        self.dlab("--labs", "one", "--adjust", "grades/missing.csv")
        self.assertEqual((self.term("one")["c"], self.kept()), ("4", []))


if __name__ == "__main__":
    main()
