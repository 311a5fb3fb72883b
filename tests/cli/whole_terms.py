"""Generated terms of two assignments, with teams, manual points, absences and extensions, on each platform.

The instructor follows the manual's steps, and then does what dlab's output advises. After each step, the model says
what term.csv, the students' reports and the platform must show. Times are hours after an assignment's due date."""
import datetime
import json
import math
import random
import re
import shlex
import shutil

from canvas_server import Canvas
from class_fixtures import zipped
from moodle_site import RELEASES, Moodle
from term_fixtures import BROKEN, DUE, ECHO, GOOD, blackboard, export

USERS, POINTS, REPORT = list(range(101, 109)), 10, 5
NOW = datetime.datetime.now(datetime.timezone.utc).replace(tzinfo=None, second=0, microsecond=0)
RUNNING_HOURS = 60 * 24
EVENTS = ("teams", "manual points", "latecomer", "running extension", "extension used in time", "team's extension",
          "excuse", "excuse on the platform", "extension on the platform", "sections", "own copies")


def address(user):
    return f"s{user}@example.org"


class Assignment:
    """A team is a tuple of users; so is a student who works alone."""

    def __init__(self, name, days_ago, chance):
        self.name, self.due, self.random = name, NOW - datetime.timedelta(days=days_ago), chance
        self.events = {event for event in EVENTS if chance.random() < 0.6}
        users = chance.sample(USERS, len(USERS))
        sizes = chance.sample([2, 2, 2, 1, 1], 5) if "teams" in self.events else [1] * len(users)
        self.teams = [tuple(users[sum(sizes[:i]):][:size]) for i, size in enumerate(sizes)]
        self.absent, self.latecomer, self.waiting, self.extended = self.teams[:4]
        self.extensions = {team[-1]: hours for team, hours, event in (
            (self.waiting, RUNNING_HOURS, "running extension"), (self.extended, 48, "team's extension"))
            if event in self.events}
        self.work, self.marks, self.excused, self.zeros, self.scores = {}, {}, set(), set(), {}
        self.maximum = POINTS + REPORT * ("manual points" in self.events)

    def time(self, hours):
        return self.due + datetime.timedelta(hours=hours)

    def hours_after(self, other_due, hours):
        return (self.time(hours) - other_due) / datetime.timedelta(hours=1)

    def team_of(self, user):
        return next(team for team in self.teams if user in team)

    def group(self, team):
        return self.teams.index(team) + 1 if len(team) > 1 else None

    def extension(self, team):
        return max(self.extensions.get(user, 0) for user in team)

    def submit(self, team, hours):
        code = {"echo.py": f"{ECHO}# {self.name} by {team}\n"}
        self.work[team] = hours, {**(BROKEN if self.random.random() < 0.5 else GOOD), **code}

    def expected(self, user):
        """The cell of term.csv."""
        team = self.team_of(user)
        if user in self.excused:
            return "excused"
        if team in self.work:
            hours, files = self.work[team]
            days = max(0, math.ceil((hours - self.extension(team)) / 24))
            return POINTS * (files["dlab.json"] == GOOD["dlab.json"]) * (10 - days) / 10 + self.marks.get(user, 0)
        if self.extension(team) == RUNNING_HOURS:
            return "not due"
        return 0 if user in self.zeros else "missing"


