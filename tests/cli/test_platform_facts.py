"""Scores and pages follow what Canvas and Moodle know: excuses, extensions, attempts, groups and policies."""
import datetime
import re

from canvas_server import UNAUTHORIZED, Canvas
from class_fixtures import zipped
from harness import main
from moodle_site import RELEASES, Moodle
from term_fixtures import BROKEN, DUE, GOOD, TermTest, course

ONE = ("--course", "course", "--labs", "one")


def after_due(hours):
    return f"{DUE['one'] + datetime.timedelta(hours=hours):%Y-%m-%dT%H:%M:%SZ}"


class PlatformTest(TermTest):
    def setUp(self):
        super().setUp()
        self.put(course("late: 10% per day\n"))

    def set_scores(self, scores, item="score"):
        self.put({"adjust.csv": "student,assignment,item,points,reason\n" + "".join(
            f"{who},one,{item},{points},private remark\n" for who, points in scores.items())})
        return self.dlab("--labs", "one", "--adjust", "adjust.csv")


class CanvasFacts(PlatformTest):
    def open(self, users, **settings):
        settings = {"points_possible": 10, "due_at": after_due(0), **settings}
        self.canvas = Canvas({user: [] for user in users}, **settings)
        self.addCleanup(self.canvas.close)
        return self.canvas

    def hand_in(self, *users, hours=-1):
        for user in users:
            self.canvas.submit(user, after_due(hours), next(self.canvas.ids))

    def download(self, *words, work=BROKEN, status=0):
        self.put({"class.zip": zipped(self.canvas.download(lambda attachment: zipped(work)))})
        return self.dlab("class.zip", *ONE, *words, status=status)

    def push(self, *words, status=0, labs="one"):
        return self.dlab("--labs", labs, "--push", self.canvas.url, *words, status=status)

    def test_an_excuse_stays_and_hidden_scores_are_mentioned(self):
        canvas = self.open([101, 102], post_manually=True)
        self.hand_in(101, 102)
        self.download()
        canvas.excuse(101)
        said = self.push("--yes")
        self.assertRegex(said, r"excused in Canvas.*\n  Left out: s101_101\.")
        self.assertIn("Canvas hides 1 of them", said)
        self.assertEqual((canvas.scores, canvas.excused, canvas.pages(101)), ({102: 0}, {101}, []))
        self.assertEqual([row[1] for row in self.table("canvas.csv")[2:]], ["102"])

    def test_extensions_and_late_statuses(self):
        canvas = self.open(range(101, 107))
        self.hand_in(*range(101, 107), hours=60)
        canvas.overrides = {102: after_due(48), 103: None, 106: after_due(-24)}
        canvas.statuses = {(104, 1): ("extended", None), (105, 1): ("late", 3 * 3600)}
        self.download("--times", canvas.url, work=GOOD)
        self.push()
        self.assertEqual(canvas.scores, {101: 7, 102: 9, 103: 10, 104: 10, 105: 9, 106: 7})
        canvas.overrides = {101: after_due(72), 103: None}
        self.assertRegex(self.push(status=3), r"Held back: s101_101 \(extension until .*\), s102_102 \(3 days late")
        self.assertEqual((canvas.scores[101], canvas.scores[102]), (7, 9))
        self.download("--times", canvas.url, "--push", canvas.url, work=GOOD)
        self.assertEqual((canvas.scores[101], canvas.scores[102]), (10, 7))
        self.put({"times.csv": f"student,submitted\n101,{after_due(80)}\n"})
        self.assertIn("one from 10 to 9", self.dlab("--labs", "one", "--times", "times.csv"))
        self.assertIn("one from 9 to 6", self.dlab("--undo", "2"))
        self.dlab("--labs", "one", "--forget", "times")
        self.assertNotIn("extended to", self.output("students/s102_102/index.html"))

    def test_the_classs_date_and_policy_in_canvas(self):
        canvas = self.open([101, 102], due_at=after_due(24))
        self.hand_in(101)
        self.hand_in(102, hours=30)
        self.assertIn("the course's earlier one counts", self.download("--times", canvas.url, work=GOOD))
        self.assertRegex(self.push(status=3), r"lateness was counted from .*\n  Held back: s102_102\.")
        canvas.settings["due_at"], canvas.late_percent = after_due(0), 10
        self.assertRegex(self.push(status=3), r"lose points twice\.\n  Held back: s102_102\.")
        self.assertEqual(canvas.scores, {101: 10})
        self.assertIn("deducted points from 1 of them", self.push("--yes"))
        self.push()

    def test_a_page_is_filed_under_the_graded_attempt(self):
        canvas = self.open([101])
        self.hand_in(101, hours=-9)
        self.download()
        self.hand_in(101)
        self.assertIn("for an earlier attempt than the latest in Canvas: s101_101", self.push())
        self.assertEqual([comment["attempt"] for comment in canvas.comments[101]], [1])
        self.assertNotIn("earlier attempt", self.download("--push", canvas.url))
        self.assertEqual([comment["attempt"] for comment in canvas.comments[101]], [2])

    def test_a_score_that_someone_changed_stays(self):
        canvas = self.open(range(101, 106))
        self.hand_in(*range(101, 106))
        self.download()
        self.set_scores(dict.fromkeys(range(101, 106), 5))
        canvas.set_score(104, 8)
        canvas.set_score(105, 1, grader=None)  # by the policy for missing work
        self.assertIn("Held back: s104_104 (8 in Canvas, 5 here).", self.push(status=3))
        canvas.set_score(101, 0)  # which the gradebook once had
        del canvas.scores[102]
        self.set_scores({101: 6, 103: 6, 104: 8})
        self.assertIn("s101_101 (0 in Canvas, 6 here), s102_102 (deleted in Canvas, 5 here).", self.push(status=3))
        self.assertEqual(canvas.scores, {101: 0, 103: 6, 104: 8, 105: 5})
        self.push("--yes")
        canvas.set_score(101, 0)
        self.push(status=3)
        canvas.set_score(101, 6)
        self.download("--out", "fresh", "--push", canvas.url)
        self.assertEqual(set(canvas.scores.values()), {0})

    def test_a_score_that_came_from_the_gradebook_without_a_page_is_replaced(self):
        canvas = self.open([101])
        canvas.instead = {"permit": UNAUTHORIZED}
        self.hand_in(101)
        self.download("--push", canvas.url)
        self.set_scores({101: 4})
        self.push()
        self.assertEqual(canvas.scores, {101: 4})
        canvas.instead = {}
        self.push()
        self.set_scores({101: 5})
        canvas.set_score(101, 5)  # by importing canvas.csv
        self.set_scores({101: 6})
        self.push()
        self.assertEqual(canvas.scores, {101: 6})

    def test_nothing_goes_to_an_assignment_that_does_not_fit(self):
        canvas = self.open([101])
        self.hand_in(101)
        self.download()
        fitting = dict(canvas.settings)
        for settings, text in (({"points_possible": 50}, "has 50 points in Canvas, but the scores are out of 10"),
                               ({"grading_type": "pass_fail"}, "not graded in points"),
                               ({"published": False}, "until the assignment is published")):
            canvas.settings = {**fitting, **settings}
            self.assertIn(text, self.push(status=3))
        canvas.settings, canvas.history = fitting, {101: [(after_due(-1), 1)]}
        self.assertIn("Canvas has none of the graded files", self.push(status=3))
        canvas.instead = {"index": (200, "<title>Log in</title>")}
        self.assertIn("login page", self.push("--yes", status=3))
        self.assertEqual(canvas.steps["grade"], 0)
        canvas.instead = {}
        self.push("--yes")
        self.push()

    def test_a_moderated_assignment_takes_scores_after_their_release(self):
        canvas = self.open([101])
        self.hand_in(101)
        self.download()
        canvas.settings.update(moderated_grading=True, grades_published=False)
        self.assertIn("is moderated", self.push(status=3))
        self.assertEqual(canvas.scores, {})
        canvas.settings["grades_published"] = True
        self.push()
        self.assertIn(101, canvas.scores)

    def test_a_merged_gradebook_knows_whose_address_it_is(self):
        canvas = self.open([101])
        self.put({"class/s101": BROKEN})
        self.dlab("class", *ONE, "--push", canvas.url, "--out", "copy")
        self.dlab("--merge", "copy", "--course", "course")
        self.dlab("class", "--labs", "two", "--yes")
        self.assertIn("the scores of one were pushed to it", self.push(labs="two", status=3))
        self.assertEqual(canvas.steps["grade"], 1)

    def test_two_names_of_one_student(self):
        canvas = self.open([101])
        self.put({"class": {"a": BROKEN, "s101": BROKEN}, "roster.csv": "Name,SID\na,2027101\n"})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.set_scores({"s101": 3})
        self.assertRegex(self.push(status=3), r"same student in Canvas\.\n  Held back: a, s101\.")
        self.assertEqual(canvas.scores, {})

    def test_a_group_shares_one_comment(self):
        canvas = self.open(range(101, 108), groups={101: 1, 102: 1, 103: 1, 104: 2, 105: 2, 106: 3})
        self.hand_in(101, 104, 106)
        self.download()
        self.set_scores({101: 1, 104: 2, 106: 3})
        canvas.excuse(101)
        canvas.groups.update({107: 1, 105: 3})
        self.assertRegex(self.push(status=3),
                         r"whole group.*\n  Held back: team3_106 \(3 points\), team2_104 \(Student 105\) \(2 p")
        self.assertEqual((canvas.scores, canvas.excused), ({102: 1, 103: 1, 107: 1, 104: 2}, {101}))
        canvas.groups[105] = 2
        self.set_scores({101: 4})
        self.push()
        for user, group in canvas.groups.items():
            [page], [comment] = canvas.pages(user), canvas.comments[user]
            self.assertEqual((re.findall("<h1>(.*)</h1>", page), bool(comment["group_comment_id"])),
                             ([f"Team {group}"], True))
        canvas.groups[107] = 3
        self.push()
        self.assertEqual([re.findall("<h1>(.*)</h1>", "".join(canvas.pages(user))) for user in (102, 106, 107)],
                         [["Team 1"], ["Team 3"], ["Team 3"]])
        canvas.scores[103] = 9
        self.set_scores({101: 5})
        self.push(status=3)
        self.assertEqual((canvas.scores[102], canvas.scores[103]), (4, 9))

    def test_members_keep_their_own_reasons(self):
        canvas = self.open([101, 102], groups={101: 1, 102: 1})
        self.put({"class/red": BROKEN, "roster.csv": "Name,SID,Group\nPupil A,2027101,red\nPupil B,2027102,red\n"})
        self.dlab("class", *ONE, "--roster", "roster.csv")
        self.set_scores({"Pupil A": ""}, "waiver")
        self.push()
        self.assertEqual([("private remark" in page, "Pupil A" in page) for user in (101, 102) for page in
                          canvas.pages(user)], [(True, True), (False, False)])
        self.set_scores({"Pupil A": 2})
        self.assertIn("one score to a whole group", self.push(status=3))
        canvas.settings["grade_group_students_individually"] = True
        self.push()
        self.assertEqual(canvas.scores, {101: 2, 102: 0})

    def test_a_member_with_fewer_attempts_gets_a_page(self):
        canvas = self.open([101, 102, 103], groups={101: 1, 103: 1})
        self.hand_in(101, 101)
        self.download()
        canvas.groups[102] = 1
        for _ in range(2):
            self.push()
            self.assertEqual([len(canvas.pages(user)) for user in (101, 102, 103)], [1, 1, 1])

    def test_one_members_slip_days_are_not_the_groups(self):
        self.put(course("late: 10% per day\nslip days: 1\n"))
        canvas = self.open([101, 102], groups={101: 1, 102: 1})
        self.hand_in(101, hours=30)
        self.assertIn("only that member's slip days", self.download("--times", canvas.url, "--push", canvas.url,
                                                                    work=GOOD, status=3))
        self.assertEqual(canvas.scores, {})

    def test_anonymous_work_gets_its_page(self):
        canvas = self.open([101, 102])
        canvas.history = {101: [(after_due(-1), 1)], 102: [(after_due(-1), 2)]}
        canvas.excuse(102)
        self.put({"class": {f"anon_x{user * 7:x}_{user - 100}_lab.zip": zipped(BROKEN) for user in (101, 102)}})
        said = self.dlab("class", *ONE, "--push", canvas.url)
        self.assertNotRegex(said.replace(canvas.url, ""), r"Student|\b10[12]\b")
        self.assertEqual((canvas.scores, len(canvas.pages(101))), ({101: 0}, 1))

    def test_a_token_that_may_not_list_submissions(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102)
        canvas.excuse(101)
        canvas.instead = dict.fromkeys(["assignment", "index"], (401, {"errors": [{"message": "Insufficient scopes"}]}))
        self.assertIn("did not list the submissions", self.download("--push", canvas.url))
        self.assertEqual(canvas.scores, {102: 0})


