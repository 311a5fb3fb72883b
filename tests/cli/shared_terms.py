"""Generated terms in which dlab shares a platform's gradebook with people who also type into it.

The instructor imports every file that dlab offers. After every command and import, three properties hold:

1. cells: No cell on the platform changed that dlab did not grade, and the platform has every score that dlab did.
   A typed score is not overwritten, even if dlab once had the same one.
2. rows: Every entered row changed a score, was refused, is held, or repeats an earlier one. A row that adds nothing to
   a 0 may count after a resubmission, so dlab keeps it, and must say that it changes no score now.
3. files: Grading the latest files into a new gradebook gives the same final scores. The latest attempt counts, and
   there is no cutoff, so the course's rules do not depend on earlier attempts.

None of them needs a model of the scores. TERM_PROPERTIES="cells rows" checks only those."""
import collections
import datetime
import json
import os
import random
import re
import shutil

from importing_platforms import CanvasCourse, MoodleCourse
from term_fixtures import BROKEN

USERS, POINTS, REPORT = [101, 102, 103, 104], 10, 5
PROPERTIES = os.environ.get("TERM_PROPERTIES", "cells rows files").split()
TODAY = datetime.datetime.now(datetime.timezone.utc).replace(tzinfo=None, hour=23, minute=59, second=0, microsecond=0)
# In the order in which a new gradebook gets them. The last sheet with marks to be passed is then often the first.
FILES = ("marks-b.csv", "marks-a.csv", "zeros.csv", "additions.csv", "scores.csv", "excuses.csv")
# A node that starts much faster than Python.
GOOD = {"dlab.json": json.dumps({"labs": {"echo": {"run": ["sed", "-uEf", "echo.sed"]}}}), "echo.sed": r"""
s/"src":/"DEST":/; s/"dest":/"src":/; s/"DEST":/"dest":/
s/"type": ?"(\w+)"/"type":"\1_ok"/; s/"msg_id":/"in_reply_to":/
"""}
HEADER = "student,item,points,reason\n"


def is_number(cell):
    return re.fullmatch(r"[\d.]+", cell)


class Assignment:
    def __init__(self, name, days_ago, has_report):
        self.name, self.due, self.has_report = name, TODAY - datetime.timedelta(days=days_ago), has_report
        self.maximum, self.extensions = POINTS + REPORT * has_report, {}
        self.passed = {}                           # the latest download, roster and times that dlab was given
        self.entries = {file: {} for file in FILES}  # each maps a user, item and reason to the points
        self.confirmed = set()                     # hold codes
        self.seen_cells = {}                       # the platform's cells in that roster
        self.tested = None                         # the download that a new gradebook last got
        self.graded_again = None, {}                # the files that a new gradebook last got, and its cells

    def disputed(self, user):
        """Whether two sheets have different marks, so that the score depends on which the instructor chose."""
        marks = [self.entries[file].get((user, "report", "marked")) for file in FILES[:2]]
        return None not in marks and marks[0] != marks[1]


