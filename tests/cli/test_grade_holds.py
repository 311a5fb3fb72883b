"""A score is held back only if it could be wrong, a skipped check is reported, and each hold can be confirmed alone."""
import datetime
import re
import subprocess

from canvas_server import UNAUTHORIZED
from class_fixtures import correct, zipped
from harness import ROOT, dlab, main
from term_fixtures import BROKEN, DUE, ECHO, GOOD, POLICY, UNREADABLE, TermTest, course, export, recorded
from test_platform_facts import ONE, CanvasTest, after_due

SLEEPS_WHEN_ALONE = """import itertools, os, sys, time
sys.path.insert(0, os.path.join(os.path.dirname(os.path.abspath(__file__)), ".."))
import dlab
node, numbers = dlab.Node(), itertools.count()

@node.on("generate")
def generate(msg):
    if len(node.node_ids) == 1:
        time.sleep(0.05)
    node.reply(msg, {"type": "generate_ok", "id": f"{node.node_id}-{next(numbers)}"})

node.run()
"""


def codes(said):
    return set(re.findall(r"--confirm ([a-z-]+) --out", said))


def canvas_gradebook(heading, *cells):
    return f'Student,ID,SIS User ID,"{heading}"\n' + "".join(
        f"Student {user},{user},2027{user},{cell}\n" for user, cell in enumerate(cells, 101))


class HoldTest(CanvasTest):
    options = ()

    def setUp(self):
        super().setUp()
        self.put(course())


class SkippedChecks(HoldTest):
    def test_the_column_is_found_by_the_title(self):
        self.open([101, 102])
        self.hand_in(101, 102)
        self.download()
        for title, heading in (("Lab 1: Echo", "LAB 1 :echo (7)"), ("実験１：Echo（前半）", "実験1: Echo (前半)（7）"),
                               ("Lab 1 – Écho", "lab 1 - écho (7)"), ("Работа 1", "РАБОТА  1 (7)"),
                               ("Echo", "One (7)")):
            with self.subTest(title):
                self.put({**course(one=f"title: {title}"), "roster.csv": canvas_gradebook(heading, "EX", "")})
                said = self.dlab(*ONE, "--forget", "roster", "--roster", "roster.csv")
                self.assertEqual(self.imported(), {102: 0})
                self.assertNotIn("did not check", said)

    def test_a_check_that_cannot_be_made_is_reported(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102)
        self.assertRegex(self.download(), "Warning: this run did not check Canvas for excused.*--push.*--roster")
        self.put({"roster.csv": canvas_gradebook("Lab 1 (7)", "EX", "")})
        self.assertRegex(self.dlab(*ONE, "--roster", "roster.csv"), 'did not check.*no column "one".*--assignment')
        self.assertNotIn("did not check", self.dlab(*ONE, "--roster", "roster.csv", "--assignment", "Lab 1"))
        self.assertEqual(self.imported(), {102: 0})
        self.assertIn("did not check", self.dlab(*ONE))  # the roster is from an earlier run
        self.assertNotIn("did not check", self.download("--times", canvas.url))

    def test_a_best_attempt_whose_tests_have_changed(self):
        self.put({**course("attempt: best\n"), "first": {"sa": GOOD, "sb": BROKEN},
                  "second": {"sa": BROKEN, "sb": GOOD}})
        self.dlab("first", *ONE)
        self.dlab("second", *ONE)
        self.put({name: text.replace("parts: one", "parts: one three-nodes")
                  for name, text in course("attempt: best\n").items()})
        self.assertRegex(self.dlab("second", *ONE, status=3), r"Held back: sa \(from .*first/sa\)\.\n")
        self.dlab("first", *ONE)
        self.assertEqual(self.scores(), {"sa": 10, "sb": 10})

    def test_work_without_a_time_that_changes_after_the_due_date(self):
        def due_in(days):
            due = datetime.datetime.now(datetime.timezone.utc) + datetime.timedelta(days=days)
            self.put({name: text.replace(f"{DUE['one']:%F %R}", f"{due:%F %R}") for name, text in course().items()})
        due_in(2)
        self.put({"class": {"sa": BROKEN, "sb": GOOD, "sc": {"notes.txt": "no code yet"}}})
        self.dlab("class", *ONE, status=3)
        self.put({"class": {"sa": GOOD, "sc": GOOD, "sd": GOOD}})
        self.dlab("class", *ONE)
        due_in(-2)
        self.assertRegex(self.dlab(*ONE, status=3), r"(?s)Held back: sb, sc, sd\..*or improved since.*Held back: sa\.")
        self.put({"times.csv": "student,days\nsa,2\n"})
        self.dlab(*ONE, "--times", "times.csv")
        self.assertEqual(self.scores(), {"sa": 8, "sb": 10, "sc": 10, "sd": 10})


