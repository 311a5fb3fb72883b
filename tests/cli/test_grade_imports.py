#!/usr/bin/env python3
"""An import of dlab's files changes only the cells that dlab graded, and a run keeps what people edit in its output."""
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
