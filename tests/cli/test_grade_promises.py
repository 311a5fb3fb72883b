"""Nothing that a person entered is silently replaced, and a held score never looks final."""
import json
import re
import shutil

from harness import main
from term_fixtures import BROKEN, GOOD, ON_TIME, POLICY, TermTest, course, export, recorded
from test_grade_holds import HoldTest, codes

ONE, TWO = (("--course", "course", "--labs", name) for name in ("one", "two"))
CORRECTION = ["merge-conflict"]  # another file may be another person's
UNMARKED = "--confirm", "missing-points"


class PromiseTest(TermTest):
    options = ()

    def setUp(self):
        super().setUp()
        self.use_past_due_dates()
        self.put({**course(one="manual: report 5"), "class": {"a": GOOD, "b": BROKEN}})
        self.dlab("class", *ONE, *ON_TIME, *UNMARKED)

    def adjust(self, file, *rows, out="grades", status=0, confirm=()):
        """Each row is "student,item,points,reason". Without rows, the file is passed as it is."""
        if rows:
            self.put({file: "\n".join(["student,item,points,reason", *rows, ""])})
        return self.dlab(*ONE, "--adjust", file, "--out", out, *[f"--confirm={code}" for code in confirm],
                         status=status)

    def score(self):
        return self.term("one")["a"]


