"""Every entry changes a score, is refused, is held, or repeats an earlier one. Teams are declared, not guessed."""
import shutil

from harness import main
from term_fixtures import BROKEN, GOOD, UNREADABLE, TermTest, blackboard, course
from test_grade_absences import own_work, roster
from test_grade_holds import codes

ONE = ("--course", "course", "--labs", "one")


class EntryTest(TermTest):
    """a has 10 points from the tests, b has 0, and c has no work."""
    options, lines = (), ""

    def setUp(self):
        super().setUp()
        self.use_past_due_dates()
        self.put({**course("", one=self.lines), "class": {"a": GOOD, "b": BROKEN}, "roster.csv": "Username\na\nb\nc\n"})
        self.dlab("class", *ONE, "--roster", "roster.csv", status=3 if self.lines else 0)

    def adjust(self, file, *rows, out="grades", status=0):
        if rows:
            self.put({file: "\n".join(["student,item,points,reason", *rows, ""])})
        return self.dlab(*ONE, "--adjust", file, "--out", out, status=status)

    def scores(self):
        return list(self.term("one").values())


class Refusals(EntryTest):
    def test_rows_without_an_effect(self):
        self.adjust("first.csv", "a,,-5,copied", "b,excused,,ill")
        for row, reason in {"a,,0,copied the solution": "adding 0 points", "c,,6,by email": "row 3: c has no work",
                            "c,one/one,full,unfair": "c has no work", "b,score,7,oral": "b is excused",
                            "a,,withdrawn,late penalty": r"give the reason in adjustment -5 \(copied\)"}.items():
            self.assertRegex(self.adjust("second.csv", "a,,-1,style", row, status=2), reason)
        self.dlab(*ONE)
        self.assertEqual(self.scores(), ["5", "excused", "missing"])

    def test_another_row_can_give_the_effect(self):
        self.adjust("first.csv", "a,,-5,copied", "b,excused,,ill")
        self.adjust("first.csv", "a,,0,copied", "b,,3,effort", "b,excused,withdrawn,", "c,,2,effort", "c,,0,absent")
        self.assertEqual(self.scores(), ["10", "3", "2"])

    def test_a_repeated_row_is_never_refused(self):
        self.adjust("first.csv", "a,,-5,copied", "c,,0,absent")
        self.adjust("excuse.csv", "a,excused,,ill")
        self.put({"late/c": own_work("c")})
        self.dlab("late", *ONE)
        shutil.copy(self.folder / "first.csv", self.folder / "copy.csv")
        for file in "first.csv", "copy.csv":
            self.assertIn("No score changed", self.adjust(file))

    def test_a_withdrawal_in_a_new_gradebook(self):
        self.assertIn("skipped a row", self.adjust("first.csv", "a,,withdrawn,copied", "a,,-1,style"))
        self.assertEqual(self.term("one")["a"], "9")

    def test_a_row_that_only_later_work_could_need(self):
        said = self.adjust("first.csv", "b,,-2,style", "c,waiver,,ill", "a,,-1,style")
        self.assertEqual([f"of {name} is stored" in said for name in "abc"], [False, True, True])
        self.assertNotIn("is stored", self.adjust("first.csv"))

    def test_above_the_maximum(self):
        self.assertEqual(codes(self.adjust("first.csv", "a,,9,regraded to 9", "b,,9,oral", "c,score,11,bonus",
                                           status=3)), {"other-maximum"})
        self.assertEqual(self.scores(), ["held", "9", "held"])
        self.dlab(*ONE, "--confirm", "other-maximum:c", status=3)
        self.adjust("first.csv", "a,,withdrawn,regraded to 9", "a,score,9,regrade")
        self.assertEqual(self.scores(), ["9", "9", "11"])


