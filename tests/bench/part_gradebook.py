"""How a report, an undo and a merge scale in a term of three assignments: 3,000 students against 300, and against
the last release. BENCH_BASELINE is as for part_verdicts. BENCH_STUDENTS replaces 3,000.

One student is really graded. The others get copies of those ledger entries, with their own identities, times and code
fingerprints. Each measured run computes all scores, compares the code, and writes all tables and pages."""
import array
import contextlib
import os
import random
import re
import shutil
import sqlite3
import statistics
import subprocess
import sys
import time
from pathlib import Path

from part_verdicts import BASELINE, baseline_tree, has_baseline, program
from timing import TINY

sys.path.append(str(Path(__file__).resolve().parents[1] / "cli"))
from class_fixtures import DLAB, write  # noqa: E402
from term_fixtures import DUE, GOOD, POLICY, course, export  # noqa: E402

LINEAR_GOAL, BASELINE_GOAL = 12, 1.05  # both allow for noise
STUDENTS = int(os.environ.get("BENCH_STUDENTS", 3000))
SMALL, LARGE, ROUNDS = (3, 30, 1) if TINY else (STUDENTS // 10, STUDENTS, 3)
COPY = """INSERT INTO ledger(id, who, lab, recorded, revised, source, seed, facts, digest, problem, replays, notes,
    results, marks) SELECT lower(hex(randomblob(12))), :name, lab, recorded, revised, source, seed,
    replace(replace(replace(facts, 'Pupil A', :name), 'a@example.org', :email), '04:59', :hour || ':59'),
    digest, problem, replays, replace(notes, :hash, lower(hex(randomblob(8)))), results, :marks
    FROM ledger WHERE who = 'Pupil A'"""


def grade(dlab, top, *words):
    """Returns the seconds and the output."""
    began = time.monotonic()
    done = subprocess.run([dlab, "grade", *words], cwd=top, check=True, capture_output=True, text=True)
    return time.monotonic() - began, done.stdout


def make_term(dlab, top, size):
    """All work is a day late. One student in ten has a standing extension, and one in five a second attempt."""
    emails, rng = [f"s{i}@example.org" for i in range(1, size)], random.Random(1)
    write(top, {**course(POLICY + "slip days: 2\n" + "".join(f"extension: {x} +1 day\n" for x in emails[::10])),
                **{name: export(name, ("a", 5, GOOD)) for name in DUE},
                "roster.csv": "Email,SID\n" + "".join(f"{x},{10 ** 7 + i}\n" for i, x in enumerate(emails)),
                "adjust.csv": "student,assignment,points,reason\n" + "".join(f"{x},one,-2,style\n" for x in emails)})
    for name in DUE:
        grade(dlab, top, name, "--labs", name, "--course", "course", "--seeds", "1", "--box", "none")
    with contextlib.closing(sqlite3.connect(top / "grades/grades.db")) as db, db:
        notes = db.execute("SELECT notes FROM ledger").fetchone()[0]
        file_hash = "".join(re.findall(r"([0-9a-f]{16}) echo.py", notes))
        for hour, step in ("05", 1), ("06", 5):
            for i, email in list(enumerate(emails))[::step]:
                marks = array.array("I", sorted(rng.sample(range(1 << 32), 200))).tobytes()
                db.execute(COPY, {"name": f"Student {i}", "email": email, "hour": hour, "marks": marks,
                                  "hash": file_hash})
        if "build" in [column for _, column, *_ in db.execute("PRAGMA table_info(ledger)")]:
            db.execute("UPDATE ledger SET build = (SELECT max(build) FROM ledger)")
    grade(dlab, top, "--labs", ",".join(DUE), "--roster", "roster.csv", "--adjust", "adjust.csv")
    table = (top / "grades/term.csv").read_text()
    if (table.count(",8,10,10,28,30,"), table.count(",8,10,9,27,30,")) != (
            len(emails[::10]), len(emails) - len(emails[::10])):
        sys.exit("bench: the term's totals are wrong")
    return top


def measure(dlab, top):
    """An assistant adjusts a score in a copy. The merge brings it, and the undo restores the term."""
    shutil.rmtree(top / "copy", ignore_errors=True)
    write(top, {"copy/grades.db": (top / "grades/grades.db").read_bytes(),
                "deduction.csv": "student,assignment,points,reason\na@example.org,two,-1,style\n"})
    grade(dlab, top, "--adjust", "deduction.csv", "--out", "copy")
    seconds = {"report": grade(dlab, top)[0]}
    seconds["merge"], merged = grade(dlab, top, "--merge", "copy", "--labs", ",".join(DUE))
    seconds["undo"], undone = grade(dlab, top, "--undo", re.search(r"--undo (\d+)", merged)[1])
    if re.findall(r"from \S+ to \w+", merged + undone) != ["from 10 to 9", "from 9 to 10"]:
        sys.exit(f"bench: the merge or the undo is wrong\n{merged}{undone}")
    return seconds


def baseline_program(folder):
    """None if the commit is not in the git history."""
    return program(baseline_tree(folder)) if has_baseline() else None


def run(report, folder):
    baseline = baseline_program(folder)
    sides = [(dlab, size) for dlab in (DLAB, baseline) if dlab for size in (SMALL, LARGE)]
    terms = [(dlab, make_term(dlab, folder / f"term-{i}", size)) for i, (dlab, size) in enumerate(sides)]
    rounds = [[measure(*term) for term in terms] for _ in range(ROUNDS)]
    for step in "report", "undo", "merge":
        small, large, *before = (statistics.median(seconds[step] for seconds in side) for side in zip(*rounds))
        report.at_most(f"{step} of {LARGE:,} students, against {SMALL}", large / small, LINEAR_GOAL,
                       f"{large / small:.1f} times ({large:.1f} s, {small:.2f} s)")
        for size, now, then in zip((SMALL, LARGE), (small, large), before):
            report.at_most(f"{step} of {size:,} students, against {BASELINE}", now / then, BASELINE_GOAL,
                           f"{now / then:.2f} times ({now:.2f} s, {then:.2f} s)")
    if not baseline:
        report.line(f"the gradebook against {BASELINE}", "not measured: the commit is not in the git history")
