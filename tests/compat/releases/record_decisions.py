#!/usr/bin/env python3
"""Records COMMIT-decisions-gradebook.tar.xz for tests/cli/test_grade_promises.py: a gradebook with replaced
adjustments, a postponed hold, and a zero for Canvas's test student.

usage: record_decisions.py TREE COMMIT"""
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parents[1]), str(HERE.parents[1] / "cli")]
from class_fixtures import write  # noqa: E402
from term_fixtures import BROKEN, DUE, GOOD, course  # noqa: E402

DUE.update({name: due.replace(year=2024) for name, due in DUE.items()})
FILES = {**course(), "first": {"a": GOOD, "b": BROKEN, "c": GOOD}, "later/b": GOOD,
         "second": {"a": BROKEN, "b": {**GOOD, "notes.txt": ""}, "c": {**GOOD, "notes.txt": ""}},
         "roster.csv": 'Student,ID,SIS User ID,SIS Login ID\nA,1,11,a\nB,2,12,b\nC,3,13,c\n"Student, Test",4,,test\n',
         "penalty.csv": "student,points,reason\na,-5,copied\nb,-4,copied\nc,-1,style\nc,-2,no comments\n",
         "appeal.csv": "student,points,reason\nb,withdrawn,appeal\nc,-1,style\nc,-1,no comments\n",
         "bonus.csv": "student,points,reason\na,2,extra task\ntest,0,absent\n"}
RUNS = [(0, "one", "first", "--roster", "roster.csv"), (0, "one", "--adjust", "penalty.csv"),
        (0, "one", "--adjust", "bonus.csv"), (0, "one", "--adjust", "appeal.csv"), (3, "one", "later"),
        (0, "two", "second")]

with tempfile.TemporaryDirectory() as top:
    write(Path(top), FILES)
    for status, lab, *words in RUNS:
        done = subprocess.run([Path(sys.argv[1]).resolve() / "build/dlab", "grade", *words, "--course", "course",
                               "--labs", lab, "--seeds", "1", "--seed", "7", "-j", "1", "--box", "none"], cwd=top)
        assert done.returncode == status
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--exclude=students",
                    "--exclude=*.html", "-cJf", HERE / f"{sys.argv[2]}-decisions-gradebook.tar.xz", "course",
                    "penalty.csv", "appeal.csv", "bonus.csv", "grades"], cwd=top, check=True)
