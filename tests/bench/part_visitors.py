"""The labs of the classroom activities, side by side, each with 100 visitors for ten minutes (lecture.py). Then the
first lab has 1,000 visitors for a minute. BENCH_SECONDS and BENCH_LABS change the duration and the labs."""
import collections
import concurrent.futures
import json
import os
import subprocess
import sys

from timing import ROOT, TINY

LABS = os.environ.get("BENCH_LABS", "cap" if TINY else "cap chat raft-kv").split()
SECONDS = int(os.environ.get("BENCH_SECONDS", 6 if TINY else 600))
SEATS, KEYS_GOAL, CROWD_S = 120, 3, 60


def lecture(lab, visitors=100, seconds=SECONDS):
    command = [sys.executable, ROOT / "tests/bench/lecture.py", lab, str(visitors), str(seconds)]
    return lab, visitors, json.loads(subprocess.check_output(command))


def report_lecture(report, lab, visitors, result):
    counts, (busy, idle), rules = collections.Counter(result["counts"]), result["keys"], result["rules"]
    seated, told = counts["seated"], counts["told that the room is full"]
    report.line(f"{lab}, {visitors:,} visitors", f"{seated} seated, {told} told that the room is full", "",
                seated == min(visitors, SEATS) and seated + told == visitors)
    report.line("  their requests", ", ".join(f"{counts[k]:,} {k}" for k in ("succeeded", "refused", "timed out")))
    report.at_most("  refused by dlab", counts["refused by dlab"], 0, str(counts["refused by dlab"]))
    is_clean = "No rule has been broken" in rules and "Stopped checking" not in rules
    report.line("  rules", "all checked, none broken" if is_clean and "Still" not in rules else rules, "", is_clean)
    report.at_most("  a key, against an idle cluster", round(busy / idle, 1), KEYS_GOAL,
                   f"{busy / idle:.1f} times ({1000 * busy:.0f} and {1000 * idle:.0f} ms)")


def run(report, _folder):
    with concurrent.futures.ThreadPoolExecutor() as pool:
        for outcome in pool.map(lecture, LABS):
            report_lecture(report, *outcome)
    report_lecture(report, *lecture(LABS[0], 1000, min(SECONDS, CROWD_S)))
