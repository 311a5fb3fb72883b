"""Generated terms of two assignments, with teams, manual points, absences and extensions, on each platform.

The instructor follows the manual's steps, has some of the HABITS, and does what dlab's output advises. After every
command, `check_promises` compares the gradebook's files with the model:

1. Nothing that a person entered is silently replaced.
2. A held score never looks final.
3. Graded work keeps its owners.
4. What dlab does not know is neither zero nor full marks.

After each step, the platform must have the scores too. Times are hours after an assignment's due date."""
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
HABITS = ("several files", "postponed hold", "repeated command", "one download")


def address(user):
    return f"s{user}@example.org"


class Assignment:
    """A team is a tuple of users; so is a student who works alone."""

    def __init__(self, name, days_ago, chance):
        self.name, self.due, self.random = name, NOW - datetime.timedelta(days=days_ago), chance
        self.events = {event for event in EVENTS + HABITS if chance.random() < 0.6}
        users = chance.sample(USERS, len(USERS))
        sizes = chance.sample([2, 2, 2, 1, 1], 5) if "teams" in self.events else [1] * len(users)
        self.teams = [tuple(users[sum(sizes[:i]):][:size]) for i, size in enumerate(sizes)]
        self.absent, self.latecomer, self.waiting, self.extended = self.teams[:4]
        self.extensions = {team[-1]: hours for team, hours, event in (
            (self.waiting, RUNNING_HOURS, "running extension"), (self.extended, 48, "team's extension"))
            if event in self.events}
        self.work, self.marks, self.excused, self.zeros, self.scores = {}, {}, set(), set(), {}
        self.adjustments = {}  # maps each user to the points for each reason
        self.unseen = {}       # maps a team to a better attempt that was in no download
        self.reworded = ()     # the team whose penalty has a new reason, until the instructor says what that means
        self.timed = set()     # the teams whose time the instructor has given
        self.grouped_as = self
        self.postpones = "postponed hold" in self.events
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
            tested = POINTS * (files["dlab.json"] == GOOD["dlab.json"]) * (10 - days) / 10
            return max(0, tested + self.marks.get(user, 0) + sum(self.adjustments.get(user, {}).values()))
        if self.extension(team) == RUNNING_HOURS:
            return "not due"
        return 0 if user in self.zeros else "missing"


