"""Against release 0.7.0: the processor time of grading a Python `raft` with the default settings. Both programs grade
the same workspace of that release, and must give the same results. BENCH_BASELINE is as for part_verdicts."""
import contextlib
import shutil
import sqlite3
import subprocess
import sys

from part_verdicts import baseline_tree, has_baseline, program
from timing import DLAB, TINY, cpu_seconds

BASELINE = "6ac07510"
GOALS = {"starter": 0.5, "solution": 0.7}
LAB, OPTIONS = ("echo", ["--seeds", "1", "--storms", "2"]) if TINY else ("raft", [])


def grade(dlab, work, out):
    """The processor seconds, and each test's result."""
    began = cpu_seconds()
    subprocess.run([dlab, "grade", work, "--labs", LAB, *OPTIONS, "--seed", "1", "--jobs", "1", "--out", out],
                   cwd=work.parent, check=True, stdout=subprocess.DEVNULL)
    seconds = cpu_seconds() - began
    with contextlib.closing(sqlite3.connect(out / "grades.db")) as db:
        return seconds, set(db.execute("SELECT test, points, seeds, passed FROM grades"))


def run(report, folder):
    if not has_baseline(BASELINE):
        report.line(f"grading against {BASELINE}", "not measured: the commit is not in the git history")
        return
    folder.chmod(0o755)
    tree = baseline_tree(folder, BASELINE)
    for name, goal in GOALS.items():
        work = folder / name
        subprocess.run([program(tree), "new", work, "--lang", "python"], check=True, stdout=subprocess.DEVNULL)
        if name == "solution":
            shutil.copytree(tree / "solutions" / LAB / "python", work / LAB, dirs_exist_ok=True)
        then, old_results = grade(program(tree), work, folder / f"{name}-then")
        now, results = grade(DLAB, work, folder / f"{name}-now")
        if not old_results <= results:
            sys.exit(f"bench: these results of the {name} have changed: {sorted(old_results - results)}")
        report.at_most(f"grading the Python {name} of {LAB}, against {BASELINE}", now / then, goal,
                       f"{now / then:.2f} times: {now:.0f} s and {then:.0f} s")
