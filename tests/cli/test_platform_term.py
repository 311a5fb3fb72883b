"""Random terms against the mocks of Canvas and Moodle. After each export, every score on the platform is that of a
small model, or was held back for the reason that the model expects, and no page has reached anyone else.

DLAB_SOAK=1 plays more and larger terms."""
import datetime
import itertools
import math
import random
import re

from canvas_server import Canvas
from class_fixtures import zipped
from harness import SOAK, main
from moodle_site import RELEASES, Moodle
from term_fixtures import BROKEN, DUE, ECHO, GOOD, TermTest

SEEDS, STUDENTS, ROUNDS = ([1, 2, 3], 10, 3) if SOAK else ([1], 5, 1)
TESTS = {"one": 20, "three-nodes": 10}
POINTS = sum(TESTS.values())
ONLY_N1 = {**GOOD, "echo.py": ECHO.replace('m["body"].get("echo")', 'm["dest"] == "n1" and m["body"].get("echo")')}
WORK = {"good": (GOOD, {"one", "three-nodes"}), "partial": (ONLY_N1, {"one"}), "broken": (BROKEN, set())}
COURSE = "course: 1\ntimezone: UTC\nlate: 10% per day\n" + "".join(
    f"assignment: {name}\nlab: echo\nparts: {' '.join(TESTS)}\npoints: {POINTS}\ndue: {due:%Y-%m-%d %H:%M}\n\n"
    for name, due in DUE.items())


class Model:
    """One assignment. Times are hours after its due date. It uses nothing that dlab or a mock computes."""

    def __init__(self, name, users, groups):
        self.name, self.users, self.groups = name, users, groups
        self.submitted, self.graded, self.extensions, self.bonus = {}, {}, {}, {}
        self.changed = set()
        self.dropped, self.given, self.waived = set(), set(), set()  # tests; the last with their users

    def team(self, user):
        return [other for other in self.users if self.groups[other] == self.groups[user]] if self.groups else [user]

    def overwritten(self):
        """Those whose changed scores an import of canvas.csv would replace."""
        return [user for user in self.changed
                if user not in self.canvas.excused and (not self.together or user == self.team(user)[0])]

    def time(self, hours):
        return DUE[self.name] + datetime.timedelta(hours=hours)

    def kept(self, user, extensions):
        late = self.graded[user][0] - max(extensions.get(member, 0) for member in self.team(user))
        return max(0, 1 - max(0, math.ceil(late / 24)) / 10)

    def score(self, user):
        waived = {test for test, other in self.waived if other == user}
        counted = TESTS.keys() - self.dropped | waived
        passed = WORK[self.graded[user][1]][1] | self.given | waived
        earned = POINTS * sum(TESTS[test] for test in counted & passed) / sum(TESTS[test] for test in counted)
        return round(earned * self.kept(user, self.extensions) + self.bonus.get(user, 0), 2)