class WholeTerm:
    """A platform whose teams are a Group column of the roster."""
    has_times, knows_teams, has_extensions, has_excuses = True, True, False, False

    def __init__(self, test, seed):
        self.test, self.random = test, random.Random(f"{type(self).__name__} {seed}")
        self.assignments = [Assignment("one", 20, self.random), Assignment("two", 10, self.random)]
        self.graded, self.log, self.rubric_days, self.holds = [], [], {}, 0
        for a in self.assignments:
            if not self.knows_teams and "running extension" in a.events:
                a.extensions.update(dict.fromkeys(a.waiting, RUNNING_HOURS))

    # --- what differs between platforms ---

    def open(self, a):
        """Creates the assignment on the platform."""

    def hand_in(self, a, team, hours):
        a.submit(team, hours)

    def excuse(self, a, user):
        a.scores.pop(user, None)

    def group_cell(self, a, user):
        """Without teams, the column may have sections, whose members work alone."""
        if "teams" not in a.events:
            return f"section{user % 2}" * ("sections" in a.events)
        return f"team{a.group(a.team_of(user))}" * (len(a.team_of(user)) > 1)

    def authors(self, a):
        """The name of each submission, with its time and files."""
        for team, work in a.work.items():
            names = [f"s{user}" for user in team]
            for name in names if len(team) == 1 or "own copies" in a.events else [f"team{a.group(team)}"]:
                yield name, *work

    def roster(self, a):
        return "Name,Username,Email,Group\n" + "".join(
            f"Student {user},s{user},{address(user)},{self.group_cell(a, user)}\n" for user in USERS)

    def options(self, a):
        self.test.put({"roster.csv": self.roster(a)})
        return ["--roster", "roster.csv"]

    def folder(self, a):
        return "class"

    def id_of(self, user):
        return address(user)

    def may_hold(self, a):
        """The teams whose time dlab cannot know, although it could change their score."""
        return set()

    def deliver(self, a):
        for row in self.test.rows("moodle.csv"):
            a.scores[int(row["Email address"][1:4])] = float(row[a.name])

    # --- the instructor ---

    def extends_on_platform(self, a):
        return self.has_extensions and "extension on the platform" in a.events

    def course(self):
        lines = ["course: 1", "timezone: UTC", "late: 10% per day"]
        for a in self.assignments:
            lines += [f"assignment: {a.name}", "lab: echo", "parts: one", f"points: {POINTS}", f"due: {a.due:%F %R}"]
            lines += [f"manual: report {REPORT}"] * ("manual points" in a.events)
            lines += [f"extension: {self.id_of(user)} +{hours} hours" for user, hours in a.extensions.items()
                      if not self.extends_on_platform(a)]
        return "\n".join(lines) + "\n"

    def run(self, *words):
        said = self.test.dlab(*words, status=(0, 2, 3))
        if self.test.status == 2:  # a small class may happen to hand in the last assignment's files again
            self.test.assertRegex(said, r"(\d+) of its \1 submissions were graded for .* add --yes")
            said = self.test.dlab(*words, "--yes", status=(0, 3))
        self.log.append(f"$ dlab grade {shlex.join(words)}\n{said}")
        return said

    def give_times(self, a, said, command):
        held = re.search(r"^ *Held back: (.*)$", said, re.M)[1]
        teams = [team for team in a.work if re.search("|".join([*map(str, team), f"team{a.group(team)}"]), held)]
        self.require(set(teams) <= self.may_hold(a), f"a needless hold of {teams}")
        self.holds += len(teams)
        if "late.days" in said:
            self.rubric_days.update({self.id_of(team[0]): math.ceil(a.work[team][0] / 24) for team in teams})
            self.test.put({"course/grade.json": json.dumps({"late": {"days": self.rubric_days}})})
            return self.run("--labs", a.name)
        self.test.put({"FILE": "student,submitted\n" + "".join(
            f"{self.id_of(team[0])},{a.time(a.work[team][0])}\n" for team in teams)})
        return self.run(*shlex.split(command))

    def follow_advice(self, a, said):
        if found := re.search(r"dlab grade (.*--times .*)$", said, re.M):
            said = self.give_times(a, said, found[1])
        if found := re.search(r"To give them 0: dlab grade (.*)$", said, re.M):
            a.zeros |= {int(re.search(r"10\d", row["student"])[0]) for row in self.test.rows("missing.csv")}
            said = self.run(*shlex.split(found[1]))
        self.require(self.test.status == 0, "a needless hold")

    def step(self, a, *words):
        self.follow_advice(a, self.run(*words, "--course", "course", "--labs", a.name, *self.options(a)))
        self.deliver(a)
        self.check()

    def grade_download(self, a):
        shutil.rmtree(self.test.folder / self.folder(a), ignore_errors=True)
        self.test.put({self.folder(a): self.download(a)})
        self.step(a, self.folder(a), *self.download_options(a))

    def download_options(self, a):
        return []

    def excuse_someone(self, a):
        user = self.random.choice(USERS)
        a.excused.add(user)
        self.excuse(a, user)
        if not (self.has_excuses and "excuse on the platform" in a.events):
            self.test.put({"excuse.csv": f"student,item,points,reason\n{self.id_of(user)},excused,,illness\n"})
            self.step(a, "--adjust", "excuse.csv")

    def enter_marks(self, a):
        """The manual says to enter 0 for a missing report."""
        for team in a.teams:
            a.marks.update(dict.fromkeys(team, self.random.randint(1, REPORT) * (team in a.work)))
        self.test.put({"marks.csv": f"Student,Report ({REPORT})\n" + "".join(
            f"{self.id_of(user)},{mark}\n" for user, mark in a.marks.items())})
        self.step(a, "--adjust", "marks.csv")

    def play_assignment(self, a):
        self.open(a)
        self.graded.append(a)
        later = {a.latecomer: 60} if "latecomer" in a.events else {}
        for team in a.teams:
            hours = 30 if team == a.extended else self.random.choice([-30, -2, 5, 30])
            if team == a.waiting and "running extension" in a.events:
                later.update({team: 100} if "extension used in time" in a.events else {})
            elif team != a.absent and team not in later:
                self.hand_in(a, team, hours if self.has_times else -2)
        self.grade_download(a)
        if "excuse" in a.events:
            self.excuse_someone(a)
        for team, hours in later.items():
            self.hand_in(a, team, hours)
        self.grade_download(a)
        if "manual points" in a.events:
            self.enter_marks(a)

    def play(self):
        for name in "grades", "course":
            shutil.rmtree(self.test.folder / name, ignore_errors=True)
        self.test.put({"course/course.txt": self.course()})
        for a in self.assignments:
            self.play_assignment(a)
        self.run("--labs", "one")  # recomputing changes nothing
        self.check()

    # --- what must hold ---

    def require(self, condition, problem):
        self.test.assertTrue(condition, "\n".join([problem, *self.log[-3:]]))

    def check_report(self, user, row, cells):
        if not row["folder"]:
            self.require(all(isinstance(cell, str) for cell in cells), f"{user} has no report")
            return
        page = self.test.output(f"students/{row['folder']}/index.html")
        zeros = [a for a, cell in zip(self.graded, cells) if a.team_of(user) not in a.work and user in a.zeros]
        self.require(page.count("not submitted when") <= len(zeros), f"the report of {user} calls work missing")
        if not (self.has_excuses and "excused" in cells):  # a report still shows work that the platform has excused
            score = json.loads(self.test.output(f"students/{row['folder']}/results.json"))["score"]
            self.require(score == float(row["total"]), f"the report of {user} has {score} points")

    def check_student(self, user, row):
        cells = [a.expected(user) for a in self.graded]
        shown = [row[a.name] for a in self.graded] + [row["total"], row["of"]]
        total = sum(cell for cell in cells if not isinstance(cell, str))
        possible = sum(a.maximum for a, cell in zip(self.graded, cells) if cell not in ("excused", "not due"))
        right = [cell if isinstance(cell, str) else f"{cell:g}" for cell in [*cells, total, possible]]
        self.require(shown == right and "missing" not in right, f"term.csv has {shown} for {user}, not {right}")
        for a, cell in zip(self.graded, cells):
            sent = a.scores.get(user)
            self.require(sent == (None if isinstance(cell, str) else cell), f"{user} got {sent} in {a.name}: {cell}")
        self.check_report(user, row, cells)

    def check(self):
        rows = {int(re.search(r"10\d", row["student"])[0]): row for row in self.test.rows("term.csv")}
        self.require(sorted(rows) == USERS and len(self.test.rows("term.csv")) == len(USERS), "other students")
        self.require("share code" not in self.log[-1], "teammates were compared with each other")
        for user, row in rows.items():
            self.check_student(user, row)


