#!/usr/bin/env python3
"""Plays random terms through `dlab grade`, and compares each run with a model of the manual's rules.

The model keeps a list of runs, and computes the scores from those that are not undone. So it also checks that undoing
a run equals never having made it, and that merged copies equal one gradebook with the same runs. Runs
are interrupted, and two builds of dlab take turns, so the model also says which scores are held back.

Other terms (shared_terms.py) import dlab's files into a platform, where people also type scores.

DLAB_SOAK=1 plays 30 and 200 terms of these kinds, and TERM_SEEDS="7 8" chooses them."""
import collections
import math
import os
import random
import re
import shutil

from harness import DLAB, SOAK, main
from shared_terms import SharedTerm
from term_fixtures import DUE, UNREADABLE, TermTest, built_by, course, export

NUMBERS = {student: f"no-{70 + i}" for i, student in enumerate(["a1", "a2", "a3", "b", "c"])}
CHOSEN_SEEDS = os.environ.get("TERM_SEEDS", "").split()
SEEDS = CHOSEN_SEEDS or (range(1, 31) if SOAK else (3, 20))
SHARED_SEEDS = CHOSEN_SEEDS or (range(1, 201) if SOAK else (1, 2))
CUTOFF_HOURS, KILLED = 120, -9
Attempt = collections.namedtuple("Attempt", "folder assignment team hours points")  # points: None if unreadable


class Run:
    """`facts` maps ("graded", attempt), ("unreadable", attempt), ("days", attempt), ("build", attempt),
    ("confirmed", doubt), ("points", student, assignment) and ("waived", student, assignment) to values. Only a run
    with a number can be undone. An interrupted run has no facts, but the attempt that it left `unfinished`."""

    def __init__(self, facts=(), undoes=(), unfinished=None):
        self.facts, self.undoes, self.merged, self.number = dict(facts), undoes, [], None
        self.unfinished = unfinished

    def attempt(self):
        return next((a for kind, a, *_ in self.facts if kind in ("graded", "unreadable")), None)


