"""A lab's wall time on Docker against the time in which its tests run, for short tests and for long ones.

The difference is the time to create, reset and remove containers. Restarting a node counts as part of its test.
BENCH_LABS       the labs to run, each with its C reference solution
BENCH_AGAINST    another dlab, in its source tree. It runs its own tests and solutions.
"""
import json
import os
import shutil
import subprocess
from pathlib import Path

from timing import DLAB, ROOT, TINY, c_node, time_test

GOAL = 1.3
LABS = "echo" if TINY else "echo cap"


def has_engine():
    return shutil.which("docker") and subprocess.run(["docker", "ps"], capture_output=True).returncode == 0


def measure(dlab, root, lab, folder):
    """The ratio, and its description. A first run builds the image, if that is needed."""
    options = ["--fabric", "docker", "-j", "1"]
    took = time_test(dlab, "echo", [*options, "-t", "one"], c_node(root, "echo", folder), folder)
    if not TINY:
        took = time_test(dlab, lab, options, c_node(root, lab, folder), folder)
    tests = json.loads((folder / "report.json").read_text())["tests"]
    running = sum(one["real_ns"] for test in tests for one in test["runs"]) / 1e9
    ratio = took.seconds / running
    return ratio, f"{took.seconds:.1f} s for {running:.1f} s in {took.runs} runs: {ratio:.2f} times"


def run(report, folder):
    if not has_engine():
        report.line("wall time on Docker", "not measured: no Docker engine is running")
        return
    folder.chmod(0o755)  # the nodes may run as another user
    for lab in os.environ.get("BENCH_LABS", LABS).split():
        what = f"wall time on Docker against its tests, {lab}"
        if os.environ.get("BENCH_AGAINST"):
            other = Path(os.environ["BENCH_AGAINST"]).resolve()
            report.line(f"{what}, before", measure(other, other.parents[1], lab, folder)[1])
        ratio, text = measure(DLAB, ROOT, lab, folder)
        report.at_most(what, ratio, GOAL, text)