class MovedRows(EntryTest):
    def times(self, *rows, status=0):
        self.put({"times.csv": "\n".join(["student,days", *rows, ""])})
        return self.dlab("class", *ONE, "--times", "times.csv", status=status)

    def test_a_corrected_name(self):
        self.adjust("first.csv", "b,,2,effort")
        self.adjust("first.csv", "a,score,9,oral", "b,,2,effort")
        said = self.adjust("first.csv", "c,score,9,oral", "b,,2,effort", status=3)
        self.assertEqual(codes(said), {"new-reason"})
        self.adjust("first.csv", status=3)
        self.assertEqual(self.scores(), ["held", "2", "9"])
        self.adjust("first.csv", "a,score,withdrawn,oral")
        self.assertEqual(self.scores(), ["10", "2", "9"])

    def test_the_only_row_can_count_for_both(self):
        self.adjust("first.csv", "a,,-2,style")
        self.adjust("first.csv", "b,,-2,style", status=3)
        self.dlab(*ONE, "--confirm", "new-reason")
        self.assertEqual(self.scores(), ["8", "0", "missing"])

    def test_new_rows_under_an_old_name(self):
        self.adjust("first.csv", "a,score,4,")
        self.adjust("first.csv", "b,score,4,", "c,score,3,")
        self.assertEqual(self.scores(), ["4", "4", "3"])

    def test_only_the_last_version_is_compared(self):
        self.adjust("first.csv", "a,score,4,")
        self.adjust("first.csv", "b,score,3,")
        self.adjust("first.csv", "b,score,3,", "c,score,4,")
        self.assertEqual(self.scores(), ["4", "3", "4"])

    def test_an_excuse_has_no_score_to_hold(self):
        self.adjust("first.csv", "a,excused,,ill")
        self.assertIn("a still has it: excused (ill)", self.adjust("first.csv", "b,excused,,ill"))

    def test_a_time(self):
        self.put(course())
        self.times("a,2")
        self.assertEqual(codes(self.times("b,2", status=3)), {"new-reason"})
        self.adjust("first.csv", "b,,1,effort", status=3)
        self.dlab("--undo", "4", status=3)
        self.assertEqual(self.scores(), ["held", "0", "missing"])
        self.times("a,0", "b,2")
        self.put({"class/c": own_work("c")})
        self.times("a,0", "c,2")
        self.assertEqual(self.scores()[:2], ["10", "0"])


class Reasons(EntryTest):
    def test_another_spelling_is_the_same_reason(self):
        self.adjust("first.csv", "a,,-2,banned library")
        self.assertEqual(codes(self.adjust("second.csv", "a,,-3,Banned  library.", status=3)), {"merge-conflict"})
        self.dlab(*ONE, "--confirm", "merge-conflict")
        self.assertIn("an earlier row", self.adjust("third.csv", "a,,-1,style", "a,,-2,Style.", status=2))
        self.assertEqual(self.term("one")["a"], "7")

    def test_another_spelling_in_another_copy(self):
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        self.adjust("ours.csv", "a,,-2,banned library")
        self.adjust("theirs.csv", "a,,-3,Banned library.", out="copy")
        self.assertEqual(codes(self.dlab("--merge", "copy", *ONE, status=3)), {"new-reason"})


