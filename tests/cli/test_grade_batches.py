"""From a first grading to a late batch: class lists, zeros, forgiven lateness, and repositories that keep changing."""
import re

from class_fixtures import below, zipped
from harness import main
from moodle_site import Moodle
from term_fixtures import BROKEN, DUE, ECHO, GOOD, TermTest, blackboard, course
from test_platform_facts import ONE, CanvasTest, after_due

ZEROS = ("--labs", "one", "--adjust", "grades/missing.csv")


def named(effect, said):
    return re.findall(rf"  {effect}: (.*)\.\n", said)


class ForgivenLateness(CanvasTest):
    def final_scores(self):
        return [self.canvas.submission(user)["score"] for user in self.canvas.history]

    def test_a_course_that_relies_on_canvass_policy(self):
        self.put({**course("grace: 15 minutes\n", one="extension: s101 +3 days\nextension: s102 +1 day"),
                  "waiver.csv": "student,item,reason\ns103,waiver,illness\n"})
        canvas = self.open(range(101, 106))
        canvas.late_percent = 10
        self.hand_in(101, 102, 103, 104, hours=30)
        self.hand_in(105, hours=0.1)
        said = self.download("--adjust", "waiver.csv", "--push", canvas.url, work=GOOD, status=3)
        self.assertEqual(named("Held back", said), ["s101_101, s102_102, s103_103, s105_105"])
        self.assertEqual((self.final_scores(), self.imported()), ([None, None, None, 8, None], {104: 10}))
        canvas.overrides = {101: after_due(72), 102: after_due(24)}
        canvas.statuses[103, 1] = "none", None
        self.push("--confirm", "forgiven-lateness:s105")
        self.assertEqual(self.final_scores(), [10, 9, 10, 8, 9])

    def test_a_due_date_that_was_moved_only_in_the_course(self):
        self.put(course(""))
        self.open([101], due_at=after_due(-24)).late_percent = 10
        self.hand_in(101)
        self.assertIn("forgives", self.download("--push", self.canvas.url, work=GOOD, status=3))

    def test_without_a_token(self):
        self.put(course("", one="extension: 101 +3 days"))
        canvas = self.open([101, 102], name="one")
        canvas.late_percent = 10
        self.hand_in(101, 102, hours=30)
        self.assertIn("forgives the lateness of s101 (101). If", self.download(work=GOOD))
        canvas.scores.update(self.imported())
        self.put({"roster.csv": canvas.gradebook()})
        self.assertIn("Held back: s101_101 (8.00", self.dlab(*ONE, "--roster", "roster.csv", status=3))


class ClassLists(CanvasTest):
    def setUp(self):
        self.use_past_due_dates()
        super().setUp()

    def test_canvas(self):
        canvas = self.open(range(101, 105))
        canvas.excuse(104)
        self.hand_in(101)
        said = self.download("--times", canvas.url, work=GOOD)
        self.assertEqual(named("Missing", said), ["Student 102 (s102), Student 103 (s103)"])
        for name in "Student 101", "s101", "2027101", "101", "s101@example.org":
            self.assertIn("Student 101 (s101)", self.dlab("--history", name))
        self.assertEqual(named("Missing", self.dlab(*ZEROS)), [])
        self.hand_in(102, hours=30)
        self.assertEqual(named("Held back", self.push(status=3)), ["Student 102 (s102)"])
        self.assertEqual(canvas.scores, {101: 10, 103: 0})
        self.hand_in(103, hours=50)
        self.download("--times", canvas.url, work=GOOD)
        self.push()
        self.assertEqual(canvas.scores, {101: 10, 102: 8, 103: 7})

    def test_the_members_of_a_group_are_not_missing(self):
        canvas = self.open([101, 102, 103], groups={101: 1, 102: 1, 103: 2})
        self.hand_in(101)
        for said in self.download("--times", canvas.url), self.dlab():
            self.assertEqual(named("Missing", said), ["Student 103 (s103)"])

    def test_the_teams_of_an_earlier_roster_stay(self):
        canvas = self.open([101, 102], groups={101: 1, 102: 1})
        self.put({"red/team1": BROKEN, "teams.csv": "Student,ID,SIS User ID,Group\nA,101,,team1\nB,102,,team1\n"})
        self.dlab("red", "--course", "course", "--labs", "two", "--roster", "teams.csv")
        self.hand_in(101)
        self.download("--times", canvas.url, work=GOOD)
        self.assertEqual(self.term("one"), {"s101": "10", "s102": "10"})

    def test_another_courses_list_is_ignored(self):
        self.open([101])
        self.hand_in(101)
        self.download()
        self.open([201])
        self.push(status=3)
        self.assertEqual(self.term("one"), {"101": "0"})

    def test_moodle(self):
        site = Moodle({1: 11, 2: 12})
        for user, scores in (1, {1: 10, 2: 0}), (2, {1: 10, 2: 10}):
            site.submit(user, DUE["one"], GOOD)
            self.put({"class": site.download(), "sheet.csv": site.worksheet()})
            self.dlab("class", *ONE, "--roster", "sheet.csv")
            self.dlab(*ZEROS)
            site.upload_worksheet(self.folder / "grades/moodle-worksheet.csv")
            site.upload_feedback(self.folder / "grades/moodle-feedback.zip")
            self.assertEqual(site.scores, scores)

    def test_blackboard(self):
        first = {**blackboard("s_a", "Pupil A", -1, BROKEN),
                 **blackboard("s_b", "Pupil B", 30, {"x.zip": zipped(GOOD)})}
        later = {**blackboard("s_a", "Pupil A", 5, GOOD), **blackboard("s_b", "Pupil B", 300, BROKEN),
                 **blackboard("s_c", "Pupil C", 50, {"echo.py": ECHO})}
        roster = "Last Name\tFirst Name\tUsername\n" + "".join(f"{x}\tPupil\ts_{x.lower()}\n" for x in "ABC")
        self.put({**course(one="extension: Pupil B +1 day"), "first.zip": zipped(first), "last": later,
                  "all": {**first, **later}, "roster.xls": roster.encode("utf-16")})
        self.dlab("first.zip", *ONE)
        self.assertEqual(named("Missing", self.dlab("--roster", "roster.xls")), ["Pupil C (s_c)"])
        self.dlab(*ZEROS)
        self.assertEqual(self.term("one"), {"s_a": "0", "s_b": "9", "s_c": "0"})
        for download in "last", "all":
            self.dlab(download, *ONE)
            self.assertEqual(self.term("one"), {"s_a": "9", "s_b": "9", "s_c": "7"})
        self.put({"empty": blackboard("s_d", "Pupil D", 0, {})})
        self.assertIn("Not graded:\n  s_d", self.dlab("empty", *ONE, status=3))


