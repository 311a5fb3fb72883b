"""Each student gets exactly one page back, through Canvas or Moodle. DLAB_SOAK=1 tries a class of 300."""
import base64
import datetime
import os
import re
import signal
import zipfile

import course_fixtures
from canvas_server import TEACHER, Canvas
from class_fixtures import zipped
from harness import SOAK, main
from term_fixtures import BROKEN, DUE, ECHO, TermTest, course

ONE = ("--course", "course", "--labs", "one")
WRONG = {**BROKEN, "echo.py": ECHO.replace('m["body"].get("echo")', '"wrong"'),
         "dlab.json": BROKEN["dlab.json"].replace("false", "true")}


def after_due(hours):
    return f"{DUE['one'] + datetime.timedelta(hours=hours):%Y-%m-%dT%H:%M:%SZ}"


class FeedbackTest(TermTest):
    def setUp(self):
        super().setUp()
        self.put(course("title: Systems <& Co>\nlate: 10% per day\n"))

    def adjust(self, scores, *words):
        self.put({"adjust.csv": "student,assignment,item,points,reason\n" + "".join(
            f"{who},one,score,{points},remark for {who}.\n" for who, points in scores.items())})
        self.dlab("--labs", "one", "--adjust", "adjust.csv", *words)


class CanvasFeedback(FeedbackTest):
    def hand_in(self, n, **options):
        """Student N uploaded file 5000 + N, N hours after the due date."""
        self.users = range(101, 101 + n)
        self.put({"class": {f"s{user}_{user}_{5000 + user}_lab.zip": zipped(BROKEN) for user in self.users}})
        self.canvas = Canvas({user: [(after_due(user - 100), 5000 + user)] for user in self.users}, **options)
        self.addCleanup(self.canvas.close)
        self.addCleanup(lambda: self.assertEqual(self.canvas.leaked, []))

    def push(self, status=0):
        return self.dlab("--labs", "one", "--push", self.canvas.url, status=status)

    def kill_after(self, step, count=1):
        """Kills the next push when Canvas has done that step, before it replies."""
        limit = self.canvas.steps[step] + count

        def kill(done):
            if done == step and self.canvas.steps[step] == limit:
                os.kill(int((self.folder / "pid").read_text()), signal.SIGKILL)
        self.canvas.after = kill
        self.push(status=-signal.SIGKILL)

    def push_until_done(self):
        for _ in range(4):
            if "did not confirm" not in self.push(status=(0, 3)):
                return
        self.push()

    def check_pages(self, scores):
        self.assertEqual(self.canvas.scores, {user: scores[f"s{user}_{user}"] for user in self.users})
        for user in self.users:
            [page] = self.canvas.pages(user)
            self.assertIn(f"<strong>{self.canvas.scores[user]:g} of 10 points", page)
            self.assertIn(f"<h1>Student {user}</h1>\n<p class=\"about\">Systems &lt;&amp; Co&gt;, one</p>", page)
            self.assertIn(f"That is {user - 100} h after the due date", page)
            self.assertEqual(set(re.findall(r"\b(?:s|Student )(\d{3})", page)), {str(user)})

    def test_a_dry_run_says_that_it_left_canvas_alone(self):
        self.hand_in(1)
        self.assertIn("For Canvas, import grades/canvas.csv", self.dlab("class", "--course", "course", "--labs", "one"))
        self.assertIn("nothing was sent", self.dlab("--labs", "one", "--push", self.canvas.url, "--dry-run"))
        self.assertEqual(self.canvas.scores, {})
        self.canvas.set_score(101, 4)
        self.assertIn("4 in Canvas, 0 here",
                      self.dlab("--labs", "one", "--push", self.canvas.url, "--dry-run", status=3))
        self.assertEqual(self.canvas.steps["grade"], 0)

    def test_one_right_page_each_despite_failures_and_kills(self):
        n = 300 if SOAK else 6
        self.hand_in(n, failure_rate=0.06 if SOAK else 0.15)
        self.dlab("class", *ONE, "--times", self.canvas.url)
        scores = {f"s{user}_{user}": (user - 100) / 50 for user in self.users}
        self.adjust(scores)
        self.kill_after("store", n // 4)
        self.kill_after("comment", n // 3)
        self.push_until_done()
        self.check_pages(scores)
        regraded = {who: 10 for who in list(scores)[::3]}
        self.adjust(regraded)
        self.kill_after("comment", 2)
        self.push_until_done()
        self.check_pages({**scores, **regraded})
        self.assertEqual(self.canvas.steps["comment"], n + len(regraded))
        self.assertEqual(set(self.canvas.faults), {"", "throttle", "before", "after"})
        if SOAK:
            print(dict(self.canvas.steps), dict(self.canvas.faults))

    def test_repeats_regrades_and_refusals(self):
        self.hand_in(1)
        canvas = self.canvas
        self.dlab("class", *ONE)
        canvas.instead = {"permit": (401, {"errors": [{"message": "Insufficient scopes on access token."}]})}
        self.assertRegex(self.push(), "no page was attached for s101_101: .*Insufficient scopes")
        canvas.instead = {"show": (200, "<title>Log in</title>")}
        self.assertIn("did not confirm 1 page", self.push(status=3))
        canvas.instead, canvas.after = {}, lambda step: (None, "") if step == "comment" else None
        self.assertIn("1 attached, 0 already there", self.push())
        [first] = canvas.comments[101]
        others = [{**first, "id": 5, "comment": "See me."}, {**first, "id": 9999, "author_id": 101}]
        canvas.comments[101] += others
        self.dlab("class", *ONE, "--regrade", "s101_101")
        self.dlab("class", "--labs", "two", "--yes")
        self.assertIn("0 attached, 1 already there", self.push())
        canvas.instead = {"delete": (401, {"status": "unauthorized"})}
        self.adjust({"s101_101": 7})
        self.push()
        self.assertRegex(canvas.comments[101][-1]["comment"], "replaces the earlier results")
        canvas.instead = {}
        self.dlab("--labs", "one", "--forget", "adjustments")
        self.assertIn("1 attached", self.push())  # an older comment has this page, but the latest one has another
        *kept, last = canvas.comments[101]
        self.assertEqual((kept, last["author_id"], last["attempt"]), (others, TEACHER, 1))
        self.assertIn("<strong>0 of 10 points", canvas.pages(101)[-1])
        self.assertNotIn("two", canvas.pages(101)[-1])

    def test_the_time_is_that_of_the_downloaded_attempt(self):
        self.hand_in(5)
        canvas, times = self.canvas, ("--times", self.canvas.url)
        canvas.history[101] = [(after_due(-50), 1), (after_due(-1), 5101), (after_due(70), 2)]
        canvas.history[102] = [(after_due(1), 3)]
        self.assertIn('no attempt with the files of "s102_102"', self.dlab("class", *ONE, *times, status=3))
        for who, text in ("s101_101", "according to Canvas: on time"), ("s105_105", "5 h after the due date"):
            self.assertIn(text, self.output(f"students/{who}/index.html"))
        self.assertIn("needs Canvas's download", self.dlab(*ONE, *times, status=2))
        canvas.link_origin = canvas.storage.origin
        self.assertIn("does not get the token", self.dlab("class", *ONE, *times, status=3))
        canvas.history = {7: [(after_due(0), 1)]}
        self.assertIn("has none of these files", self.dlab("class", *ONE, *times, status=3))
        self.env["CANVAS_TOKEN"] = "wrong"
        self.assertIn("check the token", self.dlab("class", *ONE, *times, status=3))
        self.assertEqual(self.files_with("Bearer"), [])


class MoodleFeedback(FeedbackTest):
    def pages(self):
        """By participant, as importziplib.php reads the names."""
        with zipfile.ZipFile(self.folder / "grades/moodle-feedback.zip") as archive:
            parts = {name: name.split("_", 4) for name in archive.namelist()}
            self.assertEqual({tuple(part[2:]) for part in parts.values()},
                             {("assignsubmission", "file", "feedback.html")})
            return {int(part[1]): archive.read(name).decode() for name, part in parts.items()}

    def test_the_archive_has_a_page_that_works_alone_for_each_score(self):
        self.put({"class": {"Zoë O'Neil_<b>_11_assignsubmission_file": WRONG, "Bo Li_12_assignsubmission_file": BROKEN,
                            "Cy Ng_13_assignsubmission_file": {"notes.txt": "no code"}}})
        self.assertIn("grades/moodle-feedback.zip", self.dlab("class", *ONE, status=3))
        pages = self.pages()
        self.assertEqual(set(pages), {11, 12})
        self.assertIn("<h1>Zoë O&#39;Neil_&lt;b&gt;</h1>", pages[11])
        [replay] = re.findall('href="([^#].*?)"', pages[11])
        self.assertEqual(base64.b64decode(replay.removeprefix("data:text/html;base64,")).decode(),
                         self.output("students/Zoë O'Neil_<b>_11/one-one.html"))
        self.assertNotIn("Bo Li", pages[11])
        self.assertNotIn(str(self.folder), pages[11] + pages[12])
        self.dlab("--remove", "Bo Li_12", "--yes", status=(0, 3))
        self.assertEqual(set(self.pages()), {11})

    def test_a_hidden_failure_stays_hidden(self):
        self.put({"course": course_fixtures.course(course_fixtures.WITH_SCENARIOS),
                  "class/Bo Li_12_assignsubmission_file": course_fixtures.work(course_fixtures.FORGETFUL)})
        self.dlab("class", "--course", "course", "--labs", "warm-up", "--confirm", "unknown-time")
        page = self.pages()[12]
        self.assertIn("This test is hidden", page)
        self.assertEqual((re.findall('download="(.*?)"', page), page.count("<dt>Node log")),
                         (["warm-up-restart.html"], 1))
        self.assertNotRegex(page, "SECRET-TEXT|--test crash|crash.scenario")


if __name__ == "__main__":
    main()