class Adjustments(PromiseTest):
    def test_reasons_add_up_and_old_files_change_nothing(self):
        self.adjust("penalty.csv", "a,,-5,banned library")
        self.assertRegex(self.adjust("bonus.csv", "a,,2,found a mistake"), r"5 to 7: adjustment \+2 \([a-z ]*\)\n")
        self.assertIn("-3 (banned library) replaces adjustment -5",
                      self.adjust("appeal.csv", "a,,-3,banned library", confirm=CORRECTION))
        self.assertIn("skipped the adjustment of a", self.adjust("penalty.csv"))
        self.assertEqual(self.score(), "9")
        self.adjust("penalty.csv", "a,,-4,banned library", confirm=CORRECTION)
        self.assertEqual(self.score(), "8")
        self.dlab("--undo", "2")
        self.assertEqual(self.score(), "8")

    def test_an_old_marking_sheet_keeps_a_later_correction(self):
        self.adjust("marks.csv", "a,report,2,", "b,report,1,", "everyone,one/one,full,unfair")
        self.adjust("appeal.csv", "a,report,4,", "everyone,one/one,withdrawn,", confirm=CORRECTION)
        self.adjust("marks.csv", "a,report,2,", "b,report,3,", "everyone,one/one,full,unfair")
        self.assertEqual(self.term("one"), {"a": "14", "b": "3"})
        self.dlab(*ONE, "--forget", "adjustments", "--adjust", "marks.csv")
        self.assertEqual(self.term("one"), {"a": "12", "b": "13"})

    def test_withdrawn_cancels_one_row(self):
        self.adjust("both.csv", "a,,-5,copied", "a,,-1,style")
        self.assertIn("give the reason", self.adjust("1.csv", "a,,withdrawn,appeal", status=2))
        for file in "2.csv", "3.csv":
            self.adjust(file, "a,,withdrawn,style")
            self.assertEqual(self.score(), "5")
        self.adjust("1.csv", "a,,withdrawn,copied")
        self.adjust("bonus.csv", "a,,2,extra task")
        for file in "1.csv", "both.csv":
            self.assertIn("No score changed", self.adjust(file))
        self.assertEqual(self.score(), "12")

    def test_withdrawn_does_not_cancel_a_row_in_place_of_a_former_one(self):
        self.adjust("first.csv", "a,,-5,copied", "b,score,9,oral")
        self.adjust("first.csv", "b,score,7,resit")
        self.assertIn("score 7 (resit)", self.adjust("third.csv", "b,score,withdrawn,Oral", status=2))
        self.adjust("bonus.csv", "a,,1,effort")
        self.adjust("fourth.csv", "a,,withdrawn,copied", "b,score,withdrawn,Resit")
        self.assertEqual(self.term("one"), {"a": "11", "b": "0"})

    def test_a_reason_that_is_reworded_twice(self):
        for reason, status in ("lib", 0), ("libr", 3), ("library", 3):
            self.adjust("first.csv", f"a,,-2,{reason}", status=status)
        self.assertIn('"library" in place of "lib"', self.adjust("1.csv", "a,,withdrawn,libr", status=3))
        self.adjust("2.csv", "a,,withdrawn,lib")
        self.adjust("first.csv", "a,,-2,library", "a,,-1,style")
        self.adjust("appeal.csv", "a,,-0.5,style", confirm=CORRECTION)
        self.assertEqual(self.score(), "7.5")
        self.assertIn('"library" in place of "lib"', self.dlab("--undo", "6", status=3))

    def test_an_adjustment_gives_missing_work_no_score(self):
        self.put({"roster.csv": "Username\na\nb\nc\nd\ne\nf\ng\n"})
        self.dlab(*ONE, "--roster", "roster.csv")
        self.assertIn("c has no work", self.adjust("first.csv", "c,,-2,style", status=2))
        self.adjust("first.csv", "a,,2,effort", "e,score,8,by email", "f,report,3,", "g,,0,never came", "a,report,0,",
                    "b,report,0,")
        self.assertEqual([self.term("one")[name] for name in "cdefg"], ["missing", "missing", "8", "3", "0"])
        self.assertEqual([row["student"] for row in self.rows("missing.csv")], ["c", "d"])
        self.adjust("grades/missing.csv")
        self.adjust("bonus.csv", "c,,-2,style", "d,,2,effort")
        self.assertEqual([self.term("one")[name] for name in "acd"], ["12", "0", "2"])
        self.adjust("second.csv", "a,report,withdrawn,", status=3)
        self.dlab("--undo", "1")
        self.assertEqual(self.score(), "missing")

    def test_an_old_times_file_keeps_a_later_correction(self):
        self.put({"roster.csv": "Username\na\nb\nc\n", "late/c": GOOD, "fix.csv": "student,days\na,0\nc,1\n",
                  "late.csv": "student,days\na,2\nc,3\n"})
        for file in "late.csv", "fix.csv":
            self.dlab(*ONE, "--roster", "roster.csv", "--times", file)
        self.put({"late.csv": "student,days\na,2\nc,3\nb,1\n"})
        for download in [], ["late"], ["class"]:
            said = self.dlab(*download, *ONE, "--times", "late.csv", *UNMARKED)
            self.assertEqual(said.count("skipped the time of"), 2)
        self.dlab("--undo", "2")  # which replays all runs
        self.assertEqual(self.term("one"), {"a": "10", "b": "0", "c": "9"})
        self.put({"late.csv": "student,days\na,4\n"})
        self.dlab(*ONE, "--times", "late.csv")
        self.assertEqual(self.score(), "6")

    def test_a_deleted_row_still_counts(self):
        self.adjust("both.csv", "a,,-5,copied", "a,,-1,style")
        self.assertIn('"style" of a is no longer in both.csv', self.adjust("both.csv", "a,,-5,copied"))
        self.assertEqual(self.score(), "4")

    def test_a_new_reason_in_place_of_an_old_one(self):
        self.adjust("first.csv", "a,,-5,banned library", "b,,1,effort")
        shutil.copytree(self.folder / "grades", self.folder / "before")
        for file, rows, answer, score in (
                ("first.csv", ["a,,-4,used numpy"], ["a,,withdrawn,banned library"], "6"),
                ("copy.csv", ["a,,-4,used numpy", "b,,1,effort"], ["a,,-5,banned library", "a,,-4,used numpy"], "1"),
                ("other.csv", ["a,,-5,used a banned library"], None, "0")):
            shutil.rmtree(self.folder / "grades")
            shutil.copytree(self.folder / "before", self.folder / "grades")
            for _ in range(2):
                self.assertEqual(codes(self.adjust(file, *rows, status=3)), {"new-reason"})
                self.assertEqual(self.term("one"), {"a": "held", "b": "1"})
            if answer:
                self.adjust("answer.csv", *answer)
            else:
                self.dlab(*ONE, "--confirm", "new-reason:a")
            self.adjust(file)
            self.assertEqual(self.score(), score)

    def test_another_spelling_of_a_reason(self):
        self.adjust("first.csv", 'a,,-5,"Zo\u00eb\'s ""fast"" library"')
        respelled = "zoe\u0308\u2019s\u00a0\u201cfast\u201d library"
        self.assertIn("No score changed", self.adjust("first.csv", f"a,,-5,{respelled}"))
        self.adjust("appeal.csv", f"a,,-3,{respelled}", confirm=CORRECTION)
        self.assertIn("skipped the adjustment of a", self.adjust("first.csv"))
        self.assertEqual(self.score(), "7")

    def test_the_zero_for_missing_work_is_one_row_among_others(self):
        self.put({"roster.csv": "Username\na\nb\nc\n", "late/c": GOOD, "times.csv": "student,days\nc,1\n"})
        self.dlab(*ONE, "--roster", "roster.csv")
        self.adjust("grades/missing.csv")
        self.adjust("bonus.csv", "c,,2,a good question")
        self.assertEqual(self.term("one")["c"], "2")
        self.dlab("late", *ONE, "--times", "times.csv", *UNMARKED)
        self.assertEqual(self.term("one")["c"], "11")
        self.assertNotIn("not submitted when", self.output("students/c/index.html"))

    def test_an_adjustment_that_an_earlier_format_replaced(self):
        for number, (points, reason) in enumerate([(-5, "copied"), (2, "extra task")], 2):
            fact = {"lab": "one", "item": "adjustment", "person": {"folder": "a"}, "reason": reason,
                    "rows": [{"reason": reason, "points": float(points)}]}
            inputs = json.dumps({"facts": [{"kind": "adjustments", "key": "one adjustment a", "value": fact}]})
            self.query("grades", f"INSERT INTO runs SELECT 'old{number}', {number}, max(recorded) + 1e-8, '', '', "
                                 f"'{inputs}', NULL, NULL FROM runs")
        self.adjust("other.csv", "b,,1,effort")
        self.dlab("--undo", "4")  # which replays all runs
        self.assertEqual(self.score(), "12")
        self.assertEqual(codes(self.adjust("penalty.csv", "a,,-5,copied", status=3)), {"new-reason"})
        self.adjust("penalty.csv", "a,,withdrawn,copied", "a,,3,extra task")
        self.assertEqual(self.score(), "13")