class WholeTerm:
    """A platform whose teams are a Group column of the roster."""
    has_times, knows_teams, has_extensions, has_excuses = True, True, False, False
    lists_attempts, takes_extra_credit = False, True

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

    def regroup(self, a, later):
        """From now on, the roster of `a` has the teams of a later assignment."""
        a.grouped_as = later

    def close(self, a):
        """Ends what `open` has started."""

    def group_cell(self, a, user):
        """Without teams, the column may have sections, whose members work alone."""
        a = a.grouped_as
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
        lines = ["course: 1", "timezone: UTC", "late: 10% per day", *["attempt: best"] * self.lists_attempts]
        for a in self.assignments:
            lines += [f"assignment: {a.name}", "lab: echo", "parts: one", f"points: {POINTS}", f"due: {a.due:%F %R}"]
            lines += [f"manual: report {REPORT}"] * ("manual points" in a.events)
            lines += ["teams: yes"] * ("own copies" in a.events and "teams" in a.events)
            lines += ["teams: no"] * ("sections" in a.events and "teams" not in a.events)
            lines += [f"extension: {self.id_of(user)} +{hours} hours" for user, hours in a.extensions.items()
                      if not self.extends_on_platform(a)]
        return "\n".join(lines) + "\n"

    def run(self, *words):
        """The instructor returns the tests' points before the reports are marked, and means a bonus as extra credit."""
        [a] = [a for a in self.assignments if a.name == words[words.index("--labs") + 1]]
        words += ("--confirm", "missing-points") * ("manual points" in a.events and not a.marks)
        words += ("--confirm", "other-maximum") * bool(a.adjustments)
        said = self.test.dlab(*words, status=(0, 2, 3))
        if self.test.status == 2:  # a small class may happen to hand in the last assignment's files again
            self.test.assertRegex(said, r"(\d+) of its \1 submissions were graded for .* add --yes")
            said = self.test.dlab(*words, "--yes", status=(0, 3))
        self.log.append(f"$ dlab grade {shlex.join(words)}\n{said}")
        self.check_promises(words[words.index("--labs") + 1], said)
        return said

    def give_times(self, a, said, command):
        held = re.search(r"^ *Held back: (.*)\n.*dlab grade .*--times ", said, re.M)[1]
        teams = [team for team in a.work if re.search("|".join([*map(str, team), f"team{a.group(team)}"]), held)]
        self.require(set(teams) <= self.may_hold(a), f"a needless hold of {teams}")
        self.holds += len(teams)
        a.timed.update(teams)
        if "late.days" in said:
            self.rubric_days.update({self.id_of(team[0]): math.ceil(a.work[team][0] / 24) for team in teams})
            self.test.put({"course/grade.json": json.dumps({"late": {"days": self.rubric_days}})})
            return self.run("--labs", a.name)
        self.test.put({"FILE": "student,submitted\n" + "".join(
            f"{self.id_of(team[0])},{a.time(a.work[team][0])}\n" for team in teams)})
        return self.run(*shlex.split(command))

    def withdraw_old_reason(self, a):
        team, a.reworded = a.reworded, ()
        self.holds += 1
        return self.run(*self.put_adjustments(a, "withdrawn.csv", team, "withdrawn", "copied"), "--labs", a.name)

    def settle_holds(self, a, said):
        if found := re.search(r"dlab grade (.*--times FILE.*)$", said, re.M):
            said = self.give_times(a, said, found[1])
        if a.reworded:
            said = self.withdraw_old_reason(a)
        if any(set(team) - a.excused for team in a.unseen):
            self.holds += 1
            unseen, a.unseen = a.unseen, {}
            a.work.update(unseen)
            said = self.run(*self.fetch_attempt(a, said), "--labs", a.name, *self.options(a))
        return said

    def follow_advice(self, a, said):
        if not a.postpones:
            said = self.settle_holds(a, said)
        if found := re.search(r"To give them 0: dlab grade (.*)$", said, re.M):
            a.zeros |= {int(re.search(r"10\d", row["student"])[0]) for row in self.test.rows("missing.csv")}
            self.run(*shlex.split(found[1]))
        self.require(a.postpones or self.test.status == 0, "a needless hold")

    def step(self, a, *words):
        self.follow_advice(a, self.run(*words, "--course", "course", "--labs", a.name, *self.options(a)))
        before = dict(a.scores)
        self.deliver(a)
        self.check(before, a)

    def put_download(self, a, files):
        shutil.rmtree(self.test.folder / self.folder(a), ignore_errors=True)
        self.test.put({self.folder(a): files})
        a.last_download = files
        return [self.folder(a), *self.download_options(a)]

    def grade_download(self, a):
        self.step(a, *self.put_download(a, self.download(a)))

    def download_options(self, a):
        return []

    def platform_options(self, a):
        """What a run without a download needs to read the platform."""
        return []

    def excuse_someone(self, a):
        user = self.random.choice(USERS)
        a.excused.add(user)
        self.excuse(a, user)
        if not (self.has_excuses and "excuse on the platform" in a.events):
            self.test.put({"excuse.csv": f"student,item,points,reason\n{self.id_of(user)},excused,,illness\n"})
            self.step(a, "--adjust", "excuse.csv")
        elif "one download" in a.events:
            self.step(a, *self.platform_options(a))

    def enter_marks(self, a):
        """The manual says to enter 0 for a missing report."""
        for team in a.teams:
            a.marks.update(dict.fromkeys(team, self.random.randint(1, REPORT) * (team in a.work)))
        a.marks.update(dict.fromkeys(a.excused, 0))
        self.test.put({"marks.csv": f"Student,Report ({REPORT})\n" + "".join(
            f"{self.id_of(user)},{mark}\n" for user, mark in a.marks.items())})
        self.step(a, "--adjust", "marks.csv")

    def put_adjustments(self, a, file, team, points, reason):
        team = [user for user in team if user not in a.excused]
        for user in team:
            a.adjustments.setdefault(user, {})[reason] = 0 if points == "withdrawn" else points
        self.test.put({file: "student,points,reason\n" + "".join(
            f"{self.id_of(user)},{points},{reason}\n" for user in team)})
        return ["--adjust", file]

    def adjust_in_several_files(self, a):
        """A penalty and a bonus. Then the penalty is corrected, withdrawn or reworded."""
        team, penalty = self.random.choice(list(a.work)), f"{a.name}-penalty.csv"
        self.step(a, *self.put_adjustments(a, penalty, team, -3, "copied"))
        self.step(a, *self.put_adjustments(a, "bonus.csv", team, 1, "found a mistake"))
        points = self.random.choice([-2, "withdrawn", None, None])
        if points:
            self.step(a, *self.put_adjustments(a, "appeal.csv", team, points, "copied"), "--confirm", "merge-conflict")
        else:
            a.reworded = team
            self.step(a, *self.put_adjustments(a, penalty, team, -4, "did not credit a source"))

    def hand_in_twice(self, a, team):
        """The first attempt is punctual and right."""
        a.submit(team, -40)
        a.work[team] = -40, {**GOOD, "echo.py": f"{ECHO}# first attempt at {a.name} by {team}\n"}
        a.unseen[team] = a.work[team]
        self.upload(a, team)
        self.hand_in(a, team, 30)

    def play_assignment(self, a):
        self.open(a)
        self.graded.append(a)
        downloads_once = "one download" in a.events
        later = {a.latecomer: 60} if "latecomer" in a.events else {}
        for team in a.teams:
            hours = 30 if team == a.extended else self.random.choice([-30, -2, 5, 30])
            if team == a.waiting and "running extension" in a.events:
                later.update({team: 100} if "extension used in time" in a.events else {})
            elif team == a.teams[4] and downloads_once and self.lists_attempts:
                self.hand_in_twice(a, team)
            elif team != a.absent and team not in later:
                self.hand_in(a, team, hours if self.has_times else -2)
        if downloads_once:
            for team in list(later):
                self.hand_in(a, team, later.pop(team) if self.has_times else -2)
            later.clear()
        self.grade_download(a)
        if "excuse" in a.events:
            self.excuse_someone(a)
        for team, hours in later.items():
            self.hand_in(a, team, hours)
        if not downloads_once:
            self.grade_download(a)
        if "manual points" in a.events:
            self.enter_marks(a)
        if "several files" in a.events:
            self.adjust_in_several_files(a)

    def repeat_old_commands(self, a, later):
        """The old download and penalties, with today's roster."""
        self.regroup(a, later)
        self.step(a, *self.put_download(a, a.last_download))
        if "several files" in a.events:
            self.step(a, "--adjust", f"{a.name}-penalty.csv")

    def play(self):
        for name in "grades", "course", "saved-one", "saved-two":
            shutil.rmtree(self.test.folder / name, ignore_errors=True)
        self.test.put({"course/course.txt": self.course()})
        try:
            for a in self.assignments:
                self.play_assignment(a)
            for a in self.assignments:
                if a.postpones:
                    a.postpones = False
                    self.step(a)
            if "repeated command" in self.assignments[0].events:
                self.repeat_old_commands(*self.assignments)
            self.require(not re.search("Held back|Still held", self.run("--labs", "one")),
                         "the term is not ready to close")
            self.check()
        finally:
            for a in self.graded:
                self.close(a)

    # --- what must hold ---

    def require(self, condition, problem):
        self.test.assertTrue(condition, "\n".join([problem, *self.log[-3:]]))

    def students(self):
        rows = {int(re.search(r"10\d", row["student"])[0]): row for row in self.test.rows("term.csv")}
        self.require(sorted(rows) == USERS and len(self.test.rows("term.csv")) == len(USERS), "other students")
        return rows

    def expected(self, a, user, shown):
        """A score must be held while a question about it is open, and may be held while its time is unknown."""
        team, cell = a.team_of(user), a.expected(user)
        is_in_question = team == a.reworded or team in a.unseen
        lacks_time = team in self.may_hold(a) - a.timed and team in a.work and shown == "held"
        return "held" if cell != "excused" and (is_in_question or lacks_time) else cell

    def check_report(self, user, row, cells):
        if not row["folder"]:
            self.require(all(isinstance(cell, str) for cell in cells), f"{user} has no report")
            return
        page = self.test.output(f"students/{row['folder']}/index.html")
        zeros = [a for a, cell in zip(self.graded, cells) if a.team_of(user) not in a.work and user in a.zeros]
        self.require(page.count("not submitted when") <= len(zeros), f"the report of {user} calls work missing")
        if self.has_excuses and "excused" in cells:  # a report still shows work that the platform has excused
            return
        self.require(("Provisional" in page) == ("held" in cells), f"the report of {user} is wrong about a hold")
        score = json.loads(self.test.output(f"students/{row['folder']}/results.json"))["score"]
        self.require("held" in cells or score == float(row["total"]), f"the report of {user} has {score} points")

    def check_student(self, user, row):
        cells = [self.expected(a, user, row[a.name]) for a in self.graded]
        shown = [row[a.name] for a in self.graded] + [row["total"], row["of"]]
        total = "" if "held" in cells else sum(cell for cell in cells if not isinstance(cell, str))
        possible = sum(a.maximum for a, cell in zip(self.graded, cells) if cell not in ("excused", "not due"))
        right = [cell if isinstance(cell, str) else f"{cell:g}" for cell in [*cells, total, possible]]
        self.require(shown == right, f"term.csv has {shown} for {user}, not {right}")
        self.check_report(user, row, cells)

    def check_hold(self, a, user, row, is_exported, said):
        [entry] = [entry for entry in self.test.rows("grades.csv") if entry["submission"] == row["folder"]]
        self.require(entry[a.name] == entry["total"] == "" and re.search(rf"{a.name} [\d.]+ \([a-z]", entry["held"]),
                     f"grades.csv has {entry}")
        self.require("(held)" in self.test.output("index.html"), "the class's page marks no hold")
        if not is_exported:
            self.require(re.search(rf"(?m)^{a.name}: .*\n *Still held: .*{user}", said), f"{user} is not recalled")
        for file in ("canvas.csv", "moodle.csv", "moodle-worksheet.csv") * is_exported:
            text = self.test.output(file) if (self.test.folder / "grades" / file).exists() else ""
            self.require(not re.search(rf"\bs?{user}\b", text), f"{file} has the held score of {user}")

    def check_promises(self, exported, said):
        """The model adds up what was entered, keeps each assignment's teams, and knows what the files do not show."""
        rows = self.students()
        for user, row in rows.items():
            self.check_student(user, row)
        held = [(a, user) for a in self.graded for user, row in rows.items() if row[a.name] == "held"]
        for a, user in held:
            self.check_hold(a, user, rows[user], a.name == exported, said)
        self.require(self.test.status == 3 * any(a.name == exported for a, _ in held), "the exit status is wrong")

    def check(self, before=None, delivered=None):
        """`before` has the platform's scores before the last step, which was about `delivered`."""
        self.require("share code" not in self.log[-1], "teammates were compared with each other")
        for user, row in self.students().items():
            for a in self.graded:
                cell, sent = self.expected(a, user, row[a.name]), a.scores.get(user)
                right = None if isinstance(cell, str) else cell
                if cell == "held" or (not self.takes_extra_credit and (right or 0) > a.maximum):
                    right = before.get(user) if a is delivered else sent
                self.require(cell != "missing" and sent == right, f"{user} got {sent} in {a.name}: {cell}")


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

    def download_options(self, a):
        """The instructor makes the first download right after the deadline."""
        is_first, a.was_downloaded = not hasattr(a, "was_downloaded"), True
        return ["--confirm", "unknown-time"] * is_first

    def may_hold(self, a):
        return set() if "one download" in a.events else {a.latecomer}


