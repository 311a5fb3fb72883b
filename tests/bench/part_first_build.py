"""`make try` in a new checkout of HEAD, on two cores, against release 0.3.0. Packages are already installed."""
import os
import subprocess
import time

from timing import ROOT, TINY, on_two_cores

BASELINE = "c79551a6"
GOAL = 0.6


def seconds_to_try(commit, tree):
    tree.mkdir()
    archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
    subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
    began = time.monotonic()
    subprocess.run(["make", "help" if TINY else "try"], cwd=tree, env={"PATH": os.environ["PATH"], "HOME": str(tree)},
                   check=True, stdout=subprocess.DEVNULL, preexec_fn=on_two_cores)
    return time.monotonic() - began


def run(report, folder):
    what = f"make try against {BASELINE}"
    if subprocess.run(["git", "cat-file", "-e", BASELINE], cwd=ROOT, capture_output=True).returncode:
        report.line(what, "not measured: the commit is not in the git history")
        return
    before, now = (seconds_to_try(commit, folder / commit) for commit in (BASELINE, "HEAD"))
    report.at_most(what, now / before, GOAL, f"{now:.0f} s, was {before:.0f} s: {now / before:.2f} times")
