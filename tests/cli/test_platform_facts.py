"""Scores and pages follow what Canvas and Moodle know: excuses, extensions, attempts, groups and policies."""
import datetime
import re

from canvas_server import UNAUTHORIZED, Canvas
from class_fixtures import zipped
from harness import main
from moodle_site import RELEASES, Moodle
from term_fixtures import BROKEN, DUE, GOOD, TermTest, course, export

ONE = ("--course", "course", "--labs", "one")


def after_due(hours):
    return f"{DUE['one'] + datetime.timedelta(hours=hours):%Y-%m-%dT%H:%M:%SZ}"


class PlatformTest(TermTest):
    def setUp(self):
        super().setUp()
        self.put(course("late: 10% per day\n"))

    def set_scores(self, scores, item="score", status=0):
        self.put({"adjust.csv": "student,assignment,item,points,reason\n" + "".join(
            f"{who},one,{item},{points},private remark\n" for who, points in scores.items())})
        return self.dlab("--labs", "one", "--adjust", "adjust.csv", status=status)


class CanvasTest(PlatformTest):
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

    def imported(self):
        return {int(row[1]): float(row[-1]) for row in self.table("canvas.csv")[2:]}


class CanvasFacts(CanvasTest):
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
        self.assertRegex(self.download("--times", canvas.url, work=GOOD, status=3),
                         r"due date is Thu .* in Canvas, but Fri .*\n  Held back: s106_106 \(due Thu [^,]*\)\.")
        self.push("--yes")
        self.assertEqual(canvas.scores, {101: 7, 102: 9, 103: 10, 104: 10, 105: 9, 106: 7})
        canvas.overrides = {101: after_due(72), 103: None}
        self.assertRegex(self.push(status=3), r"Held back: s102_102 \(3 days late")
        self.assertEqual((canvas.scores[101], canvas.scores[102]), (10, 9))
        self.download("--times", canvas.url, "--push", canvas.url, work=GOOD)
        self.assertEqual((canvas.scores[101], canvas.scores[102]), (10, 7))
        self.put({"times.csv": f"student,submitted\n101,{after_due(80)}\n"})
        self.assertIn("one from 10 to 9", self.dlab("--labs", "one", "--times", "times.csv"))
        self.dlab("--undo", "4", status=(0, 3))
        self.assertIn("one from 9 to 6", self.dlab("--undo", "3"))
        self.dlab("--labs", "one", "--forget", "times", "--forget", "roster", status=3)
        self.assertNotIn("extended to", self.output("students/s102_102/index.html"))

    def test_the_classs_date_and_policy_in_canvas(self):
        canvas = self.open([101, 102], due_at=after_due(24))
        self.hand_in(101)
        self.hand_in(102, hours=30)
        self.assertIn("Held back: s102_102.", self.download("--times", canvas.url, work=GOOD, status=3))
        self.assertRegex(self.push(status=3), r"Sat .* in Canvas, but Fri .*\n  Held back: s102_102\.")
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
        self.assertRegex(self.push(status=3), r"later attempts.*\n  Held back: s101_101")
        self.push("--yes")
        self.assertEqual([comment["attempt"] for comment in canvas.comments[101]], [1])
        self.assertNotIn("later attempts", self.download("--push", canvas.url))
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
                         r"whole group.*\n  Held back: .*Student 105.* \(2 points\), team3_106 \(3 points\)")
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

    def test_each_member_of_a_group_spends_slip_days(self):
        self.put(course("late: 10% per day\nslip days: 1\n"))
        canvas = self.open([101, 102], groups={101: 1, 102: 1})
        self.hand_in(101, hours=30)
        self.download("--times", canvas.url, "--push", canvas.url, work=GOOD)
        self.assertEqual((canvas.scores, self.term("slip_days_used")), ({101: 9, 102: 9}, {"s101": "1", "s102": "1"}))

    def test_anonymous_work_gets_its_page(self):
        canvas = self.open([101, 102])
        canvas.history = {101: [(after_due(-1), 1)], 102: [(after_due(-1), 2)]}
        canvas.excuse(102)
        self.put({"class": {f"anon_x{user * 7:x}_{user - 100}_lab.zip": zipped(BROKEN) for user in (101, 102)}})
        said = self.dlab("class", *ONE, "--push", canvas.url)
        self.assertNotRegex(said.replace(canvas.url, ""), r"Student|\b10[12]\b")
        self.assertEqual((canvas.scores, len(canvas.pages(101))), ({101: 0}, 1))

    def test_a_late_status_counts_to_the_second(self):
        self.put(course("late: 1% per hour\ngrace: 15 minutes\ncutoff: 36 hours\n"))
        canvas = self.open(range(101, 106))
        self.hand_in(*canvas.history)
        delays = {101: 900, 102: 7200, 103: 7201, 104: 36 * 3600, 105: 36 * 3600 + 1}
        canvas.statuses = {(user, 1): ("late", seconds) for user, seconds in delays.items()}
        self.download("--times", canvas.url, work=GOOD)
        self.assertEqual(self.imported(), {101: 10, 102: 9.8, 103: 9.7, 104: 6.4, 105: 0})
        self.query("grades", "UPDATE ledger SET facts = json_remove(facts, '$.given.seconds')")  # as in 0.7.0
        self.assertIn("an earlier release rounded", self.dlab(status=3))
        self.assertEqual(self.imported(), {})
        self.download("--times", canvas.url, work=GOOD)
        self.assertEqual(self.imported()[102], 9.8)

    def test_the_file_keeps_what_canvas_has_shown(self):
        canvas = self.open(range(101, 105), due_at=after_due(24))
        self.hand_in(101, 102, 103)
        self.hand_in(104, hours=5)
        canvas.excuse(101)
        canvas.set_score(102, 3)
        self.download("--times", canvas.url, work=GOOD, status=3)
        self.assertEqual(self.imported(), {103: 10})
        self.set_scores({102: 1, 104: 1}, "adjustment", status=3)
        self.assertEqual(self.imported(), {103: 10})
        self.dlab("--merge", "grades", *ONE, "--out", "merged", status=3)
        self.set_scores({102: "withdrawn"}, "adjustment", status=3)
        self.set_scores({102: 3}, status=3)
        self.assertEqual(self.imported(), {102: 3, 103: 10})
        self.dlab("--yes")
        self.assertEqual(self.imported(), {102: 3, 103: 10, 104: 10})
        canvas.excused.clear()
        self.push()
        self.dlab()
        self.assertIn(101, self.imported())

    def test_the_file_keeps_what_canvass_gradebook_shows(self):
        self.open([101, 102, 103])
        self.hand_in(101, 102, 103)
        header = "Student,ID,SIS User ID,Section,One more (6),One (7)\n"
        self.put({"roster.csv": header + "A,101,1,,,EX\nB,102,2,,,4.00\nC,103,3,,EX,\n"})
        self.assertIn("s102_102 (4.00 there, 0 here)", self.download("--roster", "roster.csv", status=3))
        self.assertEqual(self.imported(), {103: 0})
        self.put({"roster.csv": header + "A,101,1,,,\nB,102,2,,,\n"})
        self.dlab("--roster", "roster.csv")
        self.assertEqual(len(self.imported()), 3)

    def test_late_work_without_a_time_needs_canvass_policy(self):
        canvas = self.open([101, 102])
        self.hand_in(101)
        self.hand_in(102, hours=5)
        self.assertIn("does not say by how much", self.download("--push", canvas.url, work=GOOD, status=3))
        self.assertEqual(canvas.scores, {101: 10})
        canvas.late_percent = 10
        self.push()
        self.assertEqual(canvas.scores, {101: 10, 102: 10})

    def test_an_upload_goes_only_to_a_web_address(self):
        canvas = self.open([101])
        self.hand_in(101)
        canvas.instead = {"permit": (200, {"upload_url": f"file://{self.folder}/pid", "upload_params": {}})}
        self.assertIn("is not a valid https:// address", self.download("--push", canvas.url, status=3))

    def test_a_token_that_may_not_list_submissions(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102)
        canvas.excuse(101)
        canvas.instead = dict.fromkeys(["assignment", "index"], (401, {"errors": [{"message": "Insufficient scopes"}]}))
        self.assertIn("did not show the assignment", self.download("--push", canvas.url, status=3))
        self.assertEqual(canvas.scores, {})
        self.push("--yes")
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

    def uploaded(self, site, *words, status=0):
        """Passes the site's current worksheet, and uploads the result."""
        self.put({"class": site.download(), "sheet.csv": site.worksheet()})
        self.said = self.dlab(*words, *ONE, "--roster", "sheet.csv", status=status)
        if (self.folder / "grades/moodle-worksheet.csv").exists():
            site.upload_worksheet(self.folder / "grades/moodle-worksheet.csv")
        return site.scores

    def test_a_group_matches_only_its_own_name(self):
        active = ["Default group", "Lab 1 Team 2", "TCP/IP", "R&D", "C#", "red", "a_b: 1", "1.2"]
        idle = ["Lab 2 Team 1", "TCP IP", "RD 2", "C", "Red", "1-2"]
        names = dict(enumerate(active + idle))
        site = Moodle({user: 100 + user for user in names}, {user: user for user in names})
        site.group_names = names
        for user in range(len(active)):
            site.submit(user, DUE["one"], BROKEN)
        self.assertEqual([names[user] for user in sorted(self.uploaded(site, "class"))], active)
        self.assertEqual(sorted(self.titles(site, "grades")), list(range(1, len(active))))

    def test_groups_that_the_download_cannot_tell_apart(self):
        site = Moodle({1: 11, 2: 12, 3: 13, 4: 14}, {1: 50, 2: 51, 3: 52, 4: 53})
        site.group_names = {50: "A/B", 51: "AB", 52: "Twins", 53: "Twins"}
        for user in 1, 3:
            site.submit(user, DUE["one"], BROKEN)
        self.assertEqual(self.uploaded(site, "class", status=3), {})
        self.assertRegex(self.said, r"(?s)several groups.*Held back: AB_50.*disagree.*Held back: Twins_52")

    def test_an_entered_grade_stays_and_an_uploaded_one_is_replaced(self):
        site = Moodle({1: 11, 2: 12}, {1: 50, 2: 50})
        site.submit(1, DUE["one"], GOOD)
        site.scores[2] = 4
        self.assertEqual(self.uploaded(site, "class", status=3), {1: 10, 2: 4})
        self.set_scores({"Student 1": 7}, status=3)
        self.assertEqual(self.uploaded(site, status=3), {1: 7, 2: 4})
        self.assertEqual(self.uploaded(site, "--yes"), {1: 7, 2: 10})

    def test_later_work_and_an_earlier_due_date(self):
        site, day = Moodle({1: 11, 2: 12, 3: 13}, due=DUE["one"]), datetime.timedelta(days=1)
        for user in site.participants:
            site.submit(user, DUE["one"], GOOD)
        self.uploaded(site, "class")
        site.scores, site.overrides = {}, {2: DUE["one"] - day}
        site.submit(1, DUE["one"] + day, GOOD)
        self.assertEqual(self.uploaded(site, status=3), {3: 10})
        self.put({"times.csv": "student,days\nStudent 2,1\n"})
        self.assertEqual(self.uploaded(site, "class", "--times", "times.csv"), {1: 9, 2: 9, 3: 10})

    def test_a_misspelt_extension_also_holds_the_slip_days_of_later_work(self):
        policy, extension = "late: 10% per day\nslip days: 1\n", "extension: {}@example.org 2049-03-20"
        self.put({**course(policy, one=extension.format("aa")), "first": export("one", ("a", 5, GOOD), ("b", 0, GOOD)),
                  "second": export("two", ("a", 5, GOOD), first=3)})
        self.assertRegex(self.dlab("first", *ONE, status=3), r'an extension .*\n  Held back: Pupil A \("aa@example')
        self.assertIn("Held back: Pupil A (", self.dlab("second", "--labs", "two", status=3))
        self.put(course(policy, one=extension.format("a")))
        self.dlab("--labs", "two")
        self.assertEqual(self.table("moodle.csv")[1:], [["", "a@example.org", "10"]])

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