class Model:
    def __init__(self, rng):
        self.best, self.hourly, self.slip_days = rng.random() < 0.5, rng.random() < 0.3, rng.choice([0, 2, 3])
        self.students, self.runs, self.extensions = list(NUMBERS), [], {}
        self.standing = rng.choice(self.students)

    def course(self):
        """It names students by their numbers."""
        return course(f"late: {'1% per hour' if self.hourly else '10% per day'}\ncutoff: {CUTOFF_HOURS} hours\n"
                      f"attempt: {'best' if self.best else 'latest'}\nslip days: {self.slip_days}\n"
                      + f"extension: {NUMBERS[self.standing]} +1 day\n" * (self.standing in self.students),
                      **{name: "".join(f"extension: {NUMBERS[student]} +{days} days\n" for (student, assignment), days
                                       in self.extensions.items() if assignment == name and student in self.students)
                         for name in DUE})

    def counting(self):
        runs, undone = [], []
        for run in reversed(self.runs):
            if run not in undone:
                runs.insert(0, run)
                undone += run.undoes
        return runs

    def facts(self):
        return {key: value for run in self.counting() for key, value in run.facts.items()}

    def attempts(self, student=None, assignment=None):
        return [a for kind, a, *_ in self.facts() if kind == "graded" and student in (None, *a.team) and
                assignment in (None, a.assignment)]

    def outcome(self, student, attempt, slip_days):
        """Returns whether it is accepted, its points, and the slip days left."""
        facts = self.facts()
        extension = max(self.extensions.get((member, attempt.assignment), int(member == self.standing))
                        for member in attempt.team if member in self.students)
        hours = 24 * facts["days", attempt] if ("days", attempt) in facts else max(0, attempt.hours - 24 * extension)
        hours *= ("waived", student, attempt.assignment) not in facts
        if hours > CUTOFF_HOURS:
            return False, 0, slip_days
        spent = min(slip_days, math.ceil(hours / 24))
        percent = max(0, hours - 24 * spent) if self.hourly else 10 * (math.ceil(hours / 24) - spent)
        points = attempt.points * max(0, 100 - percent) / 100
        return True, points, slip_days - spent * bool(points)

    def scores(self):
        scores, facts, self.counted, self.spends_slip_days = {}, self.facts(), {}, {}
        for student in self.students:
            left = self.slip_days
            for assignment in DUE:
                choices = [(*self.outcome(student, a, left), a.hours, a) for a in self.attempts(student, assignment)]
                adjustment = facts.get(("points", student, assignment), 0)
                if choices:
                    _, points, remaining, _, self.counted[student, assignment] = max(
                        choices, key=lambda c: c[:4] if self.best else (c[0], c[3]))
                    self.spends_slip_days[student, assignment], left = remaining < left, remaining
                    scores[student, assignment] = f"{round(max(0, points + adjustment), 2):g}"
        return scores

    def first_run(self, attempt):
        return next(run for run in self.counting() if run.attempt() == attempt)

    def slip_day_doubts(self, assignment):
        """An earlier assignment of which the gradebook knows nothing may have used up the slip days."""
        self.scores()
        facts, doubts = self.facts(), collections.defaultdict(set)
        known = {a.assignment for kind, a, *_ in facts
                 if kind in ("graded", "unreadable") and set(a.team) & set(self.students)}
        known |= {key[2] for key in facts if key[0] in ("points", "waived") and key[1] in self.students}
        unknown = [name for name in DUE if DUE[name] < DUE[assignment] and name not in known]
        for student in self.students:
            if unknown and self.spends_slip_days.get((student, assignment)):
                doubts[self.first_run(self.counted[student, assignment]), unknown[0]].add(student)
        return {doubt: students for doubt, students in doubts.items() if ("confirmed", doubt) not in facts}

    def build_doubts(self, assignment, build):
        """Maps each doubt to its students. It is about an attempt as first graded, and about that attempt's build."""
        self.scores()
        facts, doubts = self.facts(), collections.defaultdict(set)
        counted = {student: a for (student, name), a in self.counted.items() if a and name == assignment}
        builds = {facts["build", a] for a in counted.values()}
        for student, a in counted.items():
            doubt = self.first_run(a), facts["build", a]
            if len(builds) > 1 and facts["build", a] != build and ("confirmed", doubt) not in facts:
                doubts[doubt].add(student)
        return doubts

    def doubts(self, assignment, build):
        doubts, runs = {**self.build_doubts(assignment, build), **self.slip_day_doubts(assignment)}, self.counting()
        for i, run in enumerate(runs):
            a = run.unfinished
            if a and a.assignment == assignment and ("confirmed", run) not in self.facts() and not any(
                    later.attempt() == a for later in runs[i:]):
                doubts[run] = set(a.team)
        return doubts