class MoodleFacts(PlatformTest):
    def grade_site(self, site, out):
        for user in site.participants:
            site.submit(user, DUE["one"], BROKEN)
        self.put({f"{out}-class": site.download(), "sheet.csv": site.worksheet()})
        return self.dlab(f"{out}-class", *ONE, "--roster", "sheet.csv", "--out", out)

    def titles(self, site, out):
        site.feedback = {}
        site.upload_feedback(self.folder / out / "moodle-feedback.zip")
        return {user: re.search("<h1>(.*)</h1>", page)[1] for user in site.participants for page in site.pages(user)}

    def test_groups_in_each_release(self):
        expected = [{user: f"Student {user}" for user in (1, 2, 3)}, {}, {1: "Team 50", 2: "Team 50", 3: "Team 51"}]
        for number, release in enumerate(RELEASES):
            with self.subTest(release):
                site = Moodle({1: 11, 2: 12, 3: 13}, {1: 50, 2: 50, 3: 51}, release)
                self.grade_site(site, f"out{number}")
                site.upload_worksheet(self.folder / f"out{number}/moodle-worksheet.csv")
                self.assertEqual(site.scores, {1: 0, 2: 0, 3: 0})
                self.assertEqual(self.titles(site, f"out{number}"), expected[number])

    def test_a_number_with_two_meanings_stops_the_archive(self):
        said = self.grade_site(Moodle({1: 11, 2: 12, 3: 13}, {1: 13, 2: 13, 3: 51}), "grades")
        self.assertIn('13 is the number of the group "Team 13", and of a participant outside it', said)
        self.assertNotIn("Upload multiple", said)
        self.assertFalse((self.folder / "grades/moodle-feedback.zip").exists())

    def test_personal_reasons_locked_grades_and_a_group_with_a_students_name(self):
        site = Moodle({1: 11, 2: 12, 3: 13}, {1: 50, 2: 50, 3: 11000})
        site.group_names[11000], site.locked = "Student 3", {2}
        self.assertIn("will skip the score of Student 2", self.grade_site(site, "grades"))
        self.assertIn('no page for the group "Team 50"', self.set_scores({"s1@example.org": 5}))
        self.assertEqual(self.titles(site, "grades"), {3: "Student 3"})


if __name__ == "__main__":
    main()