class KnownFacts(HoldTest):
    def test_whom_an_unmatched_extension_could_be_for(self):
        self.put({"class": export("one", ("alice", 30, GOOD), ("s1", 30, GOOD), numbers={"alice": 7001, "s1": 7002})})
        self.dlab("class", *ONE)
        for name, held in (("s2@example.org", None), ("s11@example.org", None), ("7003", None), ("Other Name", None),
                           ("carol", None), ("alcie@example.org", "A"), ("alice@exmaple.org", "A"), ("alic", "A"),
                           ("Pupil X S", "S"), ("alise@example.org", "A"), ("Pupel A", "A"), ("7010", "A"),
                           ("u7001@example.org", "A"), ("u7003@example.org", None), ("a.pupil@example.org", "A")):
            with self.subTest(name):
                self.put(course(one=f"extension: {name} +3 days"))
                said = self.dlab(*ONE, status=3 if held else 0)
                self.assertEqual(re.findall(r'Held back: Pupil (\w) \("[^"]*"\)\.', said), [held] if held else [])
                self.assertIn(f'Warning: course/course.txt:10: "{name}" matches no submission', said)

    def test_a_misspelled_extension_is_held_although_canvas_lacks_the_name(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102, hours=30)
        self.put(course(one="extension: Studnet 101 +2 days"))
        said = self.download("--times", canvas.url, "--push", canvas.url, work=GOOD, status=3)
        self.assertEqual((codes(said), canvas.scores), ({"unmatched-extension"}, {102: 8}))

    def test_an_extension_with_swapped_digits_in_a_canvas_id(self):
        canvas = self.open([48213, 51907])
        self.hand_in(48213, 51907, hours=30)
        self.put(course(one="extension: 48231 +2 days"))
        said = self.download("--times", canvas.url, "--push", canvas.url, work=GOOD, status=3)
        self.assertEqual((codes(said), canvas.scores), ({"unmatched-extension"}, {51907: 8}))

    def test_a_token_that_may_not_see_student_numbers(self):
        canvas = self.open([101, 102])
        complete = canvas.submission
        canvas.submission = lambda user, includes=(): {**complete(user, includes), "user": {"login_id": f"s{user}"}}
        self.hand_in(101, hours=30)
        self.hand_in(102)
        self.put(course(one="extension: 2027101 +2 days"))
        said = self.download("--times", canvas.url, "--push", canvas.url, work=GOOD, status=3)
        self.assertEqual((codes(said), canvas.scores), ({"unmatched-extension"}, {102: 10}))

    def test_canvas_says_whose_extension_it_is(self):
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102, hours=30)
        self.put(course(one="extension: 2027101 +1 day\nextension: s103@example.org +5 days"))
        self.put({"times.csv": "student,submitted\n" + "".join(f"{user},{after_due(30)}\n" for user in (101, 102))})
        self.assertEqual(codes(self.download("--times", "times.csv", work=GOOD, status=3)), {"unmatched-extension"})
        self.assertNotIn("Warning", self.push())
        self.assertEqual(canvas.scores, {101: 9, 102: 8})
        self.dlab(*ONE)
        self.assertEqual(self.imported(), canvas.scores)
        self.dlab("--remove", "101", "--yes")
        self.assertEqual(self.query("grades", "SELECT key FROM facts WHERE value LIKE '%s101%'"), [])

    def test_an_extension_for_a_member_whom_the_download_does_not_name(self):
        canvas = self.open([101, 102, 103], groups={101: 1, 102: 1, 103: 2})
        self.hand_in(101, 103, hours=30)
        self.put(course(one="extension: s102 +2 days"))
        self.download("--times", canvas.url, "--push", canvas.url, work=GOOD)
        self.assertEqual(canvas.scores, {101: 10, 102: 10, 103: 8})

    def test_a_misspelled_extension_for_a_member_whom_the_download_does_not_name(self):
        canvas = self.open([101, 102, 103], groups={101: 1, 102: 1, 103: 2})
        self.hand_in(101, 103, hours=30)
        self.put(course(one="extension: Studnet 102 +2 days"))
        said = self.download("--times", canvas.url, "--push", canvas.url, work=GOOD, status=3)
        self.assertEqual((codes(said), canvas.scores), ({"unmatched-extension"}, {103: 8}))

    def test_an_extension_could_be_for_anonymous_work(self):
        canvas = self.open([101, 102])
        canvas.history = {101: [(after_due(30), 1)], 102: [(after_due(-1), 2)]}
        self.put({**course(one="extension: s101 +2 days"),
                  "class": {f"anon_x{user * 7:x}_{user - 100}_lab.zip": zipped(GOOD) for user in (101, 102)}})
        said = self.dlab("class", *ONE, "--times", canvas.url, "--push", canvas.url, status=3)
        self.assertEqual((codes(said), canvas.scores), ({"unmatched-extension"}, {102: 10}))

    def test_an_extension_is_not_for_another_labs_anonymous_work(self):
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102, hours=30)
        self.put({**course(one="extension: s103 +5 days"),
                  "class": {f"anon_x{user * 7:x}_{user - 100}_lab.zip": zipped(BROKEN) for user in (101, 102)}})
        self.dlab("class", "--course", "course", "--labs", "two")
        self.download("--times", canvas.url, "--push", canvas.url, work=GOOD)
        self.assertEqual(canvas.scores, {101: 8, 102: 8})

    def test_a_total_that_lacks_the_score_of_a_group(self):
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102, 103)
        self.put({"two.zip": zipped(canvas.download(lambda _: zipped(GOOD)))})
        self.dlab("two.zip", "--course", "course", "--labs", "two")
        canvas = self.open([101, 102, 103], groups={101: 1, 102: 1, 103: 2})
        self.hand_in(101)
        canvas.instead["list_groups"] = UNAUTHORIZED
        said = self.download("--push", canvas.url, "--confirm", "unread", work=GOOD)
        self.assertRegex(said, "Warning: .*term.csv.* 1 other member")

        canvas = self.open([101, 102, 103], points_possible=20)
        said = self.push("--assignment", "Labs", labs="one,two", status=3)
        self.assertEqual((codes(said), canvas.scores), ({"unknown-group"}, {101: 20}))
        self.push("--assignment", "Labs", "--confirm", "unknown-group:103", labs="one,two", status=3)
        self.assertEqual(canvas.scores, {101: 20, 103: 10})
        for prefix in "Project ", "team":  # the first roster does not match team1_101, and the second comes too late
            self.put({"roster.csv": canvas_gradebook("Group", f"{prefix}1", f"{prefix}1", f"{prefix}2")})
            self.dlab(*ONE, "--roster", "roster.csv", status=3)
            self.assertEqual(codes(self.push("--assignment", "Labs", labs="one,two", status=3)), {"unknown-group"})
        self.dlab("class.zip", *ONE, "--roster", "roster.csv")
        self.push("--assignment", "Labs", labs="one,two")
        self.assertEqual(canvas.scores, {101: 20, 102: 20, 103: 10})

    def test_a_late_mark_that_costs_nothing(self):
        self.put(course(POLICY + "grace: 2 hours\n"))
        canvas = self.open([101, 102])
        self.hand_in(101, hours=1)
        self.hand_in(102, hours=3)
        self.assertIn("Held back: s102_102.", self.download("--push", canvas.url, work=GOOD, status=3))
        canvas.late_percent = 10
        self.assertIn("Held back: s101_101.", self.push(status=3))
        canvas.statuses[101, 1] = "none", None
        self.push()
        self.assertEqual(self.imported(), {101: 10, 102: 10})

    def test_canvass_policy_may_have_been_turned_off(self):
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102, hours=30)
        canvas.late_percent = 10
        self.assertEqual(codes(self.download("--times", canvas.url, work=GOOD, status=3)), {"deducted-twice"})
        canvas.late_percent = 0
        self.hand_in(103, hours=30)
        self.download(work=GOOD, status=3)
        self.assertNotIn(103, self.imported())

    def test_a_later_attempt_that_cannot_count(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102)
        self.download(work=GOOD)
        self.hand_in(101, hours=200)
        self.hand_in(102, hours=2)
        self.assertIn("Held back: s102_102.", self.push(status=3))
        self.put(course(POLICY + "attempt: best\n"))
        self.push()
        self.assertEqual(canvas.scores, {101: 10, 102: 10})

    def test_a_later_attempt_before_a_due_date_that_was_moved(self):
        self.open([101, 102], due_at=after_due(168))
        self.hand_in(101, 102)
        self.download()
        self.hand_in(101, hours=160)
        self.assertIn("Held back: s101_101.", self.push(status=3))

    def test_a_late_mark_for_an_earlier_date_of_their_own(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102)
        canvas.overrides = {101: after_due(-48)}
        self.assertIn("Held back: s101_101.", self.download("--push", canvas.url, work=GOOD, status=3))

    def test_a_late_mark_where_only_sections_have_due_dates(self):
        canvas = self.open([101, 102], due_at=None)
        self.hand_in(101, 102)
        canvas.overrides = {101: after_due(-48), 102: after_due(0)}
        self.assertIn("Held back: s101_101.", self.download("--push", canvas.url, work=GOOD, status=3))

    def test_a_slip_day_lets_a_later_attempt_beat_a_zero(self):
        self.put(course("late: 100% per day\nslip days: 2\nattempt: best\n"))
        self.open([101, 102])
        self.hand_in(101, 102)
        self.download()
        self.hand_in(101, hours=5)
        self.assertIn("Held back: s101_101.", self.push(status=3))

    def test_nothing_is_asked_about_a_student_who_has_left_or_is_excused(self):
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102, 103)
        self.download("--push", canvas.url)
        del canvas.history[103]
        canvas.excuse(102)
        self.put({name: text.replace("parts: one", "parts: three-nodes").replace("points: 10", "points: 8")
                  for name, text in course(one="manual: report 2").items()})
        self.put({"points.csv": "student,item,points\n101,report,2\n"})
        self.assertRegex(self.download("--push", canvas.url, "--adjust", "points.csv"),
                         r"no longer lists.*\n  Left out: s103_103\.")
        self.dlab(*ONE)
        self.assertEqual(self.imported(), {101: 2})

    def test_a_token_that_sees_one_section(self):
        canvas = self.open(range(101, 105))
        self.hand_in(*range(101, 105))
        self.download()
        canvas.history, canvas.is_section_limited = {user: canvas.history[user] for user in (101, 102, 103)}, True
        self.assertNotIn("left the course", self.push(status=3))
        self.assertEqual(len(self.imported()), 4)

    def test_a_token_that_sees_half_of_the_teams(self):
        users = range(101, 125)
        canvas = self.open(users, groups={user: (user - 97) // 4 for user in users})
        self.hand_in(*users[::4])
        self.download()
        canvas.history, canvas.is_section_limited = {user: canvas.history[user] for user in users[:12]}, True
        self.assertNotIn("left the course", self.push(status=3))
        self.assertEqual(len(self.imported()), 12 + 3)

    def test_a_login_counts_as_gone_only_if_canvas_has_listed_it(self):
        canvas = self.open([101, 102])
        self.put({"class": {"s101": BROKEN, "s102": BROKEN}, "more/s1O3": BROKEN})
        self.dlab("class", *ONE, "--push", canvas.url)
        del canvas.history[102]
        self.assertIn("Left out: s102.", self.push())
        self.assertIn('cannot find the assignment or the login "s1O3"',
                      self.dlab("more", *ONE, "--push", canvas.url, status=3))

    def test_a_lowered_score_keeps_back_no_other_lab(self):
        self.put(course(""))
        self.open([101, 102])
        self.hand_in(101, hours=5)
        self.hand_in(102)
        self.download(work=GOOD)
        self.dlab("class.zip", "--labs", "two", "--yes")
        self.put({"roster.csv": canvas_gradebook("one (7)", "9.00", "10.00")})
        self.assertIn("Left out: s101_101 (9", self.dlab("--labs", "one,two", "--roster", "roster.csv"))
        self.assertEqual([[row[1] for row in self.table(f"canvas.{name}.csv")[2:]] for name in ("one", "two")],
                         [["102"], ["101", "102"]])

    def test_a_lowered_score_does_not_settle_a_resubmission(self):
        self.put({**course(""), "roster.csv": canvas_gradebook("one (7)", "9.00")})
        self.open([101])
        self.hand_in(101, hours=5)
        self.download(work=GOOD)
        self.hand_in(101, hours=6)
        self.assertIn("could not be graded", self.download("--roster", "roster.csv", work=UNREADABLE, status=3))

    def test_a_score_that_was_lowered_twice(self):
        self.put({"times.csv": "student,days\n101,2\n", "roster.csv": canvas_gradebook("one (7)", "6.00")})
        self.open([101])
        self.hand_in(101, hours=30)
        self.download("--times", "times.csv", work=GOOD)
        self.assertIn("Held back: s101_101 (6.00", self.dlab(*ONE, "--roster", "roster.csv", status=3))

    def test_canvass_policies_in_its_export(self):
        self.put(course(""))
        self.open([101, 102, 103])
        self.hand_in(101, 102, hours=5)
        self.hand_in(103)
        self.put({"roster.csv": canvas_gradebook("one (7)", "0.00", "0.00", "0.00")})
        said = self.download("--roster", "roster.csv", work=GOOD, status=3)
        self.assertIn("Held back: s103_103 (0.00 there", said)
        self.assertIn("Warning: Canvas has a 0 for s101_101", said)
        self.assertEqual(self.imported(), {101: 10, 102: 10})
        self.put({"roster.csv": canvas_gradebook("one (7)", "9.00", "0.00", "10.00")})
        said = self.dlab(*ONE, "--roster", "roster.csv", status=3)
        self.assertRegex(said, r"(?s)late policy.*Left out: s101_101 \(9.00.*Held back: s102_102 \(0.00")
        self.put({"points.csv": "student,points,reason\n101,2,regrade\n"})
        self.assertIn("Held back: s101_101 (9.00", self.dlab(*ONE, "--adjust", "points.csv", status=3))


class Confirmations(HoldTest):
    def test_each_hold_and_student_alone(self):
        canvas = self.open([101, 102, 103])
        self.hand_in(101, 102, hours=30)
        self.hand_in(103)
        canvas.set_score(103, 3)
        canvas.late_percent = 10
        said = self.download("--times", canvas.url, work=GOOD, status=3)
        self.assertEqual(codes(said), {"deducted-twice", "entered-in-canvas"})
        self.assertEqual(codes(self.dlab(*ONE, "--confirm", "entered-in-canvas", status=3)), {"deducted-twice"})
        self.assertIn("Held back: s101_101.", self.push("--confirm", "deducted-twice:102", status=3))
        self.assertEqual(canvas.scores, {102: 8, 103: 10})
        for typo in "deducted", "deducted-twice:109":
            self.assertIn(f"--confirm {typo} matches no score", self.push("--confirm", typo, status=3))
        self.assertIn("--confirm deducted-twice:102", self.dlab("--runs"))
        self.dlab("--undo", "3", status=3)
        self.assertIn("Held back: s101_101, s102_102.", self.push(status=3))
        self.push("--confirm", "deducted-twice")

    def test_one_member_of_a_team(self):
        canvas = self.open([101, 102])
        self.put({"class": export("one", ("sa sb", -1, GOOD), numbers={"sa": 2027101, "sb": 2027102})})
        canvas.set_score(101, 3)
        canvas.set_score(102, 4)
        self.dlab("class", *ONE, "--push", canvas.url, status=3)
        self.push("--confirm", "entered-in-canvas:2027101", status=(0, 3))
        self.assertEqual((self.status, canvas.scores), (3, {101: 10, 102: 4}))

    def test_those_of_release_8_carry_over(self):
        self.put(recorded("ac90fe6e-confirmed"))
        self.dlab("--course", "course", "--labs", "two")
        self.assertEqual(self.imported(), {101: 11, 102: 9, 103: 10, 104: 10})
        self.assertEqual(codes(self.dlab("--undo", "2", status=3)),
                         {"late-in-canvas", "unmatched-time", "unmatched-extension", "unknown-slip-days",
                          "missing-points", "unmatched-work", "entered-in-canvas"})


class Output(TermTest):
    options = ()

    def test_routine_notices_take_one_line(self):
        self.put({**course(""), "class": {name: {"echo.py": ECHO} for name in ("sa", "sb")},
                  "roster.csv": "Name,Login,Shoe size\nA,sa,40\nB,sb,41\nC,sc,42\n"})
        said = self.dlab("class", *ONE, "--roster", "roster.csv")
        self.assertNotRegex(said, "repair:|Note:|Warning:")
        repairs = int(re.search(r"(\d+) routine repairs and 1 notice: see index.html, or add -v", said)[1])
        self.assertIn("Shoe size", self.output("index.html"))
        said = self.dlab("class", *ONE, "--roster", "roster.csv", "-v")
        self.assertEqual((said.count("repair: "), said.count("Note: "), said.count("routine")), (repairs, 1, 0))


class SlowNodes(TermTest):
    def submit(self, node):
        subprocess.run(["cc", "-shared", "-fPIC", "-o", self.folder / "clock.so", ROOT / "tests/cli/fast_clock.c"],
                       check=True)
        self.env.update(LD_PRELOAD=str(self.folder / "clock.so"), DLAB_RERUN="0")
        self.put({"course/course.txt": "course: 1\nassignment: ids\nlab: unique-ids\nparts: one-node three-nodes\n",
                  "class/sa": {**correct(), "unique-ids/unique-ids.py": node}})

    def test_a_slow_disk_costs_no_points(self):
        # Like a node that waits for a disk, this one uses little CPU time and is never found asleep.
        self.submit(SLEEPS_WHEN_ALONE.replace("time.sleep(0.05)", "for _ in range(25): time.sleep(0.0005)"))
        self.assertIn("not graded", self.dlab("class", "--course", "course", "--labs", "ids", status=3))

    def test_a_node_that_sleeps_loses_only_that_test(self):
        self.submit(SLEEPS_WHEN_ALONE)
        self.assertRegex(self.dlab("class", "--course", "course", "--labs", "ids"), "one-node timed out: .*slept")
        self.assertEqual(self.query("grades", "SELECT test FROM grades WHERE points > 0"), [("three-nodes",)])
        self.assertIn("in its handler for generate", self.output("students/sa/index.html"))
        said = dlab("test unique-ids -t one-node", cwd=self.folder / "class/sa", env=self.env, status=1).unwrapped
        self.assertIn("slept or blocked", said)
        self.assertNotIn("machine", said)


if __name__ == "__main__":
    main()
