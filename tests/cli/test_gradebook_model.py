#!/usr/bin/env python3
"""Plays random terms through `dlab grade`, and compares each run with a model of the manual's rules.

DLAB_SOAK=1 plays 30 terms, and TERM_SEEDS="7 8" chooses them."""
import collections
import math
import os
import random
import re

from harness import SOAK, main
from term_fixtures import DUE, UNREADABLE, TermTest, built_by, course, export

STUDENTS = ["a1", "a2", "a3", "b", "c"]
SEEDS = os.environ.get("TERM_SEEDS", "").split() or range(1, 31 if SOAK else 2)
STEPS, CUTOFF_HOURS, KILLED = 24, 120, -9
Attempt = collections.namedtuple("Attempt", "folder assignment team hours points")  # points: None if unreadable


class Model:
    def __init__(self, rng):
        self.best, self.hourly, self.slip_days = rng.random() < 0.5, rng.random() < 0.3, rng.choice([0, 2, 3])
        self.standing = rng.choice(STUDENTS)
        self.graded, self.extensions, self.adjustments, self.waived, self.days = set(), {}, {}, set(), {}

    def course(self):
        """It names students by their numbers, which only the roster has."""
        return course(f"late: {'1% per hour' if self.hourly else '10% per day'}\ncutoff: {CUTOFF_HOURS} hours\n"
                      f"attempt: {'best' if self.best else 'latest'}\nslip days: {self.slip_days}\n"
                      f"extension: no-{self.standing} +1 day\n",
                      **{name: "".join(f"extension: no-{student} +{days} days\n" for (student, assignment), days
                                       in self.extensions.items() if assignment == name) for name in DUE})

    def attempts(self, student, assignment):
        return [a for a in self.graded if student in a.team and a.assignment == assignment]

    def outcome(self, student, attempt, slip_days):
        """Returns whether it is accepted, its points, and the slip days left."""
        extension = max(self.extensions.get((member, attempt.assignment), int(member == self.standing))
                        for member in attempt.team)
        hours = 24 * self.days[attempt] if attempt in self.days else max(0, attempt.hours - 24 * extension)
        hours *= (student, attempt.assignment) not in self.waived
        if hours > CUTOFF_HOURS:
            return False, 0, slip_days
        spent = min(slip_days, math.ceil(hours / 24))
        percent = max(0, hours - 24 * spent) if self.hourly else 10 * (math.ceil(hours / 24) - spent)
        return True, attempt.points * max(0, 100 - percent) / 100, slip_days - spent

    def scores(self):
        scores = {}
        for student in STUDENTS:
            left = self.slip_days
            for assignment in DUE:
                choices = [(*self.outcome(student, a, left), a.hours) for a in self.attempts(student, assignment)]
                if choices:
                    _, points, left, _ = max(choices, key=lambda c: c if self.best else (c[0], c[3]))
                    points = max(0, points + self.adjustments.get((student, assignment), 0))
                    scores[student, assignment] = f"{round(points, 2):g}"
        return scores


