"""The platform's due dates, extensions and active submission count, and work without times takes one answer."""
import datetime
import json
import shutil
import subprocess

from harness import DLAB, ROOT, main
from moodle_site import Moodle
from term_fixtures import BROKEN, DUE, GOOD, ON_TIME, POLICY, course, export
from test_grade_absences import OverdueTest, own_work, roster
from test_grade_holds import codes
from test_platform_facts import ONE, after_due


def at(hours):
    return DUE["one"] + datetime.timedelta(hours=hours)


class MoodleDates(OverdueTest):
    def grade_site(self, site, submissions, *words, status=0):
        for user, hours in submissions.items():
            site.submit(user, at(hours), own_work(user))
        self.put({"class": site.download(), "sheet.csv": site.worksheet()})
        return self.dlab("class", *ONE, "--roster", "sheet.csv", *words, status=status)

    def test_a_later_date_takes_one_answer(self):
        site = Moodle({user: user for user in range(1, 6)}, due=at(72))
        site.extensions[4] = at(120)
        said = self.grade_site(site, {1: -5, 2: 68, 3: 81.5, 4: 100}, status=3)
        self.assertEqual(codes(said), {"later-due-date"})
        self.assertRegex(said, f"{at(72):%F %R}\\S* UTC in Moodle, but .*{at(0):%F %R}")
        self.assertEqual(self.term("one"), {"s1": "10", "s2": "held", "s3": "held", "s4": "10", "s5": "missing"})
        self.dlab(*ONE, "--confirm", "later-due-date")
        again = self.grade_site(site, {5: 110})
        self.assertEqual(self.term("one"), {"s1": "10", "s2": "7", "s3": "6", "s4": "10", "s5": "5"})
        self.assertEqual(["names no time zone" in text for text in (said, again)], [True, False])

    def test_an_earlier_date_until_the_course_follows(self):
        for overrides in {}, {3: at(48)}:  # which add a column of due dates
            shutil.rmtree(self.folder / "grades", ignore_errors=True)
            self.put(course())
            site = Moodle({1: 1, 2: 2, 3: 3}, due=at(-48))
            site.overrides = overrides
            self.assertEqual(codes(self.grade_site(site, {1: -50, 2: -10.5}, status=3)), {"earlier-due-date"})
            self.assertEqual([self.term("one")[user] for user in ("s1", "s2")], ["10", "held"])
            self.put({name: text.replace(f"{at(0):%F}", f"{at(-48):%F}") for name, text in course().items()})
            self.dlab(*ONE)
            self.assertEqual(self.term("one")["s2"], "8")

    def test_the_same_date_holds_nothing(self):
        delays = dict(enumerate([0, 1 / 120, 0.5, 23.99, 24.01, 47.9], 1))
        self.grade_site(Moodle({user: user for user in delays}, due=at(0)), delays)
        self.assertEqual(list(self.term("one").values()), ["10", "10", "9", "9", "9", "8"])


class CanvasDates(OverdueTest):
    def test_an_earlier_date_takes_one_answer(self):
        canvas = self.open([101, 102, 103], due_at=after_due(-48))
        self.hand_in(101, hours=-50)
        self.hand_in(102)
        self.assertEqual(codes(self.download("--times", canvas.url, work=GOOD, status=3)), {"earlier-due-date"})
        self.assertEqual(self.imported(), {101: 10})
        self.dlab(*ONE, "--confirm", "earlier-due-date")
        self.hand_in(103, hours=5)
        self.download("--times", canvas.url, work=GOOD)
        self.assertEqual(self.imported(), {101: 10, 102: 10, 103: 9})

    def test_a_push_applies_new_extensions(self):
        canvas = self.open([101, 102])
        self.hand_in(101, 102, hours=30)
        self.download("--times", canvas.url, work=GOOD)
        canvas.overrides, canvas.statuses = {101: after_due(24)}, {(102, 1): ("extended", None)}
        self.push()
        self.assertEqual(canvas.scores, {101: 9, 102: 10})