class SetScores(EntryTest):
    def test_a_later_entry(self):
        self.adjust("first.csv", "a,,-1,style", "a,score,8,regrade", "b,score,4,oral")
        rows = "a,,-1,style", "a,score,8,regrade", "b,,-3,copied", "b,score,4,oral"
        self.assertIn("score 4 (oral), and then adjustment -3 (copied)", self.adjust("copy.csv", *rows, status=3))
        self.assertEqual(self.scores(), ["8", "held", "missing"])
        self.dlab(*ONE, "--confirm", "merge-conflict")
        self.adjust("third.csv", "b,,-1,style", status=3)
        self.adjust("copy.csv", "b,score,0,oral")
        self.assertEqual(self.scores(), ["8", "0", "missing"])

    def test_a_later_row_of_the_same_file(self):
        self.adjust("first.csv", "a,score,8,regrade", "a,,-3,copied", status=3)

    def test_an_entry_from_another_copy(self):
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        self.adjust("ours.csv", "a,score,8,regrade")
        self.adjust("theirs.csv", "a,,-3,copied", out="copy")
        self.assertEqual(codes(self.dlab("--merge", "copy", *ONE, status=3)), {"merge-conflict"})

    def test_later_work(self):
        self.adjust("first.csv", "a,score,8,regrade", "c,score,0,no submission")
        self.put({"class/c": own_work("c")})
        self.assertEqual(codes(self.dlab("class", *ONE, status=3)), {"later-attempt"})
        self.adjust("first.csv", status=3)
        self.assertEqual(self.scores(), ["8", "0", "held"])
        self.adjust("first.csv", "c,score,withdrawn,no submission")
        self.assertEqual(self.scores(), ["8", "0", "10"])

    def test_unreadable_work_is_new_only_once(self):
        self.adjust("first.csv", "c,score,0,no submission")
        self.put({"class/c": UNREADABLE})
        self.assertEqual(codes(self.dlab("class", *ONE, status=3)), {"later-attempt"})
        self.adjust("first.csv", "c,score,6,read by hand")
        self.dlab("class", *ONE)

    def test_other_points(self):
        self.adjust("first.csv", "a,score,8,regrade", "c,score,0,no submission")
        self.put({"course/course.txt": course("")["course/course.txt"].replace("points: 10", "points: 20")})
        self.assertEqual(codes(self.adjust("first.csv", status=3)), {"other-maximum"})
        self.assertEqual(self.scores(), ["held", "0", "0"])
        self.adjust("first.csv", "a,score,16,regrade")


class RenamedWork(TermTest):
    options = ()

    def rename(self, old):
        self.use_past_due_dates()
        self.put({**course(), "roster.csv": "Username\na\nb\nc\n", "class": {old: own_work("b"), "c": BROKEN}})
        self.dlab("class", *ONE, "--roster", "roster.csv", "--confirm", "unknown-time")
        (self.folder / "class" / old).rename(self.folder / "class/b")
        self.assertEqual(codes(self.dlab("class", *ONE, status=3)), {"other-submitter"})
        self.assertEqual([self.term("one")[name] for name in (old, "b")], ["held", "10"])
        self.assertNotIn("identical files", self.output("index.html"))

    def test_the_name_of_another_student(self):
        self.rename("a")
        self.put({"zero.csv": "student,item,points,reason\na,score,0,no work\n"})
        self.dlab(*ONE, "--adjust", "zero.csv")
        self.assertEqual(self.term("one"), {"a": "0", "b": "10", "c": "0"})

    def test_a_misspelled_name(self):
        self.rename("bb")
        self.dlab(*ONE, "--join", "bb,b")
        self.assertEqual(self.term("one"), {"a": "missing", "b": "10", "c": "0"})

    def test_a_copy_is_still_flagged(self):
        self.put({**course(""), "class/a": own_work("a")})
        self.dlab("class", *ONE)
        self.put({"class/b": own_work("a")})
        self.dlab("class", *ONE)
        self.assertIn("identical files", self.output("index.html"))


class Marks(EntryTest):
    lines = "manual: report 5\nmanual: talk 5"

    def test_an_unmarked_item_is_not_a_zero(self):
        self.assertEqual(self.scores(), ["held", "held", "missing"])
        self.dlab(*ONE, "--confirm", "missing-points")
        self.assertEqual(self.scores(), ["10", "0", "missing"])
        self.adjust("marks.csv", "a,report,4,", "a,talk,0,", "c,talk,2,", status=3)
        self.assertEqual(self.scores(), ["14", "held", "held"])

    def test_a_second_sheet(self):
        self.adjust("first.csv", "a,report,3,", "a,talk,1,", "b,score,2,oral")
        self.adjust("first.csv", "a,report,4,", "a,talk,1,", "b,score,2,oral")
        said = self.adjust("second.csv", "a,report,0,", "a,talk,1,good", "b,score,3,oral", status=3)
        self.assertIn("it would have report 4", said)
        self.adjust("first.csv", status=3)
        self.assertEqual(self.scores(), ["held", "held", "missing"])
        self.adjust("answer.csv", "a,report,2,", status=3)
        self.dlab(*ONE, "--confirm", "merge-conflict:b")
        self.assertEqual(self.scores(), ["13", "3", "missing"])
        self.adjust("third.csv", "a,report,5,", "b,score,1,oral", status=3)
        self.assertEqual(self.scores(), ["held", "held", "missing"])

    def test_a_second_account_with_the_same_file(self):
        self.adjust("marks.csv", "a,report,4,", "a,talk,1,", "b,score,2,oral")
        self.query("grades", "UPDATE runs SET author = 'assistant-a'")
        self.assertIn("assistant-a entered", self.adjust("marks.csv", "a,report,0,", status=3))