class BlackboardTerm(WholeTerm):
    def download(self, a):
        return {file: text for name, hours, work in self.authors(a) for file, text in blackboard(
            name, name.replace("s1", "Student 1"), a.hours_after(DUE["one"], hours), work).items()}


class ClassroomTerm(WholeTerm):
    has_times = False

    def folder(self, a):
        return f"{a.name}-submissions"

    def download(self, a):
        return {f"{a.name}-{name}": work for name, _, work in self.authors(a)}

    def roster(self, a):
        return "identifier,github_username,group\n" + "".join(
            f"{address(user)},s{user},{self.group_cell(a, user)}\n" for user in USERS)

    def may_hold(self, a):
        return {a.latecomer}


class GradescopeTerm(WholeTerm):
    knows_teams = False

    def group_cell(self, a, user):
        return ""

    def download(self, a):
        files = export("one", *[(" ".join(f"s{user}" for user in team), a.hours_after(DUE["one"], hours), work)
                                for team, (hours, work) in a.work.items()])
        metadata = re.sub(r"Pupil S(\n.*s(\d+)@)", r"Student \2\1", files["submission_metadata.yml"])
        return {**files, "submission_metadata.yml": metadata}


class MoodleTerm(WholeTerm):
    has_extensions = True

    def open(self, a):
        groups = {user: a.teams.index(a.team_of(user)) + 1 for user in USERS} if "teams" in a.events else None
        release = "before 4.1" if "own copies" in a.events else self.random.choice(sorted(RELEASES))
        participants = {user: user + 1000 * len(self.graded) + 1000 for user in USERS}
        self.site = Moodle(participants, groups, release, a.maximum, a.due)
        self.site.scores = a.scores
        if self.extends_on_platform(a):
            self.site.extensions = {user: a.time(hours) for user, hours in a.extensions.items()}

    def hand_in(self, a, team, hours):
        a.submit(team, hours)
        self.site.submit(team[0], a.time(hours), a.work[team][1])

    def download(self, a):
        return self.site.download()

    def roster(self, a):
        return self.site.worksheet()

    def deliver(self, a):
        self.site.upload_worksheet(self.test.folder / "grades/moodle-worksheet.csv")


