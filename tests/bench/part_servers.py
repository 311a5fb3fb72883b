"""The processor time of each installed case study on sim, per virtual second. It includes starting the servers.

BENCH_LABS="zookeeper postgresql" selects studies."""
import ctypes
import json
import os
import subprocess
import sys

from timing import DLAB, ROOT, TINY, cpu_seconds

sys.path.append(str(ROOT / "tests/cli"))
from case_studies import NAMES, last_passing_test, missing_packages, solution_words  # noqa: E402

GOAL = 0.5
START_GOAL_S = 5
SEEDS = 1 if TINY else 5
PR_SET_CHILD_SUBREAPER = 36


def processor_seconds(command, folder, typed=""):
    """Of the command and all its descendants. The time of an orphan counts only for the process that adopts it."""
    prctl = ctypes.CDLL(None).prctl
    prctl(PR_SET_CHILD_SUBREAPER, 1, 0, 0, 0)
    before = cpu_seconds()
    subprocess.run(command, cwd=folder, check=True, input=typed, text=True, stdout=subprocess.DEVNULL)
    try:
        while True:
            os.wait()
    except ChildProcessError:
        prctl(PR_SET_CHILD_SUBREAPER, 0, 0, 0, 0)
    return cpu_seconds() - before


def run(report, folder):
    chosen = [study for study in NAMES if study in os.environ.get("BENCH_LABS", "").split()]
    for study in chosen or NAMES:
        if missing := missing_packages(study):
            report.line(study, f"not measured (apt-get install {' '.join(missing)})")
            continue
        if study == "storefront":
            used = processor_seconds([DLAB, "run", study, "--fabric", "sim"], folder, typed="go 1ms\n")
            report.at_most(f"{study}, starting", used, START_GOAL_S, f"{used:.1f} s of CPU time")
        test = last_passing_test(study)
        used = processor_seconds([DLAB, "test", study, "-t", test, "--seeds", str(SEEDS), "-j", "1",
                                  "--json", "report.json", *solution_words(study)], folder)
        runs = json.loads((folder / "report.json").read_text())["tests"][0]["runs"]
        virtual = sum(one["virtual_ns"] for one in runs) / 1e9
        report.at_most(f"{study}, {test}", used / virtual, GOAL,
                       f"{used / virtual:.2f} processor s a virtual s ({used:.0f} for {virtual:.0f})")