class RandomTerms(TermTest):
    """Each step returns the words of its command, and the students whom it is about."""

    def new_attempt(self, choices=(10, 10, 10, 0, None)):
        attempt = Attempt(f"export{len(self.submitted)}", self.rng.choice(["one", *DUE]),
                          tuple(self.rng.sample(STUDENTS, self.rng.choice([1, 1, 2]))), self.hours.pop(),
                          self.rng.choice(choices))
        work = UNREADABLE if attempt.points is None else built_by(
            f"cd '{self.folder}'; [ ! -f stop ] || kill -9 -$(cat pid); exit {int(not attempt.points)} "
            f"# version {self.rng.randrange(2)}")
        self.submitted.append(attempt)
        self.put({attempt.folder: export(attempt.assignment, (" ".join(attempt.team), attempt.hours, work),
                                         first=len(self.submitted))})
        return attempt

    def submit(self, attempt=None):
        attempt = attempt or self.new_attempt()
        if attempt.points is not None:
            self.model.graded.add(attempt)
        return [attempt.folder, "--labs", attempt.assignment], attempt.team

    def any_graded(self):
        attempt = self.rng.choice(sorted(self.model.graded))
        return attempt, self.rng.choice(attempt.team)

    def regrade(self):
        words, team = self.submit(self.rng.choice(self.submitted))
        return words + self.rng.choice([[], ["--regrade", f"no-{team[0]}"]]), team

    def interrupt(self):
        attempt = self.new_attempt([10]) if self.rng.random() < 0.5 else self.any_graded()[0]
        self.put({"stop": ""})
        self.dlab(attempt.folder, "--labs", attempt.assignment, "--regrade", attempt.team[0], status=KILLED)
        (self.folder / "stop").unlink()
        return self.submit(attempt) if self.rng.random() < 0.5 else ([], [])

    def give_days(self):
        attempt, student = self.any_graded()
        self.model.days[attempt] = self.rng.randrange(7)
        self.put({"times.csv": f"student,days\nno-{student},{self.model.days[attempt]}\n"})
        return self.submit(attempt)[0] + ["--times", "times.csv"], attempt.team

    def extend(self):
        attempt, student = self.any_graded()
        self.model.extensions[student, attempt.assignment] = self.rng.randint(1, 4)
        self.put(self.model.course())
        return [], [member for a in self.model.attempts(student, attempt.assignment) for member in a.team]

    def adjust(self):
        attempt, student = self.any_graded()
        points = self.rng.choice([-3, 1.5, None])
        if points:
            self.model.adjustments[student, attempt.assignment] = points
        else:
            self.model.waived.add((student, attempt.assignment))
        self.put({"adjust.csv": f"student,assignment,item,points,reason\n{student}@example.org,{attempt.assignment},"
                                f"{'' if points else 'waiver'},{points or ''},a reason\n"})
        return ["--adjust", "adjust.csv"], [student]

    def check(self, said, before, about):
        scores = {(student, name): cell for name in DUE if name in self.rows("term.csv")[0]
                  for student, cell in self.term(name).items() if cell not in ("missing", "not graded")}
        self.assertEqual(scores, self.model.scores(), said)
        changes = {(*key, before.get(key, "no score"), now) for key, now in scores.items() if before.get(key) != now}
        self.assertLessEqual({change[0] for change in changes}, set(about))
        first = {change for change in changes if change[1] not in {name for _, name in before}}
        self.assertEqual(set(re.findall(r"\((\w+)@example.org\): (\w+) from (.+?) to (.+?): \w", said)),
                         changes - first)
        self.assertEqual(re.findall(r"(\d+) new score", said), [str(len(first))] if first else [])
        for table, column in ("grades.csv", "email"), ("canvas.csv", "SIS Login ID"), ("moodle.csv", "Email address"):
            cells = [(email.split("@")[0], row) for row in self.rows(table)
                     for email in row[column].split("; ") if email]
            self.assertEqual(len(cells), len(dict(cells)), table)
            for (student, name), score in scores.items():
                self.assertEqual(dict(cells).get(student, {}).get(name, score), score, table)
            if table == "grades.csv":
                self.assertEqual(set(dict(cells)), {student for student, _ in scores})
        return scores

    def play(self, seed):
        self.rng = random.Random(seed)
        self.model, self.submitted, self.hours = Model(self.rng), [], self.rng.sample(range(-40, 170), STEPS + 1)
        self.put({**self.model.course(), "roster.csv": "Name,Email,SID\n" + "".join(
            f"Pupil {student[0].upper()},{student}@example.org,no-{student}\n" for student in STUDENTS)})
        options = [["--course", "course"], ["--roster", "roster.csv"], ["--seed", "1"]]
        words, about = self.submit(self.new_attempt([10]))
        scores = self.check(self.dlab(*words, *sum(options, [])), {}, about)
        steps = [self.submit] * 6 + [self.regrade] * 2 + [self.interrupt, self.give_days, self.extend, self.adjust]
        for step in self.rng.sample(steps * (STEPS // len(steps)), STEPS):
            words, about = step()
            words += sum((option for option in options if self.rng.random() < 0.3), [])
            scores = self.check(f"{words}\n" + self.dlab(*words, status=(0, 3)), scores, about)
        for student in STUDENTS:
            listed = re.findall(r"  Attempt \d.*\n(?:    With .*\n)*    From .*/(export\d+)/",
                                self.dlab("--history", f"no-{student}"))
            self.assertCountEqual(listed, [a.folder for a in self.model.graded if student in a.team])

    def test_terms(self):
        for seed in SEEDS:
            with self.subTest(seed=seed):
                self.setUp()
                self.play(int(seed))


if __name__ == "__main__":
    main()