class RandomTerms(TermTest):
    """Each step returns the words of its command, its run in the model, and the students whom it is about."""

    def new_attempt(self, choices=(10, 10, 10, 0, None), team=None):
        team = team or tuple(self.rng.sample(self.model.students, self.rng.choice([1, 1, 2])))
        attempt = Attempt(f"export{self.exports}", self.rng.choice(["one", *DUE]), team, self.hours.pop(),
                          self.rng.choice(choices))
        work = UNREADABLE if attempt.points is None else built_by(
            f"cd '{self.folder}'; [ ! -f stop ] || kill -9 -$(cat pid); touch tested; "
            f"exit {int(not attempt.points)} # version {self.rng.randrange(2)}")
        self.submitted.append(attempt)
        self.exports += 1
        logins = " ".join(self.logins[student] for student in team)
        self.put({attempt.folder: export(attempt.assignment, (logins, attempt.hours, work), first=self.exports,
                                         numbers={f"{student}.new": number for student, number in NUMBERS.items()})})
        return attempt

    def submit(self, attempt=None):
        attempt = attempt or self.new_attempt()
        run = Run({("unreadable" if attempt.points is None else "graded", attempt): True})
        return [attempt.folder, "--labs", attempt.assignment], run, attempt.team

    def any_graded(self):
        attempt = self.rng.choice([a for a in self.submitted if a.points is not None] or [self.new_attempt([10])])
        return attempt, self.rng.choice(attempt.team)

    def regrade(self):
        words, run, team = self.submit(self.rng.choice(self.submitted))
        return words + self.rng.choice([[], ["--regrade", NUMBERS[team[0]]]]), run, team

    def interrupt(self):
        attempt = self.new_attempt([10]) if self.rng.random() < 0.5 else self.any_graded()[0]
        self.put({"stop": ""})
        self.dlab(attempt.folder, "--labs", attempt.assignment, "--regrade", NUMBERS[attempt.team[0]], status=KILLED)
        (self.folder / "stop").unlink()
        run = Run(unfinished=attempt)
        run.number = re.findall(r"(?m)^ *(\d+) .*\(unfinished", self.dlab("--runs"))[-1]
        self.model.runs.append(run)
        return self.submit(attempt) if self.rng.random() < 0.4 else (["--labs", attempt.assignment], Run(), [])

    def switch_build(self):
        self.program = self.builds[self.program == DLAB]
        return self.submit()

    def confirm(self):
        name = max(DUE, key=lambda name: len(self.model.doubts(name, self.program)))
        run = Run({("confirmed", doubt): True for doubt in self.model.doubts(name, self.program)})
        return ["--labs", name, "--yes"], run, []

    def carry_out(self, words, run, folder="grades"):
        """Notes which build has tested the run's attempt. Unchanged files may keep the results of the other one."""
        attempt, mark = run.attempt(), self.folder / "tested"
        must_be_current = attempt and self.model.build_doubts(attempt.assignment, self.program)
        mark.unlink(missing_ok=True)
        said = self.dlab(*words, "--out", folder, status=(0, 3))
        if ("graded", attempt) in run.facts:
            [(stored,)] = self.query(folder, "SELECT build FROM ledger ORDER BY recorded DESC LIMIT 1")
            run.facts["build", attempt] = self.builds["build 000000000000" in stored]
            if mark.exists() or must_be_current:
                self.assertEqual(run.facts["build", attempt], self.program, said)
        return said

    def give_days(self, subject=None):
        attempt, student = subject or self.any_graded()
        words, run, team = self.submit(attempt)
        run.facts["days", attempt] = self.rng.randrange(7)
        self.put({"times.csv": f"student,days\n{NUMBERS[student]},{run.facts['days', attempt]}\n"})
        return words + ["--times", "times.csv"], run, team

    def extend(self):
        attempt, student = self.any_graded()
        self.model.extensions[student, attempt.assignment] = self.rng.randint(1, 4)
        self.put(self.model.course())
        return [], Run(), [member for a in self.model.attempts(student, attempt.assignment) for member in a.team]

    def adjust(self, subject=None):
        attempt, student = subject or self.any_graded()
        points = self.rng.choice([-3, 1.5, None])
        self.put({"adjust.csv": f"student,assignment,item,points,reason\n{NUMBERS[student]},{attempt.assignment},"
                                f"{'' if points else 'waiver'},{points or ''},a reason\n"})
        run = Run({("points" if points else "waived", student, attempt.assignment): points})
        return ["--adjust", "adjust.csv", "--labs", attempt.assignment], run, [student]

    def undo(self):
        """Also of an undo, and of a merge."""
        target = self.rng.choice([run for run in self.model.counting() if run.number] or [None])
        if not target:
            return self.submit()
        return ["--undo", target.number], Run(undoes=[target, *target.merged]), self.model.students

    def put_roster(self):
        self.put({"roster.csv": "Name,Email,SID\n" + "".join(
            f"{'Renamed' if '.new' in login else 'Pupil ' + login[0].upper()},{login.removesuffix('.other')}"
            f"@example.org,{NUMBERS[student]}\n" for student, login in self.logins.items())})

    def any_unchanged(self):
        return self.rng.choice([student for student, login in self.logins.items() if login == student])

    def rename(self):
        """Only the student number links the new name and address to the old ones."""
        student = self.any_unchanged()
        self.logins[student] += ".new"
        if self.rng.random() < 0.5:
            self.put_roster()
        return self.submit(self.new_attempt([10], (student,)))

    def join(self):
        """The student's second account has nothing in common with the first."""
        student = self.any_unchanged()
        self.logins[student] += ".other"
        words, run, team = self.submit(self.new_attempt([10], (student,)))
        self.carry_out(words, run)
        self.model.runs.append(run)
        self.dlab("--join", f"{self.logins[student]}@example.org,{NUMBERS[student]}", status=(0, 3))
        self.reported = self.read_scores()
        return self.submit(self.new_attempt([10], team))

    def remove(self):
        student = self.rng.choice(self.model.students)
        self.model.students.remove(student)
        del self.logins[student]
        self.put_roster()
        self.put(self.model.course())
        self.submitted = [a for a in self.submitted if student not in a.team]
        self.reported = {key: score for key, score in self.reported.items() if key[0] != student}
        self.check(self.dlab("--remove", NUMBERS[student], "--yes", status=(0, 3)), self.model.students)
        traces = [f"{student}{suffix}@example.org" for suffix in ("", ".new", ".other")]
        self.assertEqual(self.files_with(*traces, NUMBERS[student]), [])
        return self.submit()

    def merge(self):
        """A copy and the gradebook each get a run, often about the same work."""
        shutil.rmtree(self.folder / "copy", ignore_errors=True)
        shutil.copytree(self.folder / "grades", self.folder / "copy")
        subject, runs = self.any_graded(), []
        for folder in "copy", "grades":
            step = self.rng.choice([self.adjust, self.adjust, self.give_days, self.give_days, None])
            words, run, _ = step(subject) if step else self.submit()
            self.carry_out(words, run, folder)
            runs.append(run)
        self.reported, before = self.read_scores(), self.model.runs
        self.model.runs = before + runs[::-1]
        other_order = self.model.scores()
        self.model.runs = before + runs
        said = self.dlab("--merge", "copy", "--labs", "one", status=(0, 3))
        in_conflict = set(re.findall(r"conflict in (\w+) for .*?\((\w+)[.@]", said))
        differing = other_order.items() ^ self.model.scores().items()
        self.assertLessEqual({(name, student) for (student, name), _ in differing}, in_conflict, said)
        if not any(key in runs[1].facts and runs[1].facts[key] != value for key, value in runs[0].facts.items()):
            self.assertEqual(in_conflict, set(), said)
        self.reported = self.read_scores()
        self.assertEqual({key: cell for key, cell in self.reported.items() if cell != "not graded"},
                         self.model.scores(), said)
        self.note(Run(), said).merged = runs[:1]
        for name in {name for name, _ in in_conflict}:
            self.assertIn("held", self.term(name).values())
            self.dlab("--labs", name, "--confirm", "merge-conflict", status=(0, 3))
        return self.undo() if self.rng.random() < 0.3 else self.submit()

    def note(self, run, said):
        self.model.runs.append(run)
        run.number = (re.findall(r"This was run (\d+)", said) or [None])[0]
        return run

    def provisional_score(self, student, name):
        [row] = [row for row in self.rows("grades.csv") if row["submission"] == self.term("folder")[student]]
        self.assertEqual((row[name], row["total"]), ("", ""))
        return re.search(rf"{name} ([\d.]+) ", row["held"])[1]

    def read_scores(self):
        return {(re.match(r"\w+", student)[0], name): self.provisional_score(student, name) if cell == "held" else cell
                for name in DUE if name in self.rows("term.csv")[0]
                for student, cell in self.term(name).items() if cell not in ("missing", "not due")}

    def held(self, name):
        return {re.match(r"\w+", student)[0] for student, cell in self.term(name).items() if cell == "held"}

    def check(self, said, about):
        before, shown, facts = self.reported, self.read_scores(), self.model.facts()
        scores = {key: cell for key, cell in shown.items() if cell != "not graded"}
        self.assertEqual(scores, self.model.scores(), said)
        changes = {(*key, before.get(key, "no score"), shown.get(key, "no score"))
                   for key, _ in before.items() ^ shown.items()}
        self.assertLessEqual({change[0] for change in changes}, set(about))
        begun = {name for (_, name), cell in before.items() if cell != "not graded"}
        first = {change for change in changes if change[1] not in begun and change[2] == "no score" and
                 not {("points", *change[:2]), ("waived", *change[:2])} & facts.keys()}
        listed = re.findall(r"\((\w+)[.\w]*@example.org\): (\w+) from (.+?) to (.+?)(?: \(held\))?: \w", said)
        now_held = re.findall(r"\((\w+)[.\w]*@example.org\): (\w+) from (\S+) to (\3) \(held\): held back", said)
        self.assertEqual(set(listed) - set(now_held), changes - first, said)
        ungraded = sum(change[3] == "not graded" for change in first)
        self.assertEqual(re.findall(r"(\d+) new scores?(?:, and (\d+) not graded)?", said),
                         [(str(len(first) - ungraded), str(ungraded or ""))] if first else [])
        for table, column in ("grades.csv", "email"), ("canvas.csv", "SIS Login ID"), ("moodle.csv", "Email address"):
            cells = [(re.match(r"\w+", email)[0], row) for row in self.rows(table)
                     for email in row[column].split("; ") if email]
            self.assertEqual(len(cells), len(dict(cells)), table)
            for (student, name), score in scores.items():
                right = "" if student in self.held(name) else score
                self.assertEqual(dict(cells).get(student, {}).get(name, right), right, table)
            if table == "grades.csv":
                self.assertEqual(set(dict(cells)), {student for student, _ in scores}, said + self.output(table))
        self.check_export(said, scores)
        self.reported = shown

    def check_export(self, said, scores):
        name = self.table("canvas.csv")[0][-1]
        held = set().union(*self.model.doubts(name, self.program).values()) & set(self.model.students)
        teams = [set(re.findall(r"(\w+)[.\w]*@", row["email"])) for row in self.rows("grades.csv")]
        for teammate in {student for team in teams if team & held for student in team - held}:
            self.assertRegex(said, rf"their teammate [^(]*\({teammate}[.@]")
            held.add(teammate)
        exported = {re.match(r"\w+", row[3])[0] for row in self.table("canvas.csv")[2:]}
        self.assertEqual(exported, {student for student, of in scores if of == name} - held, said)
        self.assertEqual("Held back" in said, bool(held), said)

    def play(self, seed):
        self.rng = random.Random(seed)
        self.model, self.submitted, self.hours = Model(self.rng), [], self.rng.sample(range(-40, 170), 100)
        self.logins, self.exports, self.reported = {student: student for student in NUMBERS}, 0, {}
        self.put(self.model.course())
        self.put_roster()
        options = [["--course", "course"], ["--roster", "roster.csv"], ["--seed", "1"]]
        words, run, about = self.submit(self.new_attempt([10]))
        self.program, self.builds = DLAB, [DLAB]
        said = self.carry_out(words + sum(options, []), run)
        self.model.runs.append(run)
        self.check(said, about)
        self.builds.append(self.other_build())
        steps = ([self.submit] * 3 + [self.undo] * 3 + [self.regrade, self.interrupt, self.give_days, self.extend,
                                                        self.adjust, self.merge, self.switch_build]) * 2
        steps += [self.rename, self.join, self.remove, self.confirm]
        for step in self.rng.sample(steps, len(steps)):
            words, run, about = step()
            if "--undo" not in words:
                words += sum((option for option in options if self.rng.random() < 0.3), [])
            said = self.carry_out(words, run)
            self.note(run, said)
            self.check(f"{words}\n{said}", about)
        for student in self.model.students:
            listed = re.findall(r"  Attempt \d.*\n(?:    With .*\n)*    From .*/(export\d+)/",
                                self.dlab("--history", NUMBERS[student]))
            self.assertCountEqual(listed, [a.folder for a in self.model.attempts(student)])

    def test_terms(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.setUp()
                self.play(int(seed))


class SharedTerms(TermTest):
    options = ()

    def test_terms(self):
        for seed in SHARED_SEEDS:
            with self.subTest(seed=seed):
                self.setUp()
                SharedTerm(self, int(seed)).play()


if __name__ == "__main__":
    main()