class GradescopeTerm(WholeTerm):
    knows_teams, lists_attempts = False, True

    def group_cell(self, a, user):
        return ""

    def upload(self, a, team):
        """The export's metadata lists the attempts in `a.unseen`."""

    def fetch_attempt(self, a, said):
        return self.put_download(a, self.download(a))

    def download(self, a):
        files = export("one", *[(" ".join(f"s{user}" for user in team), a.hours_after(DUE["one"], hours), work)
                                for team, (hours, work) in a.work.items()])
        metadata = re.sub(r"Pupil S(\n.*s(\d+)@)", r"Student \2\1", files["submission_metadata.yml"])
        for team, (hours, _) in a.unseen.items():
            head = f"submission_{list(a.work).index(team) + 1}:\n"
            metadata = metadata.replace(head, f"{head}  :history:\n  - :created_at: {a.time(hours)} Z\n")
        return {**files, "submission_metadata.yml": metadata}


class MoodleTerm(WholeTerm):
    has_extensions, takes_extra_credit = True, False

    def open(self, a):
        groups = {user: a.teams.index(a.team_of(user)) + 1 for user in USERS} if "teams" in a.events else None
        release = "before 4.1" if "own copies" in a.events else self.random.choice(sorted(RELEASES))
        participants = {user: user + 1000 * len(self.graded) + 1000 for user in USERS}
        a.site = Moodle(participants, groups, release, a.maximum, a.due)
        a.site.scores = a.scores
        if self.extends_on_platform(a):
            a.site.extensions = {user: a.time(hours) for user, hours in a.extensions.items()}

    def hand_in(self, a, team, hours):
        a.submit(team, hours)
        a.site.submit(team[0], a.time(hours), a.work[team][1])

    def regroup(self, a, later):
        """Moodle keeps work with its group, and lists it for today's members."""
        if a.site.groups and later.site.groups:
            work = {a.site.groups[user]: work for user, work in a.site.work.items()}
            a.site.groups = later.site.groups
            a.site.work = {user: work[group] for user, group in a.site.groups.items() if group in work}

    def download(self, a):
        return a.site.download()

    def roster(self, a):
        return a.site.worksheet()

    def deliver(self, a):
        for row in self.test.rows("moodle-worksheet.csv"):
            is_announced = f"Moodle will skip the score of {row['Full name']}" in self.log[-1]
            self.require(is_announced == (float(row["Grade"]) > a.maximum), f"the warning is wrong about {row}")
        a.site.upload_worksheet(self.test.folder / "grades/moodle-worksheet.csv")


