"""Generated terms with only ordinary events. No score may be wrong, and none may be held back unless the term lacks a
fact that could change it. The terms in this file have one assignment, with a first grading, a late batch and a regrade.
Those of whole_terms.py have two, with teams and absences.

DLAB_SOAK=1 plays more terms, and WHOLE_TERMS=FIRST-LAST plays those seeds of the whole terms on each platform.
With EARLIER_DLAB=PROGRAM, each term of one assignment that this earlier release grades correctly and with status 0
must get the same scores and statuses, unless it lacks such a fact, so that the release only guessed right."""
import collections
import datetime
import math
import os
import random
import re
import shutil
from typing import NamedTuple

from canvas_server import Canvas
from class_fixtures import zipped
from harness import DLAB, SOAK, main
from moodle_site import Moodle
from term_fixtures import BROKEN, DUE, GOOD, TermTest, blackboard, export
from whole_terms import PLATFORMS

SEEDS = range(1, 13) if SOAK else [1]
FIRST, LAST = map(int, os.environ.get("WHOLE_TERMS", "1-6" if SOAK else "1-1").split("-"))
EARLIER = os.environ.get("EARLIER_DLAB")
USERS, POINTS, OTHER_LINES_MAX = list(range(101, 109)), 10, 15
EVENTS = ("drop", "late join", "unused extension", "used extension", "late policy", "missing policy", "other title",
          "no roster", "excuse", "entered score")
TITLE, SPELLINGS = "Lab 1: Echo", ["Lab 1: Echo", "LAB 1 : echo", "Lab 1\N{FULLWIDTH COLON}Echo"]
SCORE_LINE = re.compile(r"  \S.* of \d+ points for this attempt$|      one: |  \S.*: one from ")


class Step(NamedTuple):
    status: int
    said: str
    sent: dict       # what dlab gave to the platform
    right: dict      # the scores of all who should have one from dlab
    protected: set   # they have an excuse or a score from the instructor
    undecided: set   # a fact that could change their score is missing
    has: dict        # the platform's scores afterwards

    def wrong(self):
        return {user for user, score in self.sent.items()
                if user in self.protected or score != self.right.get(user, score)}

    def held(self):
        return {user for user, score in self.right.items() if user not in self.sent and self.has.get(user) != score}


def time(hours):
    return DUE["one"] + datetime.timedelta(hours=hours)


class Term:
    """What happens in a class, whatever its platform. Times are hours after the due date."""
    supports = ("drop", "late join", "unused extension", "used extension", "other title")
    names = ("s{}@example.org",)

    def __init__(self, test, seed):
        self.test, self.random = test, random.Random(f"{type(self).__name__} {seed}")
        self.events = {event for event in EVENTS if self.random.random() < 0.5 and event in self.supports}
        roles = self.random.sample(USERS, len(USERS))
        self.leaver, self.joiner, self.absent, self.extended, self.excused, self.marked, self.straggler = roles[:7]
        self.enrolled = [user for user in USERS if user != self.joiner or "late join" not in self.events]
        self.extensions = {user: hours for user, hours, event in (
            (self.absent, 168, "unused extension"), (self.extended, 48, "used extension")) if event in self.events}
        self.name, self.deducts = self.random.choice(self.names), "late policy" not in self.events
        self.work, self.bonus, self.protected, self.scores = {}, {}, set(), {}

    def course(self):
        return (f"course: 1\ntimezone: UTC\n{'late: 10% per day' * self.deducts}\nassignment: one\nlab: echo\n"
                f"{f'title: {TITLE}' * ('other title' in self.events)}\nparts: one\npoints: {POINTS}\n"
                f"due: {time(0):%F %R}\n" + "".join(f"extension: {self.name.format(user)} +{hours} hours\n"
                                                    for user, hours in self.extensions.items()))

    def days_late(self, user):
        return max(0, math.ceil((self.work[user][0] - self.extensions.get(user, 0)) / 24))

    def score(self, user):
        kept = 1 - self.days_late(user) / 10 * self.deducts
        return round(POINTS * (self.work[user][1] is GOOD) * kept + self.bonus.get(user, 0), 2)

    def submit(self, user, hours):
        self.work[user] = hours, BROKEN if self.random.random() < 0.2 else GOOD

    def first_batch(self):
        for user in self.enrolled:
            if user not in (self.absent, self.straggler):
                self.submit(user, self.random.choice([-30, -2, 5, 30]))

    def late_batch(self):
        if "drop" in self.events:
            self.enrolled.remove(self.leaver)
        if "late join" in self.events:
            self.enrolled.append(self.joiner)
            self.submit(self.joiner, 70)
        self.submit(self.straggler, 60)

    def regrade(self):
        user = self.random.choice([user for user in self.work if user in self.enrolled])
        self.bonus[user] = -1 if self.score(user) else 1
        self.test.put({"adjust.csv": f"student,points,reason\n{self.id_of(user)},{self.bonus[user]},regrade\n"})
        return self.grade("--adjust", "adjust.csv", *self.regrade_options())

    def id_of(self, user):
        return f"s{user}@example.org"

    def regrade_options(self):
        return []

    def undecided(self):
        return set()

    def grade(self, *words):
        said = self.test.dlab(*words, "--course", "course", "--labs", "one", status=(0, 3))
        sent = self.deliver()
        right = {user: self.score(user) for user in self.work if user in self.enrolled and user not in self.protected}
        return Step(self.test.status, said, sent, right, set(self.protected), self.undecided(), dict(self.scores))

    def imported(self, file, column):
        rows = self.test.rows(file) if (self.test.folder / "grades" / file).exists() else []
        found = [(re.search(r"10\d", row[column]), list(row.values())[-1]) for row in rows]
        return {int(user[0]): float(score) for user, score in found if user and int(user[0]) in self.enrolled}

    def play(self):
        for name in "grades", "class":
            shutil.rmtree(self.test.folder / name, ignore_errors=True)
        self.test.put({"course/course.txt": self.course()})
        steps = []
        for batch in self.first_batch, self.late_batch:
            batch()
            shutil.rmtree(self.test.folder / "class", ignore_errors=True)
            self.test.put({"class": self.download()})
            steps.append(self.grade("class", *self.options()))
        return [*steps, self.regrade()]


