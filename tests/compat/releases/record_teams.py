#!/usr/bin/env python3
"""Records COMMIT-teams-gradebook.tar.xz for tests/cli/test_grade_absences.py, with a built source tree of that commit.

usage: record_teams.py TREE COMMIT"""
import datetime
import subprocess
import sys
import tempfile
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path += [str(HERE.parents[1]), str(HERE.parents[1] / "cli")]
from class_fixtures import write  # noqa: E402
from moodle_site import Moodle  # noqa: E402
from term_fixtures import DUE, GOOD, course  # noqa: E402

DUE["one"] = DUE["one"].replace(year=2024)
SITE = Moodle({user: user + 10 for user in range(1, 6)}, {1: 1, 2: 1, 3: 2, 4: 3, 5: 4}, "before 4.1")
for user in 1, 5:
    SITE.submit(user, DUE["one"] + datetime.timedelta(hours=30), GOOD)
FILES = {**course(one="extension: s1@example.org +2 days\nextension: s3@example.org 2099-01-01"),
         "class": SITE.download(), "sheet.csv": SITE.worksheet()}

with tempfile.TemporaryDirectory() as top:
    write(Path(top), FILES)
    for words in ["class", "--roster", "sheet.csv"], ["--adjust", "grades/missing.csv"]:
        subprocess.run([Path(sys.argv[1]).resolve() / "build/dlab", "grade", *words, "--course", "course", "--labs",
                        "one", "--seeds", "1", "--seed", "7", "-j", "1", "--box", "none"], cwd=top, check=True)
    subprocess.run(["tar", "--sort=name", "--owner=0", "--group=0", "--numeric-owner", "--exclude=students",
                    "--exclude=*.html", "--exclude=*.zip", "-cJf", HERE / f"{sys.argv[2]}-teams-gradebook.tar.xz",
                    "course", "grades"], cwd=top, check=True)
