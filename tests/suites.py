#!/usr/bin/env python3
"""Runs the suites of a tier (tiers.py) and adds up what they count.

usage: suites.py [quick|all|soak] [--list] [--share K/N] [--only NAME...]

A suite is a command whose output ends with a line `N passed, N failed` (`, N skipped` may follow), or a cmocka program.
A failing suite prints the end of its output, without its passes. A passing one prints what it skipped and its `time` lines.
The last line here has the same form. Without a tier, it runs quick and all. soak skips the suites that have already passed
on the same sources.
"""
import argparse
import concurrent.futures
import os
import re
import subprocess
import sys
import tempfile
import textwrap
import threading

from job import Job, drop_user_settings, prefer_plain_python
from soak_progress import Progress
from tiers import BUILD, ROOT, TIERS, choose, take_share

PRINTING = threading.Lock()
NOTES = re.compile(r"^.*\bskipped\b:? .*$|^\[  SKIPPED \] \D.*$|^ *time .*$", re.M)
NOTES_MAX = 60
PLAIN = re.compile(r"^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$", re.M)
CMOCKA = re.compile(r"^\[  (PASSED|FAILED|SKIPPED) +\] (\d+) test\(s\)", re.M)


def counts(text, status):
    """Passed, failed, skipped. A suite fails if its exit status says so, or if it counts nothing."""
    plain = PLAIN.findall(text)
    if plain:
        passed, failed, skipped = (int(n or 0) for n in plain[-1])
    elif CMOCKA.search(text):
        sums = {"PASSED": 0, "FAILED": 0, "SKIPPED": 0}
        for word, n in CMOCKA.findall(text):
            sums[word] += int(n)
        passed, failed, skipped = sums["PASSED"], sums["FAILED"], sums["SKIPPED"]
    else:
        passed, failed, skipped = 0, 0, 0
    return passed, max(failed, int(status != 0 or passed + skipped == 0)), skipped


def run(suite, progress):
    with tempfile.TemporaryDirectory(prefix="dlab-suite-") as folder:
        job = Job([*suite.command, *suite.labs], suite.minutes, cwd=folder,
                  env={**os.environ, "ROOT": str(ROOT), **suite.env})
    result = counts(job.text, job.status)
    with PRINTING:
        tell(suite, result, job)
    if progress and not (result[1] or result[2] or suite.endless):  # what was skipped may be able to run next time
        progress.save(suite.name, result[0])
    return result, [f"{suite.name}: {line.strip()}" for line in failures(job.text)] if result[1] else []


def failures(text):
    """What a log that was cut must still show at its end."""
    return re.findall(r"^.*(?:\bFAILED\b|\bERROR\b).*$", text, re.M)[:20] or text.strip().splitlines()[-1:] or ["no output"]


def tell(suite, result, job):
    mark = "FAILED" if result[1] else "ok    "
    skipped = f", {result[2]} skipped" if result[2] else ""
    print(f"  {mark} {suite.name:<34} {result[0]:>5} passed{skipped}  {job.wall:6.1f} s, processor {job.cpu:.1f} s", flush=True)
    if result[1]:
        text = re.sub(r"^  ok .*\n", "", job.text, flags=re.M)  # or the passes push a failure out of the excerpt
        print(textwrap.indent(text[-20000:], "    "), flush=True)  # who adds up our last lines must not meet its own
        print(f"    its status: {job.status}", flush=True)  # below 0: a signal, which leaves no other trace
        if job.status == 0:
            print("    A suite must count at least one check, and end with `N passed, 0 failed`.", flush=True)
    else:
        notes = [line.strip() for line in dict.fromkeys(NOTES.findall(job.text)) if not PLAIN.match(line)]
        if len(notes) > NOTES_MAX:
            notes[NOTES_MAX:] = [f"and {len(notes) - NOTES_MAX} more"]
        for line in notes:
            print(f"           {line}", flush=True)


def run_all(suites, progress=None):
    """The result and the failing lines of each suite."""
    earlier = dict(progress.done) if progress else {}
    results = [((earlier[suite.name], 0, 0), []) for suite in suites if suite.name in earlier]
    if results:
        print(f"  {len(results)} of {len(suites)} suites have already passed on these sources. "
              f"To repeat them, delete {progress.file}.", flush=True)
    left = [suite for suite in suites if suite.name not in earlier]
    targets = sorted({target for suite in left for target in suite.needs})
    if targets and subprocess.run(["make", "--no-print-directory", "-C", ROOT, *targets], close_fds=False).returncode:
        return [((0, 1, 0), [f"FAILED make {' '.join(targets)}"])]
    pool = concurrent.futures.ThreadPoolExecutor(os.cpu_count() + 1)  # many suites spend time waiting
    try:
        results += pool.map(lambda suite: run(suite, progress), [suite for suite in left if not suite.alone])
    finally:
        pool.shutdown(cancel_futures=True)
    return results + [run(suite, progress) for suite in left if suite.alone]


def share(text):
    match = re.fullmatch(r"(\d+)/(\d+)", text)
    if not match or not 1 <= int(match[1]) <= int(match[2]):
        raise argparse.ArgumentTypeError(f"{text} is not K/N, with K from 1 to N")
    return int(match[1]), int(match[2])


def main():
    parser = argparse.ArgumentParser()
    parser.add_argument("tier", nargs="?", choices=TIERS)
    parser.add_argument("--only", nargs="*", default=[], metavar="NAME", help="labs, or parts of the names of suites")
    parser.add_argument("--list", action="store_true", help="print the names of the suites")
    parser.add_argument("--share", type=share, metavar="K/N", help="only the Kth of N shares")
    options = parser.parse_args()
    try:
        chosen = choose([suite for tier in ([options.tier] if options.tier else ["quick", "all"]) for suite in TIERS[tier]()],
                        options.only)
    except LookupError as name:
        parser.error(f"no suite of this tier is called {name}; --list prints their names")
    if options.share:
        chosen = take_share(chosen, *options.share)
        print("The labs of this share:", *sorted({lab for suite in chosen for lab in suite.labs}), flush=True)
    if options.list:
        print(*(suite.name for suite in chosen), sep="\n")
        return 0
    prefer_plain_python()
    drop_user_settings()
    progress = None
    if options.tier == "soak":
        os.environ["DLAB_SOAK"] = "1"
        progress = Progress(BUILD / "soak-suites.json", ROOT)
    results = run_all(chosen, progress)
    totals = [sum(column) for column in zip(*(result for result, _ in results))] or [0, 0, 0]
    for _, lines in results:
        for line in lines:
            print(f"  {line}", flush=True)
    print(f"{totals[0]} passed, {totals[1]} failed" + (f", {totals[2]} skipped" if totals[2] else ""))
    return 1 if totals[1] or not totals[0] else 0


if __name__ == "__main__":
    sys.exit(main())