class PlatformTerm(TermTest):
    def begin(self, seed):
        self.random, self.out = random.Random(seed), f"term{seed}"
        self.decisions = itertools.cycle(self.random.sample(["dropped", "full", "waived"], 3))
        self.users = list(range(101, 101 + STUDENTS))
        self.put({"course/course.txt": COURSE})

    def grade_term(self, *words, status=0):
        return self.dlab(*words, "--course", "course", "--out", self.out, status=status)

    def some(self, users, share):
        return [user for user in users if self.random.random() < share]

    def new_groups(self, first):
        order = self.random.sample(self.users, len(self.users))
        return {user: first + position * 2 // 5 for position, user in enumerate(order)}

    def submissions(self, model, share):
        """Yields a user, the hours and the kind of work, for some of the teams."""
        for user in self.some([user for user in self.users if user == model.team(user)[0]], share):
            hours = model.submitted.get(user, (-40,))[0] + self.random.randint(1, 90)
            kind = self.random.choice(["good", "good", "partial", "broken"])
            model.submitted.update(dict.fromkeys(model.team(user), (hours, kind)))
            yield self.random.choice(model.team(user)), hours, kind

    def regrade(self, model, name_of, sharers):
        """`sharers(user)` are those for whom dlab takes a decision about the user."""
        user = self.random.choice(sorted(model.graded))
        points = self.random.randint(1, 5)
        model.bonus.update(dict.fromkeys(sharers(user), points))
        rows = f"{name_of(user)},,{points},for user {user}.\n"
        decision = next(self.decisions)
        if decision == "waived":
            user = self.random.choice(sorted(model.graded))
            model.waived.update(("three-nodes", sharer) for sharer in sharers(user))
            rows += f"{name_of(user)},three-nodes,full,for user {user}.\n"
        else:
            model.dropped = {"three-nodes"} if decision == "dropped" else set()
            model.given = {"three-nodes"} if decision == "full" else set()
            rows += f"everyone,three-nodes,{decision},unfair\n"
        self.put({"adjust.csv": "student,item,points,reason\n" + rows})
        self.grade_term("--labs", model.name, "--adjust", "adjust.csv", "--confirm", "other-maximum",
                        status=3 if model.overwritten() else 0)

    def check_page(self, model, user, page, score):
        """Names and reasons are the student's own, unless the page is for their group."""
        title = re.search("<h1>(.*)</h1>", page)[1]
        group = model.groups and f"Team {model.groups[user]}"
        named = {int(number) for number in re.findall(r"(?:for user |Student |\bs)(1\d\d)\b", page)}
        self.assertTrue(title == group or str(user) in title, (user, title))
        self.assertLessEqual(named, set(model.team(user)) if title == group else {user})
        self.assertIn(f"<strong>{score:g} of {POINTS} points", page)


class CanvasTerm(PlatformTerm):
    def open(self, name, groups, individually):
        model = Model(name, self.users, groups)
        model.together, model.known_extensions, model.pushed = groups and not individually, {}, {}
        model.kinds, model.named = {}, {}
        model.canvas = Canvas({user: [] for user in self.users}, groups=groups, points_possible=POINTS,
                              due_at=f"{model.time(0):%FT%H:%M:59Z}", grade_group_students_individually=individually)
        self.addCleanup(model.canvas.close)
        return model

    def events(self, model, share):
        canvas = model.canvas
        for user, hours, kind in self.submissions(model, share):
            attachment = next(canvas.ids)
            model.kinds[attachment] = kind
            canvas.submit(user, f"{model.time(hours):%FT%TZ}", attachment)
        for user in self.some(self.users, 0.2):
            model.extensions[user] = self.random.choice([0, 24, 48, 96])
            canvas.overrides[user] = f"{model.time(model.extensions[user]):%FT%H:%M:59Z}"
        for user in self.some(self.users, 0.06):
            if not model.together or user != model.team(user)[0]:  # or the next download would name another member
                canvas.excuse(user)
        for user in self.some(sorted(set(model.pushed) - canvas.excused), 0.1):
            model.changed.update(canvas.set_score(user, 0.25))

    def download(self, model):
        self.put({"class.zip": zipped(model.canvas.download(lambda file: zipped(WORK[model.kinds[file]][0])))})
        self.grade_term("class.zip", "--labs", model.name, "--times", model.canvas.url, "--yes",
                        status=3 if model.overwritten() else 0)
        model.graded, model.known_extensions = dict(model.submitted), dict(model.extensions)
        model.attempts = {user: len(model.canvas.history[user]) for user in model.graded}

    def expected_holds(self, model, confirmed):
        """Maps each user to words from the reason."""
        users = set(model.graded) - model.canvas.excused
        holds = {} if confirmed else {
            **{user: "extensions" for user in users
               if model.kept(user, model.extensions) != model.kept(user, model.known_extensions)},
            **{user: "later attempts" for user in users if model.submitted[user] != model.graded[user]},
            **{user: "changed scores" for user in users & model.changed}}
        groups = {user: "whole group" for user in users if model.together and holds.keys() & model.team(user)}
        return {**groups, **holds, **{user: "excused" for user in model.graded if user not in users}}

    def push(self, model, *words):
        canvas, holds = model.canvas, self.expected_holds(model, "--yes" in words)
        before, excused = dict(canvas.scores), set(canvas.excused)
        said = self.grade_term("--labs", model.name, "--push", canvas.url, *words,
                               status=3 if set(holds.values()) - {"excused"} else 0)
        self.assertEqual(canvas.excused, excused)
        for user in self.users:
            if user in holds:
                self.assertRegex(said, rf"{holds[user]}.*\n  (Held back|Left out): .*({user}|more)")
            if user in holds or user not in model.graded:
                self.assertEqual(canvas.scores.get(user), before.get(user))
                continue
            model.changed.discard(user)
            model.pushed[user] = model.score(user)
            self.assertEqual(canvas.scores[user], model.pushed[user], (model.name, user))
            [page], [comment] = canvas.pages(user), canvas.comments[user]
            self.check_page(model, user, page, model.pushed[user])
            self.assertEqual(comment["attempt"], model.attempts[user])
        self.assertEqual([user for user in self.users if user not in model.graded and canvas.pages(user)], [])

    def regrade_in_canvas(self, model):
        """A group that is graded together is known by its first member."""
        self.regrade(model, lambda user: model.team(user)[0] if model.together else user,
                     lambda user: model.team(user) if model.together else [user])

    def join_emailed_work(self, model):
        """A student without a submission in Canvas sends a folder under another name."""
        user = self.users[0]
        self.put({f"emailed/other-{user}": GOOD, "times.csv": f"student,days\nother-{user},1\n"})
        self.grade_term(f"emailed/other-{user}", "--labs", model.name, "--times", "times.csv", "--yes")
        self.grade_term("--join", f"other-{user},{user}")
        self.grade_term("--labs", model.name, "--push", model.canvas.url, status=(0, 3))
        self.assertEqual(model.canvas.scores[user], POINTS * 0.9)

    def test_terms(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.begin(seed)
                for model in self.open("two", self.new_groups(1), False), self.open("three", self.new_groups(11), True):
                    self.play(model)
                self.users, everyone = self.users[1:], self.users
                model = self.open("one", None, False)
                self.play(model)
                model.canvas.history[everyone[0]], self.users = [], everyone
                self.join_emailed_work(model)

    def play(self, model):
        for number in range(ROUNDS):
            self.events(model, 0.3 if number else 1)
            self.download(model)
            self.regrade_in_canvas(model)
            self.events(model, 0.2)
            self.push(model)
        self.download(model)
        self.push(model, "--yes")


class MoodleTerm(PlatformTerm):
    def play(self, name, groups, release, addresses):
        model = Model(name, self.users, groups)
        numbers = self.random.sample(range(1, 4 * STUDENTS), STUDENTS)
        site = Moodle(dict(zip(self.users, numbers)), groups, release, POINTS, model.time(0))
        site.addresses.update(addresses)
        for number in range(ROUNDS):
            for user, hours, kind in self.submissions(model, 0.3 if number else 1):
                site.submit(user, model.time(hours), WORK[kind][0])
            for user in self.some(self.users, 0.25):
                for member in model.team(user) if release == "before 4.1" else [user]:  # each has a copy of their own
                    model.extensions[member] = max(model.extensions.get(user, 0), 48)
                    site.extensions[member] = model.time(model.extensions[member])
            download = f"{self.out}-{name}-{number}"
            self.put({download: site.download(), "sheet.csv": site.worksheet()})
            self.grade_term(download, "--labs", name, "--roster", "sheet.csv", "--yes")
            model.graded = dict(model.submitted)
            self.upload(model, site)
            self.regrade(model, site.addresses.get, lambda user: [user])
            self.upload(model, site)
        return model, site

    def upload(self, model, site):
        said, archive = self.grade_term("--labs", model.name), self.folder / self.out / "moodle-feedback.zip"
        site.feedback, site.scores = {}, {}
        too_high = [user for user in model.graded if model.score(user) > POINTS]
        for user in too_high:
            self.assertIn(f"Moodle will skip the score of Student {user}", said)
        site.upload_worksheet(self.folder / self.out / "moodle-worksheet.csv")
        self.assertEqual(site.scores, {user: model.score(user) for user in model.graded if user not in too_high})
        if archive.exists():
            site.upload_feedback(archive)
        for user in self.users:
            for page in site.pages(user):
                self.check_page(model, user, page, model.score(user))
            if not site.pages(user) and site.downloads_by == site.uploads_by:
                self.assertRegex(said, f'zip was not written|no page for the group "Team {model.groups[user]}"')

    def test_terms(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.begin(seed)
                release, user = list(RELEASES)[(seed + 1) % 3], self.random.choice(self.users)
                played = [self.play("one", None, release, {}),
                          self.play("two", self.new_groups(self.random.choice([1, 500])), release,
                                    {user: f"new{user}@example.org"})]
                self.grade_term("--join", f"s{user}@example.org,new{user}@example.org")
                for model, site in played:
                    self.upload(model, site)


if __name__ == "__main__":
    main()