class SharedTerm:
    def __init__(self, test, seed):
        self.test, self.random = test, random.Random(f"shared {seed}")
        self.assignments = {name: Assignment(name, days_ago, self.random.random() < 0.5)
                            for name, days_ago in (("one", 30), ("two", 15))}
        self.platform = (CanvasCourse, MoodleCourse)[seed % 2](USERS, self.assignments)
        self.graded, self.log, self.cells, self.answered = [], [], {}, set()
        self.exported, self.versions, self.counts = [], 0, collections.Counter()

    def require(self, name, condition, problem):
        self.counts[name] += 1
        if name in PROPERTIES and not condition:
            self.test.fail("\n".join([f"property \"{name}\": {problem}", *self.log]))

    # --- dlab ---

    def put_course(self):
        lines = ["course: 1", "timezone: UTC", "late: 10% per day"]
        for a in self.assignments.values():
            lines += [f"assignment: {a.name}", "lab: echo", "parts: one", f"points: {POINTS}", f"due: {a.due:%F %R}",
                      *[f"manual: report {REPORT}"] * a.has_report,
                      *[f"extension: {self.platform.id_of(user)} +{days} days" for user, days in a.extensions.items()]]
        self.test.put({"course/course.txt": "\n".join(lines) + "\n"})

    def dlab(self, *words, out="grades"):
        said = self.test.dlab(*words, "--course", "course", "--out", out, status=(0, 2, 3))
        if self.test.status == 2 and "add --yes" in said:  # a small class can look like that of another assignment
            said = self.test.dlab(*words, "--course", "course", "--out", out, "--yes", status=(0, 2, 3))
        self.log.append(f"$ dlab grade {' '.join(words)} --out {out}\n{said}")
        return said

    def read_cells(self, out):
        rows = self.test.rows(f"../{out}/term.csv")
        users = [int(re.search(r"10\d", row["student"])[0]) for row in rows]
        self.test.assertEqual(sorted(users), USERS, "\n".join(self.log))
        return {(name, user): row[name] for user, row in zip(users, rows) for name in self.assignments if name in row}

    def put_inputs(self, a, *kinds):
        """Writes the latest files of these kinds, and returns the words that pass them."""
        words = []
        for kind, option in ("download", []), ("roster", ["--roster"]), ("times", ["--times"]):
            if kind in kinds and a.passed.get(kind):
                path = f"{a.name}-{kind}{'.csv' * bool(option)}"
                shutil.rmtree(self.test.folder / path, ignore_errors=True)
                self.test.put({path: a.passed[kind]})
                words += [*option, path]
        return words

    def put_entries(self, a, file, rows):
        path = f"{a.name}-{file}"
        self.test.put({path: HEADER + "".join(f"{self.platform.id_of(user)},{item},{points},{reason}\n"
                                              for (user, item, reason), points in rows.items())})
        return ["--adjust", path]

    def export_roster(self, a):
        a.passed["roster"], a.seen_cells = self.platform.roster(a.name), dict(self.platform.cells[a.name])

    def run(self, assignments, *words):
        """Returns whether dlab has accepted the command."""
        self.said = self.dlab(*words, "--labs", ",".join(a.name for a in assignments))
        if self.test.status == 2:
            self.test.assertEqual(self.read_cells("grades"), self.cells, "\n".join(self.log))
            return False
        self.cells, self.exported = self.read_cells("grades"), assignments
        return True

    # --- the properties ---

    def import_files(self):
        """People can type between the export that dlab has read and the import."""
        if self.random.random() < 0.3:
            self.type_score()
        before = {(name, user): column.get(user) for name, column in self.platform.cells.items() for user in USERS}
        files = [path for pattern in self.platform.patterns for path in (self.test.folder / "grades").glob(pattern)]
        for path in files:
            self.platform.import_file(path, self.exported[0].name)
            self.log.append(f"imported {path.name}:\n{path.read_text()}")
            for (name, user), old in before.items():
                cell, now = self.cells.get((name, user), ""), self.platform.cells[name].get(user)
                self.require("cells", now == old or (is_number(cell) and now == float(cell)),
                             f"{path.name} changed {name} of {user} from {old} to {now}, but dlab has \"{cell}\"")
        for a in self.exported:
            for user in USERS:
                cell, now = self.cells[a.name, user], self.platform.cells[a.name].get(user)
                self.require("cells", not is_number(cell) or now == float(cell) or self.is_left_lower(a, user),
                             f"the platform has {now} in {a.name} of {user}, but dlab has {cell}")
                seen = a.seen_cells.get(user)
                self.require("cells", cell != "missing" or seen in (None, 0),
                             f"{a.name} of {user} is missing, although the platform had {seen}")

    def is_left_lower(self, a, user):
        """A lower score for late work may come from Canvas's late policy, which dlab leaves in place and reports."""
        return re.search(rf"{a.name}: Canvas has lowered .*\n.*{user}", self.said)

    def copy_tested_download(self, a):
        """Testing takes most of the time, so the new gradebooks start from one that has read only the download."""
        tested, fresh = self.test.folder / f"tested-{a.name}", self.test.folder / "fresh"
        if a.tested != a.passed["download"]:
            a.tested = a.passed["download"]
            shutil.rmtree(tested, ignore_errors=True)
            self.dlab(*self.put_inputs(a, "download"), "--labs", a.name, out=tested.name)
        shutil.rmtree(fresh, ignore_errors=True)
        shutil.copytree(tested, fresh)

    def grade_again(self, a):
        files = repr((a.passed, a.entries, a.due, a.extensions, sorted(a.confirmed)))
        if files == a.graded_again[0]:
            return a.graded_again[1]
        self.copy_tested_download(a)
        commands = [self.put_entries(a, file, rows) for file, rows in a.entries.items() if rows] or [[]]
        commands[0] += self.put_inputs(a, "roster", "times")
        # The new gradebook cannot know which of the platform's scores came from dlab.
        for code in sorted((a.confirmed - {"merge-conflict"}) | {"entered-in-canvas", "entered-in-moodle"}):
            commands[-1] += ["--confirm", code]
        for words in commands:
            self.dlab(*words, "--labs", a.name, out="fresh")
            if self.test.status == 2:  # a row had an effect when it was entered, but has none any more
                a.graded_again = files, {}
                self.counts["refused when graded again"] += 1
                return {}
        a.graded_again = files, self.read_cells("fresh")
        return a.graded_again[1]

    def compare_with_new_gradebook(self):
        for a in self.graded if "files" in PROPERTIES else ():
            for (name, user), fresh in self.grade_again(a).items():
                cell = self.cells[name, user]
                if cell != "held" and not (a.disputed(user) and (name, user) in self.answered):
                    self.require("files", cell == fresh, f"{name} of {user} is {cell}, but {fresh} in a new gradebook")

    def check(self):
        self.compare_with_new_gradebook()
        self.import_files()

    # --- what people do on the platform ---

    def hand_in(self, a, user):
        self.versions += 1
        hours = self.random.choice([-30, -2, 5, 30]) if a not in self.graded else 40 + self.versions
        files = {**self.random.choice([GOOD, GOOD, BROKEN]), "echo.py": f"# version {self.versions}\n"}
        self.platform.submit(a.name, user, a.due + datetime.timedelta(hours=hours), files)

    def type_score(self):
        name, user = self.random.choice(list(self.assignments)), self.random.choice(USERS)
        cell = self.random.choice([0.0, 6.25, 8.75, *["EX"] * self.platform.has_excuses])
        self.platform.cells[name][user] = cell
        self.log.append(f"typed {cell} into {name} of {user}")

    # --- what they do with dlab ---

    def grade_download(self, a):
        times = self.platform.times(a.name)
        a.passed["download"] = self.platform.download(a.name)
        a.passed["times"] = times and "student,submitted\n" + "".join(f"{who},{time}\n" for who, time in times)
        self.export_roster(a)
        self.test.assertTrue(self.run([a], *self.put_inputs(a, "download", "roster", "times")), self.said)

    def begin(self, a):
        for user in self.random.sample(USERS, self.random.choice([2, 3])):
            self.hand_in(a, user)
        self.graded.append(a)
        self.grade_download(a)

    def grade_late_work(self, a):
        self.hand_in(a, self.random.choice(USERS))
        self.grade_download(a)

    def read_platform(self, a):
        self.type_score()
        self.export_roster(a)
        self.run([a], *self.put_inputs(a, "roster"))

    def type_former_score(self, a):
        """After dlab has seen that its scores arrived, someone types full marks, or a score that dlab once had."""
        self.export_roster(a)
        self.run([a], *self.put_inputs(a, "roster"))
        former = {(user, float(cell)) for row in self.test.rows("changes.csv") if row["assignment"] == a.name
                  for user in USERS if str(user) in row["student"]
                  for cell in (row["from"].split(" ")[0], row["to"].split(" ")[0]) if is_number(cell)}
        choices = [sorted((user, points) for user, points in scores if points != a.seen_cells.get(user)
                          and self.cells[a.name, user] != f"{points:g}")
                   for scores in (former, {(user, float(a.maximum)) for user in USERS})]
        if not any(choices):
            return
        user, points = self.random.choice(choices[0] or choices[1])
        self.platform.cells[a.name][user] = points
        self.log.append(f"typed {points} into {a.name} of {user}")
        self.export_roster(a)
        self.run([a], *self.put_inputs(a, "roster"))
        cell = self.cells[a.name, user]  # a held score becomes final when the platform has the same one
        self.require("cells", not is_number(cell) or float(cell) == points or self.is_left_lower(a, user),
                     f"dlab would overwrite the typed {points} in {a.name} of {user}")

    def export_all(self, a):
        """Canvas's export has every assignment, but Moodle's worksheet has only one."""
        self.type_score()
        for other in self.graded if self.platform.has_excuses else ():
            self.export_roster(other)
        self.run(self.graded, *self.put_inputs(a, "roster") * self.platform.has_excuses)

    def extend(self, a):
        user, days = self.random.choice(USERS), self.random.randint(1, 3)
        if self.platform.has_extensions and user not in a.extensions and self.random.random() < 0.7:
            self.platform.sites[a.name].extensions[user] = a.due + datetime.timedelta(days=days)
        else:
            a.extensions[user] = days
            self.put_course()
        self.export_roster(a)
        self.run([a], *self.put_inputs(a, "roster"))

    def move_deadline(self, a):
        """The instructor may forget to move it in the course too. Canvas's files have no due date."""
        if not self.platform.has_extensions:
            return self.extend(a)
        site = self.platform.sites[a.name]
        site.due += datetime.timedelta(days=1)
        if self.random.random() < 0.5:
            a.due = site.due
            self.put_course()
        self.export_roster(a)
        return self.run([a], *self.put_inputs(a, "roster"))

    def enter(self, a, file, rows):
        """Adds rows to one of the staff's files, and passes it. If dlab refuses it, the rows are taken out again."""
        before, earlier = self.cells, [set(known.items()) for known in a.entries.values()]
        earned = {user: self.earned(a, user) for user, _, _ in rows}
        words = self.put_entries(a, file, {**a.entries[file], **rows})
        self.log.append(f"entered {rows}")
        if not self.run([a], *words):
            self.require("rows", re.search(rf"{words[1]}: .*10\d", self.said), "the refusal names no file or student")
            self.counts["refused"] += 1
            return
        for user in [user for user, item, _ in rows if item == "report"]:  # a further mark settles a conflict
            (self.answered.add if a.disputed(user) else self.answered.discard)((a.name, user))
        a.entries[file].update(rows)
        for (user, item, reason), points in rows.items():
            cell, repeats = self.cells[a.name, user], any(((user, item, reason), points) in known for known in earlier)
            has_changed = cell != before[a.name, user] or (cell == "excused" and self.earned(a, user) != earned[user])
            is_idle = cell in ("0", "excused") and item == "" and points <= 0 and "change this score" in self.said
            self.require("rows", has_changed or cell == "held" or repeats or is_idle,
                         f"the row {user},{item},{points} left the score at {cell}")

    def earned(self, a, user):
        """grades.csv also shows the score of work that Canvas has excused."""
        return [row.get(a.name) for row in self.test.rows("grades.csv") if str(user) in row["name"]]

    def points(self, most):
        """Hardly any two are equal, so that arithmetic alone does not cancel a row."""
        self.versions += 1
        return round(self.random.randrange(most) + self.versions / 101, 2)

    def mark(self, a):
        if not a.has_report:
            return self.add_points(a)
        users = [user for user in USERS if self.cells[a.name, user] not in ("missing", "not graded", "excused")]
        file = self.random.choice(FILES[:2])
        users = users if self.random.random() < 0.6 else users[:1]
        return self.enter(a, file, {(user, "report", "marked"): self.points(REPORT) for user in users or USERS[:1]})

    def add_points(self, a):
        points = self.random.choice([0, -1, -1, 1]) * self.points(2)
        self.enter(a, "additions.csv", {(self.random.choice(USERS), "", f"reason {self.random.randrange(2)}"): points})

    def set_score(self, a):
        self.enter(a, "scores.csv", {(self.random.choice(USERS), "score", "oral exam"): self.points(POINTS)})

    def excuse(self, a):
        users = [user for user in USERS if self.cells[a.name, user] != "excused"]
        self.enter(a, "excuses.csv", {(user, "excused", "illness"): "" for user in users[:1] or USERS[:1]})

    def give_zeros(self, a):
        self.run([a])
        rows = {(int(re.search(r"10\d", row["student"])[0]), "", row["reason"]): 0
                for row in self.test.rows("missing.csv")}
        if rows:
            self.enter(a, "zeros.csv", rows)

    def confirm(self, a):
        self.run([a])
        codes = sorted(set(re.findall(r"--confirm ([\w-]+)", self.said)))
        if "merge-conflict" in codes:
            self.answered |= {(a.name, user) for user in USERS if a.disputed(user)}
        a.confirmed.update(codes)
        if codes:
            self.run([a], *[word for code in codes for word in ("--confirm", code)])

    def play(self):
        self.put_course()
        steps = [self.grade_late_work, self.read_platform, self.export_all, self.extend, self.move_deadline,
                 self.mark, self.mark, self.add_points, self.add_points, self.set_score, self.excuse, self.give_zeros,
                 self.confirm]
        for a in self.assignments.values():
            self.begin(a)
            self.check()
            for step in [self.mark] * a.has_report + self.random.sample(steps, 5):
                step(self.random.choice([a, *self.graded]))
                self.check()
            self.type_former_score(a)
            self.check()
        self.export_all(a)
        self.check()
        return self.counts