class Conflicts(PromiseTest):
    def test_a_conflict_stays_until_it_is_resolved(self):
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        self.adjust("theirs.csv", "a,,-5,copied", "a,report,1,", "b,report,2,", "b,,1,effort", out="copy")
        self.adjust("ours.csv", "a,,-3,copied", "a,report,4,", "b,report,2,", "b,,2,extra task")
        self.assertEqual(codes(self.dlab("--merge", "copy", *ONE, status=3)), {"merge-conflict"})
        for file, *rows in ["ours.csv"], ["theirs.csv"], ["bonus.csv", "a,,1,effort"], ["1.csv", "a,report,4,"]:
            self.adjust(file, *rows, status=3)
            self.assertEqual(self.term("one"), {"a": "held", "b": "5"})
        self.adjust("2.csv", "a,,-5,copied")
        self.assertEqual(self.score(), "10")
        self.dlab("--undo", "9", status=3)
        self.dlab(*ONE, "--confirm", "merge-conflict")
        self.assertEqual(self.score(), "12")

    def test_copies_that_reword_the_same_row(self):
        self.adjust("first.csv", "a,,-5,lib")
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        self.adjust("theirs.csv", "a,,withdrawn,lib", "a,,-5,numpy", "b,,1,helpful question", out="copy")
        self.adjust("ours.csv", "a,,withdrawn,lib", "a,,-4,library", "b,,1,good question")
        self.assertEqual(codes(self.dlab("--merge", "copy", *ONE, status=3)), {"new-reason"})
        self.assertEqual(self.term("one"), {"a": "held", "b": "held"})
        self.adjust("answer.csv", "a,,withdrawn,numpy", "b,,1,good question", "b,,1,helpful question")
        self.assertEqual(self.term("one"), {"a": "6", "b": "2"})