class Teams(TermTest):
    options = ()

    def setUp(self):
        super().setUp()
        self.use_past_due_dates()

    def declare(self, teams, status=0):
        self.put(course(f"teams: {teams}\n"))
        return self.dlab(*ONE, status=status)

    def test_a_score_that_becomes_held_is_a_change(self):
        self.put({**course("", one="teams: no"), **roster(a="x", b="x"), "class/a": GOOD})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.put(course(""))
        self.assertIn("from 10 to 10 (held): held back (unknown-group)", self.dlab(*ONE, "--dry-run", status=3))
        self.dlab(*ONE, status=3)
        self.assertIn("No score changed", self.dlab(*ONE, status=3))
        self.assertEqual([row["to"] for row in self.rows("changes.csv")], ["10", "10 (held)"])

    def test_one_pair_decides_nothing_for_the_others(self):
        self.put({**course(""), **roster(a="x", b="x", c="y", d="y", e="z", f="z", g=""),
                  "class": {name: own_work(name) for name in "abcg"}})
        self.assertIn("teams: yes", self.dlab("class", *ONE, "--roster", "roster.csv", status=3))
        self.assertEqual([self.term("one")[name] for name in "acg"], ["held", "held", "10"])
        self.assertEqual([row["student"] for row in self.rows("missing.csv")], ["e", "f"])
        self.declare("yes")
        self.assertEqual([self.term("one")[name] for name in "abcde"], ["10"] * 4 + ["missing"])
        self.declare("no")
        self.assertEqual([row["student"] for row in self.rows("missing.csv")], ["d", "e", "f"])
        self.assertIn("yes or no", self.declare("pairs", status=2))

    def test_later_groups_leave_solo_work_alone(self):
        self.put({**course(""), "solo.csv": "Username\na\nb\n", **roster(a="x", b="x"),
                  "class": {"a": GOOD, "b": BROKEN}})
        self.dlab("class", *ONE, "--roster", "solo.csv")
        self.dlab(*ONE, "--roster", "roster.csv")
        self.assertEqual(self.term("one"), {"a": "10", "b": "0"})

    def test_marks_wait_for_a_partners_work(self):
        self.put({**course("", one="manual: report 5"), **roster(a="x", b="x"), "class/a": GOOD,
                  "marks.csv": "student,report\nx,4\n"})
        self.dlab("class", *ONE, "--roster", "roster.csv", "--adjust", "marks.csv", status=3)
        self.assertEqual(self.term("one"), {"a": "held", "b": "held"})

    def test_members_with_different_scores(self):
        self.put({**course("", one="teams: yes"), **roster(a="x", b="x"), "class": {"a": GOOD, "b": BROKEN},
                  "chosen/x": GOOD})
        self.assertEqual(codes(self.dlab("class", *ONE, "--roster", "roster.csv", status=3)), {"other-submitter"})
        self.dlab("chosen", *ONE)
        self.assertEqual(self.term("one"), {"a": "10", "b": "10"})

    def test_a_partner_keeps_the_attempt_before_the_cutoff(self):
        self.put({**course(one="teams: yes"), **roster(a="x", b="x"),
                  "class": {**blackboard("a", "A", -1, GOOD), **blackboard("a", "A", 200, own_work("late"))}})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.assertEqual(self.term("one"), {"a": "10", "b": "10"})


if __name__ == "__main__":
    main()