class GradescopeDates(OverdueTest):
    def autograde(self, hours, common, *own, key="due_date"):
        """Returns the results for a team whose members have these dates."""
        dates = {"due_date": after_due(common), "late_due_date": after_due(120)}
        self.put({"autograder": {
            "run_autograder": (ROOT / "docker/grade/run_autograder").read_text().replace("LABS=raft", "LABS=one"),
            "submission": GOOD, "source": course(), "submission_metadata.json": json.dumps({
                "created_at": after_due(hours), "assignment": dates,
                "users": [{"email": f"{login}@example.org", "assignment": {**dates, key: after_due(date)}}
                          for login, date in zip("ab", own)]})}})
        self.put_program("dlab", f'exec "{DLAB}" "$@" --box none -j 1 -n 1')
        subprocess.run(["sh", "autograder/run_autograder"], cwd=self.folder, env=self.env, check=True,
                       capture_output=True)
        return json.loads((self.folder / "autograder/results/results.json").read_text())

    def grade_export(self, results, status=0):
        files = export("one", ("a", 60, GOOD))
        files["submission_metadata.yml"] += f"  :results: {json.dumps(results)}\n"
        self.put({"export": files})
        return self.dlab("export", *ONE, status=status)

    def test_an_extension_counts_in_the_autograder_and_the_gradebook(self):
        results = self.autograde(60, 0, 0, 48)
        self.grade_export(results)
        self.assertEqual((results["score"], self.term("one")), (9, {"a": "9"}))
        self.assertEqual(self.autograde(130, 0, 144, key="late_due_date")["score"], 4)

    def test_only_the_gradebook_asks_about_the_classs_date(self):
        for common, score, code in (48, 9, "later-due-date"), (-24, 7, "earlier-due-date"):
            results = self.autograde(60, common, common)
            self.assertEqual((results["score"], codes(self.grade_export(results, status=3))), (score, {code}))

    def test_an_earlier_submission_becomes_active_again(self):
        def with_history(number, hours, work, *others):
            files = export("one", ("a", hours, work), first=number)
            files["submission_metadata.yml"] += "  :history:\n" + "".join(
                f"  - :created_at: {at(other)} Z\n" for other in others)
            return files
        self.put({"first": with_history(1, -9, BROKEN), "second": with_history(3, -1, GOOD, -9, -5),
                  "third": with_history(1, -9, BROKEN, -5, -1)})
        for download, score in ("first", "0"), ("second", "10"), ("first", "10"), ("third", "0"):
            self.dlab(download, *ONE)
            self.assertEqual(self.term("one"), {"a": score}, download)
        self.put(course(POLICY + "attempt: best\n"))
        self.dlab(*ONE)
        self.assertEqual(self.term("one"), {"a": "10"})


class WithoutTimes(OverdueTest):
    def test_each_download_takes_one_answer(self):
        self.put({"class": {login: own_work(login) for login in "abc"}, "times.csv": "student,days\nb,2\n"})
        self.assertEqual(codes(self.dlab("class/a", *ONE, status=3)), {"unknown-time"})
        self.dlab("class", *ONE, "--times", "times.csv")
        self.assertEqual(self.term("one"), {"a": "10", "b": "8", "c": "10"})
        self.put({"class": {"d": own_work("d"), "e": BROKEN}})
        self.assertIn("Held back: d.", self.dlab("class", *ONE, "--times", "times.csv", status=3))
        self.dlab(*ONE, *ON_TIME)
        self.adjust("e,one,one/one,full,unfair", *ONE)
        self.assertEqual([self.term("one")[login] for login in "de"], ["10", "10"])

    def test_a_time_belongs_to_its_own_attempt(self):
        self.put({"first/ben": GOOD, "second/ben_fixed": own_work("ben"), **roster(ben=""),
                  "times.csv": f"student,submitted\nben,{after_due(30)}\n"})
        self.dlab("first", *ONE, "--roster", "roster.csv", *ON_TIME)
        self.assertIn('could be for "ben_fixed"', self.dlab("second", *ONE, "--times", "times.csv", status=3))
        self.assertEqual(self.term("one")["ben"], "10")
        self.dlab("--join", "ben_fixed,ben")
        self.dlab(*ONE, "--times", "times.csv")
        self.assertEqual(self.term("one"), {"ben": "8"})


if __name__ == "__main__":
    main()