class Exports(PromiseTest):
    def test_missing_and_excused_work_has_no_cells(self):
        self.put({"roster.csv": "Username\na\nb\nc\nd\n", "second/c": GOOD, "third/d": GOOD,
                  "left.csv": "student,assignment,item\na,two,left\n"})
        self.dlab("second", *TWO, *ON_TIME, "--roster", "roster.csv", "--adjust", "left.csv")
        self.dlab("third", "--labs", "three", *ON_TIME)
        said = self.dlab("--labs", "one,two", "--roster", "roster.csv")
        self.assertEqual([{row["SIS Login ID"]: row[name] for row in self.rows(f"canvas.{name}.csv")[1:]}
                          for name in ("one", "two")], [{"a": "10", "b": "0"}, {"c": "10"}])
        self.assertNotIn("6.67", self.output("index.html"))  # which stands in for a's excused work in a total
        for command in re.findall(r"To give them 0: dlab grade (.*)", said):
            self.dlab(*command.split())
        self.assertEqual((self.term("one")["c"], self.term("two")["b"]), ("0", "0"))

    def test_a_held_score_is_marked_or_absent(self):
        self.adjust("first.csv", "a,,-2,lib")
        self.assertIn("from 8 to 6 (held)", self.adjust("first.csv", "a,,-2,numpy", status=3))
        self.assertRegex(self.dlab("--history", "a"), r"(?s)Provisional, held back \(new-reason\).*to 6 \(held\)")
        self.assertEqual([row["to"] for row in self.rows("changes.csv")], ["10", "0", "8", "6 (held)"])
        self.assertEqual([path.parent.name for path in self.folder.glob("grades/students/*/autolab.json")], ["b"])
        self.dlab(*ONE, "--confirm", "new-reason")
        self.assertNotIn("held", self.output("changes.csv") + self.dlab("--history", "a"))
        self.assertEqual(json.loads(self.output("students/a/autolab.json")), {"scores": {"one": 6}})