class Gradescope(Term):
    supports = (*Term.supports, "no roster")
    names = ("s{}@example.org", "s{}", "2027{}")

    def download(self):
        files = export("one", *[(f"s{user}", *work) for user, work in self.work.items()],
                       numbers={f"s{user}": f"2027{user}" for user in USERS})
        metadata = re.sub(r"Pupil S(\n.*s(\d+)@)", r"Student \2\1", files["submission_metadata.yml"])
        return {**files, "submission_metadata.yml": metadata}

    def options(self):
        self.test.put({"roster.csv": "Name,SID,Email\n" + "".join(
            f"Student {user},2027{user},s{user}@example.org\n" for user in self.enrolled)})
        return [] if "no roster" in self.events else ["--roster", "roster.csv"]

    def deliver(self):
        sent = self.imported("moodle.csv", "Email address")
        self.scores.update(sent)
        return sent


class Blackboard(Gradescope):
    names = ("s{}@example.org", "s{}", "Student {}")
    supports = Term.supports

    def download(self):
        return {name: text for user, work in self.work.items()
                for name, text in blackboard(f"s{user}", f"Student {user}", *work).items()}


class MoodleWorksheet(Term):
    names = ("s{}@example.org", "Student {}")

    def site(self):
        site = Moodle({user: user for user in self.enrolled}, maximum=POINTS, due=time(0))
        site.scores = self.scores
        for user in self.work.keys() & self.enrolled:
            site.submit(user, time(self.work[user][0]), self.work[user][1])
        return site

    def download(self):
        return self.site().download()

    def options(self):
        self.test.put({"sheet.csv": self.site().worksheet()})
        return ["--roster", "sheet.csv"]

    regrade_options = options

    def deliver(self):
        sent = self.imported("moodle-worksheet.csv", "Identifier")
        self.scores.update(sent)
        return sent


class CanvasTerm(Term):
    supports = EVENTS
    names = ("s{}@example.org", "s{}", "2027{}", "Student {}", "{}")

    def __init__(self, test, seed):
        super().__init__(test, seed)
        title = self.random.choice(SPELLINGS) if "other title" in self.events else "one"
        self.canvas = Canvas({user: [] for user in self.enrolled}, name=title, points_possible=POINTS,
                             due_at=f"{time(0):%FT%H:%M:59Z}")
        self.canvas.late_percent, self.scores = 0 if self.deducts else 10, self.canvas.scores
        if not self.deducts:
            self.canvas.overrides = {user: f"{time(hours):%FT%H:%M:59Z}" for user, hours in self.extensions.items()}
        test.addCleanup(self.canvas.close)

    def submit(self, user, hours):
        super().submit(user, hours)
        self.canvas.history.setdefault(user, [])
        self.canvas.submit(user, f"{time(hours):%FT%TZ}", user + 5000)

    def first_batch(self):
        super().first_batch()
        for user in self.enrolled if "missing policy" in self.events else []:
            if user not in self.work or self.work[user][0] > 0:
                self.canvas.set_score(user, 0, grader=None)

    def late_batch(self):
        super().late_batch()
        if "drop" in self.events:
            del self.canvas.history[self.leaver]
        if "excuse" in self.events:
            self.canvas.excuse(self.excused)
            self.protected.add(self.excused)
        if "entered score" in self.events:
            self.canvas.set_score(self.marked, 7.5)
            self.protected.add(self.marked)

    def download(self):
        return self.canvas.download(lambda file: zipped(self.work[file - 5000][1]))

    def id_of(self, user):
        return user

    def roster(self):
        self.test.put({"roster.csv": self.canvas.gradebook()})
        return [] if "no roster" in self.events else ["--roster", "roster.csv"]