class CanvasTerm(WholeTerm):
    """With a token, and no roster."""
    has_extensions = has_excuses = True

    def open(self, a):
        groups = {user: a.group(team) for team in a.teams for user in team if a.group(team)}
        self.canvas = Canvas({user: [] for user in USERS}, groups=groups, name=a.name, points_possible=a.maximum,
                             due_at=f"{a.due:%FT%H:%M:59Z}",
                             grade_group_students_individually="own copies" in a.events)
        self.uploads, a.scores = {}, self.canvas.scores
        if self.extends_on_platform(a):
            self.canvas.overrides = {user: f"{a.time(hours):%FT%H:%M:59Z}" for user, hours in a.extensions.items()}

    def play_assignment(self, a):
        try:
            super().play_assignment(a)
        finally:
            self.canvas.close()

    def hand_in(self, a, team, hours):
        a.submit(team, hours)
        upload = 5000 + 1000 * len(self.graded) + team[0]
        self.uploads[upload] = a.work[team][1]
        self.canvas.submit(team[0], f"{a.time(hours):%FT%TZ}", upload)

    def excuse(self, a, user):
        self.canvas.excuse(user)

    def id_of(self, user):
        return f"s{user}"

    def download(self, a):
        return self.canvas.download(lambda upload: zipped(self.uploads[upload]))

    def download_options(self, a):
        return ["--times", self.canvas.url]

    def options(self, a):
        return []

    def deliver(self, a):
        self.run("--labs", a.name, "--push", self.canvas.url)
        self.require(self.test.status == 0, "a needless hold")


class CanvasFilesTerm(CanvasTerm):
    has_extensions = False

    def download_options(self, a):
        return []

    def options(self, a):
        header, points, *rows = self.canvas.gradebook().splitlines()
        rows = [f"{row},{self.group_cell(a, user)}" for user, row in zip(USERS, rows)]
        self.test.put({"roster.csv": "\n".join([f"{header},Group", f"{points},", *rows, ""])})
        return ["--roster", "roster.csv"]

    def may_hold(self, a):
        return {team for team, (hours, _) in a.work.items() if hours > 0}

    def deliver(self, a):
        for row in self.test.rows("canvas.csv")[1:]:
            self.canvas.set_score(int(row["ID"]), float(row[a.name]))


PLATFORMS = (CanvasTerm, CanvasFilesTerm, MoodleTerm, GradescopeTerm, ClassroomTerm, BlackboardTerm)