class HeldScores(HoldTest):
    def test_every_file_marks_a_postponed_hold(self):
        self.use_past_due_dates()
        self.put({**course(POLICY + "slip days: 2\n"), "first/a": GOOD, "first/b": BROKEN, "later/b": GOOD,
                  "second": {"a": BROKEN, "b": {**GOOD, "notes.txt": ""}}})
        self.dlab("first", *ONE, *ON_TIME)
        self.dlab("later", *ONE, status=3)
        self.assertRegex(self.dlab("second", *TWO, *ON_TIME),
                         r"one: .*\n  Still held: b \(changed-after-deadline\)")
        self.assertEqual(self.table("grades.csv"), [
            ["submission", "one", "two", "total", "of", "held"], ["a", "10", "0", "10", "20", ""],
            ["b", "", "10", "", "20", "one 10 (changed-after-deadline)"]])
        self.assertEqual([self.term(column)["b"] for column in ("one", "two", "total", "percent")],
                         ["held", "10", "", ""])
        self.assertEqual(self.output("index.html").count("(held)"), 3)
        for file in "index.html", "results.json":
            self.assertEqual(["Provisional" in self.output(f"students/{name}/{file}") for name in "ab"], [False, True])
        self.put({"times.csv": "student,days\nb,1\n"})
        self.dlab(*TWO, "--times", "times.csv", status=3)  # the slip days left are unknown too
        self.assertEqual(self.term("two")["b"], "held")
        self.assertNotIn("held", self.dlab(*ONE, "--confirm", "changed-after-deadline"))
        self.assertEqual(self.term("total"), {"a": "10", "b": "20"})

    def test_a_hold_from_canvas_reaches_a_total(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102)
        self.download("--times", canvas.url)
        canvas.set_score(101, 7)
        self.push(status=3)
        self.put({"second": export("two", ("s101", 0, GOOD), ("s102", 0, GOOD),
                                   numbers={"s101": "2027101", "s102": "2027102"})})
        self.assertIn("(entered-in-canvas)", self.dlab("second", *TWO))
        self.dlab("--labs", "one,two", "--assignment", "Labs", status=3)
        self.assertEqual(self.imported(), {102: 10})
        self.assertEqual(sorted(self.term("one").values()), ["0", "held"])


class Upgrade(TermTest):
    """In this gradebook of 0.11.0, a bonus replaced the penalty of a, and appeals changed those of b and c."""
    options = ()
    scores = {"a": "12", "b": "held", "c": "8"}

    def setUp(self):
        super().setUp()
        self.put(recorded("3b1a50e2-decisions"))

    def test_a_dry_run_shows_what_changes(self):
        files = {path: path.read_bytes() for path in (self.folder / "grades").iterdir()}
        said = self.dlab(*TWO, "--dry-run")
        self.assertEqual(re.findall(r"\((\w+)\): (\w+ from .*?):", said),
                         [("b", "one from 10 to 10 (held)"), ("test", "one from 0 to excused")])
        self.assertIn("Still held: B (b) (changed-after-deadline).", said)
        self.assertEqual({path: path.read_bytes() for path in (self.folder / "grades").iterdir()}, files)

    def test_it_opens_whole_and_leaves_a_backup(self):
        def contents(folder):
            return [self.query(folder, f"SELECT * FROM {table}") for table in ("ledger", "grades", "changes", "runs")]

        before = contents("grades")
        self.assertIn("grades-format-5.db is a backup", self.dlab(*TWO))
        self.assertEqual((self.term("one"), self.term("two")), (self.scores, {"a": "0", "b": "10", "c": "10"}))
        self.assertEqual([rows[:len(old)] for rows, old in zip(contents("grades"), before)], before)
        self.put({"restored/grades.db": (self.folder / "grades/grades-format-5.db").read_bytes()})
        self.assertEqual(contents("restored"), before)
        self.assertEqual([self.query(folder, "PRAGMA user_version") for folder in ("restored", "grades")],
                         [[(5,)], [(7,)]])

    def test_a_replaced_adjustment_does_not_come_back(self):
        self.dlab("--merge", "grades", *TWO, "--out", "merged")  # which replays all runs
        self.assertEqual(self.query("merged", "SELECT points FROM scores WHERE lab = 'one' ORDER BY points"),
                         [("10",), ("12",), ("8",), ("excused",)])
        self.dlab(*ONE, "--confirm", "changed-after-deadline")
        self.put({"new.csv": "student,points,reason\nb,1,effort\n"})
        for file in "new.csv", "penalty.csv", "appeal.csv", "bonus.csv", "penalty.csv":
            self.dlab(*ONE, "--adjust", file, "--confirm", "other-maximum")
            self.assertEqual(self.term("one"), {**self.scores, "b": "11"}, file)
        self.dlab(*ONE, "--forget", "adjustments", "--adjust", "penalty.csv")
        self.assertEqual(self.term("one"), {"a": "5", "b": "6", "c": "7"})


if __name__ == "__main__":
    main()
