"""The processor time of `make try` in a new checkout of HEAD, and of `make test` after it, against the last release.

Both run on two cores. Packages are already installed.
"""
import os
import subprocess
import time

from part_verdicts import BASELINE
from timing import ROOT, TINY, cpu_seconds, on_two_cores

TARGETS, GOAL = ("try", "test"), 1.1


def time_targets(commit, tree):
    """For each target, its processor time and its wall time."""
    tree.mkdir()
    archive = subprocess.check_output(["git", "archive", commit], cwd=ROOT)
    subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
    times = {}
    for target in TARGETS:
        began, cpu = time.monotonic(), cpu_seconds()
        done = subprocess.run(["make", "help" if TINY else target], cwd=tree, preexec_fn=on_two_cores, text=True,
                              env={"PATH": os.environ["PATH"], "HOME": str(tree)}, stdin=subprocess.DEVNULL,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        times[target] = cpu_seconds() - cpu, time.monotonic() - began
        if done.returncode:
            raise SystemExit(f"bench: `make {target}` failed at {commit}\n{done.stdout[-6000:]}")
    return times


def run(report, folder):
    if subprocess.run(["git", "cat-file", "-e", BASELINE], cwd=ROOT, capture_output=True).returncode:
        report.line(f"make try and make test against {BASELINE}", "not measured: the commit is not in the git history")
        return
    baseline, head = (time_targets(commit, folder / commit) for commit in (BASELINE, "HEAD"))
    for target in TARGETS:
        (before, _), (now, wall) = baseline[target], head[target]
        report.line(f"make {target}, processor time against {BASELINE}",
                    f"{now:.0f} s, was {before:.0f} s: {now / before:.2f} times; {wall:.0f} s of wall time")
    before, now = (sum(cpu for cpu, _ in times.values()) for times in (baseline, head))
    report.at_most("both together", now / before, GOAL, f"{now / before:.2f} times")
