"""The case studies of real servers, and the rows of case-studies.txt. The tests and the benchmark share them."""
import glob
import os
import re
import shutil
from pathlib import Path
from typing import NamedTuple

FOLDER = Path(__file__).resolve().parents[2] / "stages/08-real-world/case-studies"
NAMES = sorted(path.parent.name for path in FOLDER.glob("*/lab.txt"))
ROW = re.compile(r"(\S+) +(\S+) +(ci|soak) +(?:plays|passes (\d+) seeds?(?:, unless: (.+))?|fails seed (\d+): (.+))")


class Row(NamedTuple):
    study: str
    test: str
    in_ci: bool
    passing_seeds: int  # or 0
    failing_seed: int   # or 0
    rule: str
    unless: str         # what a server that is too old for the test logs, or None


def rows(study):
    for line in Path(__file__).with_name("case-studies.txt").read_text().splitlines():
        if line.split()[:1] == [study]:
            match = ROW.fullmatch(line.rstrip())
            assert match, f"case-studies.txt has a malformed row: {line}"
            _, test, tier, passing, unless, failing, rule = match.groups()
            yield Row(study, test, tier == "ci", int(passing or 0), int(failing or 0), rule, unless)


def last_passing_test(study):
    return [row.test for row in rows(study) if row.passing_seeds][-1]


def solution_words(study):
    """What `dlab test` needs at its end to run the solution of the study's exercise, if it has one."""
    return ["--", FOLDER / study / "solution/python"] if lab_values(study, "exercise") else []


def lab_values(study, key):
    return re.findall(rf"^{key}: (.*)", (FOLDER / study / "lab.txt").read_text(), re.M)


def needs(study):
    """Pairs of a program or file, and its package."""
    return [tuple(value.split(" from ")) for value in lab_values(study, "needs")]


def missing_packages(study):
    path = os.environ["PATH"] + ":/usr/sbin"
    return [package for file, package in needs(study)
            if not (glob.glob(file) if os.path.isabs(file) else shutil.which(file, path=path))]
