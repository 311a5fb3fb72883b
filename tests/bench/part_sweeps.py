"""The usual sweep of `dlab bench` against the lab's full test run, in CPU time, for each lab of the main path.

The sweep includes the Python reference beside the node, and storing every point. BENCH_LABS chooses the labs."""
import os
import subprocess
import sys

from timing import DLAB, ROOT, TINY, c_node, chosen_labs, cpu_seconds, python_node, time_test

GOAL = 0.5
REFUSED = 2  # the exit status in a lab without repeated requests


def time_sweep(lab, node, folder):
    """None if the lab cannot be measured."""
    env = {name: value for name, value in os.environ.items() if not name.startswith("PYTHON")}
    before = cpu_seconds()
    done = subprocess.run([DLAB, "bench", lab, "-j", "1", "--", *node], cwd=folder, env=env, capture_output=True,
                          text=True)
    if done.returncode == REFUSED:
        return None
    if done.returncode != 0:
        sys.exit(f"bench: the reference solution of {lab} has no figures\n{done.stdout}{done.stderr}")
    return cpu_seconds() - before


def run(report, folder):
    options = ["--fabric", "sim", "-j", "1", *(["--seeds", "1"] if TINY else [])]
    labs = [row["id"] for row in chosen_labs(DLAB) if not row["elective"]]
    for language in "C", "Python":
        for lab in labs:
            node = c_node(ROOT, lab, folder) if language == "C" else python_node(ROOT, lab)
            sweep = time_sweep(lab, node, folder)
            if sweep is not None:
                tests = time_test(DLAB, lab, options, node, folder).cpu_seconds
                report.at_most(f"dlab bench {lab} against its tests, in {language}", sweep / tests, GOAL,
                               f"{sweep:.1f} s of CPU against {tests:.1f} s: {sweep / tests:.2f}")