class Repositories(TermTest):
    def test_other_work_holds_no_score(self):
        text = course()["course/course.txt"].replace("2049", "2024")
        work = below("echo", {"echo.py": ECHO})
        self.put({"course/course.txt": text, "class": {"a": work, "b": work, "c": {"echo/echo.py": "pass\n"}},
                  "times.csv": "student,days\nb,1\n"})
        self.dlab("class", *ONE, "--times", "times.csv")
        self.put({"class": {"a/README.md": "notes", "b/lamport/lamport.py": "clock = 0\n", "c": work}})
        self.assertEqual(named("Held back", self.dlab("class", *ONE, status=3)), ["c"])
        self.dlab("--confirm", "changed-after-deadline")
        self.put({"course/course.txt": text.replace("parts: one", "parts: three-nodes"), "class/c/README.md": "notes"})
        self.dlab("class", *ONE)
        self.assertEqual(self.scores(), {"a": 10, "b": 9, "c": 10})

    def pull(self, late_days="", status=0, year="2024", **repositories):
        self.put({"course/course.txt": course()["course/course.txt"].replace("2049", year),
                  "one-submissions": {f"one-{login}": work for login, work in repositories.items()},
                  "times.csv": "student,days\n" + late_days})
        return self.dlab("one-submissions", *ONE, *["--times", "times.csv"] * bool(late_days), status=status)

    def test_later_commits_lower_no_score(self):
        self.pull(a=GOOD, b=GOOD, c=BROKEN, status=3)
        self.dlab(*ONE, "--confirm", "unknown-time")
        said = self.pull("a,2\nc,1\n", a={"README.md": "notes"}, b=BROKEN, c=GOOD)
        self.assertEqual(self.term("one"), {"a": "10", "b": "10", "c": "9"})
        self.assertEqual(said.count("because another attempt is at least as good"), 2)
        self.pull("c,4\n", c={"README.md": "notes"})
        self.put({"choice.csv": "student,item,reason\na,attempt 2,it was late\n"})
        self.dlab(*ONE, "--adjust", "choice.csv")
        self.assertEqual(self.term("one"), {"a": "8", "b": "10", "c": "9"})

    def test_a_held_improvement_gets_its_time_with_a_later_download(self):
        self.pull(a=BROKEN, b=BROKEN)
        self.assertEqual(named("Held back", self.pull(a=GOOD, status=3)), ["one-a"])
        self.pull("a,2\n", a={"README.md": "notes"})
        self.assertEqual(self.term("one"), {"a": "8", "b": "0"})

    def test_the_latest_commit_counts_before_the_due_date(self):
        self.pull(year="2090", a=GOOD, b=BROKEN)
        self.pull(year="2090", a=BROKEN)
        self.assertEqual(self.term("one"), {"a": "0", "b": "0"})


if __name__ == "__main__":
    main()