class CanvasTerm(WholeTerm):
    """With a token, and no roster."""
    has_extensions = has_excuses = lists_attempts = True

    def open(self, a):
        groups = {user: a.group(team) for team in a.teams for user in team if a.group(team)}
        a.canvas = Canvas({user: [] for user in USERS}, groups=groups, name=a.name, points_possible=a.maximum,
                          due_at=f"{a.due:%FT%H:%M:59Z}",
                          grade_group_students_individually="own copies" in a.events)
        a.uploads, a.scores = {}, a.canvas.scores
        if self.extends_on_platform(a):
            a.canvas.overrides = {user: f"{a.time(hours):%FT%H:%M:59Z}" for user, hours in a.extensions.items()}

    def close(self, a):
        a.canvas.close()

    def hand_in(self, a, team, hours):
        a.submit(team, hours)
        self.upload(a, team)

    def upload(self, a, team):
        hours, files = a.work[team]
        upload = 5000 + 1000 * len(self.graded) + 200 + len(a.uploads)
        a.uploads[upload] = files
        a.canvas.submit(team[0], f"{a.time(hours):%FT%TZ}", upload)

    def fetch_attempt(self, a, said):
        self.test.put({f"saved-{a.name}/{name}_lab.zip": zipped(a.uploads[int(upload)])
                       for name, upload in re.findall(r"as (\w+_(\d+))_FILE", said)})
        return [f"saved-{a.name}", *self.download_options(a)]

    def platform_options(self, a):
        return self.download_options(a) and ["--push", a.canvas.url]

    def excuse(self, a, user):
        a.canvas.excuse(user)

    def id_of(self, user):
        return f"s{user}"

    def download(self, a):
        return a.canvas.download(lambda upload: zipped(a.uploads[upload]))

    def download_options(self, a):
        return ["--times", a.canvas.url]

    def options(self, a):
        return []

    def deliver(self, a):
        self.run("--labs", a.name, "--push", a.canvas.url)


class CanvasFilesTerm(CanvasTerm):
    has_extensions = lists_attempts = False

    def download_options(self, a):
        return []

    def options(self, a):
        header, points, *rows = a.canvas.gradebook().splitlines()
        rows = [f"{row},{self.group_cell(a, user)}" for user, row in zip(USERS, rows)]
        self.test.put({"roster.csv": "\n".join([f"{header},Group", f"{points},", *rows, ""])})
        return ["--roster", "roster.csv"]

    def may_hold(self, a):
        return {team for team, (hours, _) in a.work.items() if hours > 0}

    def deliver(self, a):
        for row in self.test.rows("canvas.csv")[1:]:
            a.canvas.set_score(int(row["ID"]), float(row[a.name]))


PLATFORMS = (CanvasTerm, CanvasFilesTerm, MoodleTerm, GradescopeTerm, ClassroomTerm, BlackboardTerm)