class CanvasPush(CanvasTerm):
    def options(self):
        return [*self.roster(), *["--times", self.canvas.url] * self.deducts, *self.regrade_options()]

    def regrade_options(self):
        return ["--push", self.canvas.url]

    def grade(self, *words):
        self.graded_at = dict(self.canvas.graded_at)
        return super().grade(*words)

    def deliver(self):
        return {user: self.scores[user] for user, _ in self.canvas.graded_at.items() - self.graded_at.items()}


class CanvasImport(CanvasTerm):
    """Without a token. Without a roster too, dlab cannot know of excuses or entered scores, and must say so."""

    def __init__(self, test, seed):
        super().__init__(test, seed)
        if "no roster" in self.events:
            self.events -= {"excuse", "entered score"}

    def options(self):
        self.test.put({"times.csv": "student,submitted\n" + "".join(
            f"{user},{time(hours)}\n" for user, (hours, _) in self.work.items() if user in self.enrolled)})
        return [*self.roster(), *["--times", "times.csv"] * self.deducts]

    regrade_options = CanvasTerm.roster

    def undecided(self):
        """A download has only Canvas IDs and shortened names. An export does not say who lowered a score."""
        late = {user for user in self.work if self.work[user][0] > 0}
        if "no roster" not in self.events:
            return set() if self.deducts else late & self.bonus.keys()
        if not self.deducts or not self.extensions or self.name == "{}":
            return set()
        return late & self.extensions.keys() if self.name == "Student {}" else late

    def deliver(self):
        sent = self.imported("canvas.csv", "ID")
        for user, score in sent.items():
            self.canvas.set_score(user, score)
        return sent


class OrdinaryTerms(TermTest):
    options = ()

    def check(self, term, steps, counts):
        for step in steps:
            self.assertEqual(step.wrong(), set(), step.said)
            self.assertLessEqual(step.held(), step.undecided, step.said)
            has_conflict = term.marked in step.protected
            self.assertIn(step.status, (0, 3) if has_conflict or step.undecided else (0,), step.said)
            self.assertTrue(step.status == 3 or not step.held(), step.said)
            if isinstance(term, CanvasImport) and step.sent:
                self.assertEqual("did not check Canvas" in step.said, "no roster" in term.events, step.said)
            if step.status == 0:
                lines = [line for line in step.said.splitlines() if not SCORE_LINE.match(line)]
                self.assertLessEqual(len(lines), OTHER_LINES_MAX, step.said)
            counts.update(scores=len(step.right), held=len(step.held()), protected=len(step.protected))
        counts.update(["terms", *term.events])

    def compare(self, steps, earlier, counts):
        counts["earlier: wrong"] += sum(len(step.wrong()) for step in earlier)
        if all(step.status == 0 and not step.wrong() and not step.held() for step in earlier):
            counts["earlier: right with status 0"] += 1
            if any(step.held() for step in steps):  # check() has seen that a fact is missing
                counts["earlier: guessed right"] += 1
                return
            self.assertEqual([(step.status, step.has) for step in steps], [(0, step.has) for step in earlier],
                             "\n".join(step.said for step in steps))
            counts["the same"] += 1

    def play(self, platform):
        counts = collections.Counter()
        for seed in SEEDS:
            term = platform(self, seed)
            with self.subTest(seed=seed, events=term.events, name=term.name):
                self.program = DLAB
                steps = term.play()
                self.check(term, steps, counts)
                if EARLIER:
                    self.program = EARLIER
                    self.compare(steps, platform(self, seed).play(), counts)
        print(f"          {dict(sorted(counts.items()))}")

    def test_canvas_with_a_token(self):
        self.play(CanvasPush)

    def test_canvas_with_files(self):
        self.play(CanvasImport)

    def test_blackboard(self):
        self.play(Blackboard)

    def test_gradescope(self):
        self.play(Gradescope)

    def test_moodle(self):
        self.play(MoodleWorksheet)


class WholeTerms(TermTest):
    options = ()

    def test_each_platform(self):
        counts = collections.Counter()
        for seed in range(FIRST, LAST + 1):
            for platform in PLATFORMS:
                term = platform(self, seed)
                with self.subTest(platform=platform.__name__, seed=seed):
                    term.play()
                    counts.update(terms=1, held=term.holds)
                    counts.update(event for a in term.assignments for event in a.events)
        print(f"          {dict(sorted(counts.items()))}")


if __name__ == "__main__":
    main()
