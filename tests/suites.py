#!/usr/bin/env python3
"""Runs the suites of some tiers (tiers.py) in one pool, and adds up what they count.

A suite is a command whose output ends with a line `N passed, N failed` (`, N skipped` may follow), or a cmocka program.
A failing suite prints the end of its output, without its passes. A passing one prints what it skipped and its `time`
lines. The last line here has the same form.
"""
import argparse
import concurrent.futures
import contextlib
import os
import re
import signal
import subprocess
import sys
import tempfile
import textwrap
import threading
from typing import NamedTuple

import times
from job import Job, drop_user_settings, prefer_plain_python
from tiers import ALONE, COMPUTES, DOCKER, ROOT, TESTS, TIERS, WAITS, choose

# How many suites of a lane run at once. One more than the cores, because most suites also wait a little. The suites
# that use Docker each start and stop the engine, and count its containers.
LANES = {COMPUTES: len(os.sched_getaffinity(0)) + 1, WAITS: 2, DOCKER: 1}
TARGETS = {"quick": "test", "commit": "test-all", "slow": "test-slow", "release": "release-check", "sweep": "sweep"}
SLOWEST = 10
LONG_FORM_FACTOR = 6  # of a suite's time limit, with DLAB_SOAK=1
PRINTING = threading.Lock()
NOTES = re.compile(r"^.*\bskipped\b:? .*$|^\[  SKIPPED \] \D.*$|^ *time .*$", re.M)
NOTES_MAX = 60
PLAIN = re.compile(r"^(\d+) passed, (\d+) failed(?:, (\d+) skipped)?$", re.M)
CMOCKA = re.compile(r"^\[  (PASSED|FAILED|SKIPPED) +\] (\d+) test\(s\)", re.M)


class Result(NamedTuple):
    counts: tuple  # passed, failed, skipped
    failures: list
    time: times.Time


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


def run(suite):
    """A suite that computes gives way to those in real time."""
    priority = ["nice", "-n", "5"] if suite.lane == COMPUTES else []
    minutes = suite.minutes * (LONG_FORM_FACTOR if os.environ.get("DLAB_SOAK") else 1)
    with tempfile.TemporaryDirectory(prefix="dlab-suite-") as folder:
        job = Job([*priority, "python3", "-S", TESTS / "reaper.py", *suite.command, *suite.labs], minutes,
                  end=subprocess.Popen.terminate, cwd=folder, env={**os.environ, "ROOT": str(ROOT), **suite.env})
    result = counts(job.text, job.status)
    with PRINTING:
        tell(suite, result, job)
    lines = [f"{suite.name}: {line.strip()}" for line in failures(job.text)] if result[1] else []
    return Result(result, lines, times.Time(job.cpu, job.wall))


def failures(text):
    """What a log that was cut must still show at its end."""
    return re.findall(r"^.*(?:\bFAILED\b|\bERROR\b).*$", text, re.M)[:20] or text.strip().splitlines()[-1:] or ["no output"]


def tell(suite, result, job):
    mark = "FAILED" if result[1] else "ok    "
    skipped = f", {result[2]} skipped" if result[2] else ""
    print(f"  {mark} {suite.name:<42} {result[0]:>5} passed{skipped}  {job.wall:6.1f} s, CPU {job.cpu:.1f} s", flush=True)
    if result[1]:
        text = re.sub(r"^  ok .*\n", "", job.text, flags=re.M)  # or the passes push a failure out of the excerpt
        print(textwrap.indent(text[-20000:], "    "), flush=True)  # who adds up our last lines must not meet its own
        print(f"    its status: {job.status}", flush=True)  # above 128: a signal, which leaves no other trace
        if job.status == 0:
            print("    A suite must count at least one check, and end with `N passed, 0 failed`.", flush=True)
    else:
        notes = [line.strip() for line in dict.fromkeys(NOTES.findall(job.text)) if not PLAIN.match(line)]
        if len(notes) > NOTES_MAX:
            notes[NOTES_MAX:] = [f"and {len(notes) - NOTES_MAX} more"]
        for line in notes:
            print(f"           {line}", flush=True)


def run_all(suites):
    """The result of each suite, by its name."""
    targets = sorted({target for suite in suites for target in suite.needs})
    if targets and subprocess.run(["make", "--no-print-directory", "-C", ROOT, *targets], close_fds=False).returncode:
        return {"make": Result((0, 1, 0), [f"FAILED make {' '.join(targets)}"], times.Time(0, 0))}
    with contextlib.ExitStack() as stack:
        pools = {lane: concurrent.futures.ThreadPoolExecutor(size) for lane, size in LANES.items()}
        for pool in pools.values():
            stack.callback(pool.shutdown, cancel_futures=True)
        started = {suite.name: pools[suite.lane].submit(run, suite)
                   for suite in times.longest_first(suites) if suite.lane != ALONE}
        results = {name: future.result() for name, future in started.items()}
    return {**results, **{suite.name: run(suite) for suite in suites if suite.lane == ALONE}}


def print_times(measured, limit=None):
    """In seconds, from the costliest suite down."""
    print(f"  {'CPU':>7} {'wall':>7}")
    for name in sorted(measured, key=measured.get, reverse=True)[:limit]:
        print(f"  {measured[name].cpu:7.1f} {measured[name].wall:7.1f}  {name}")
    total = times.total(measured.values())
    print(f"  {total.cpu:7.1f} {total.wall:7.1f}  seconds for all {len(measured)} suites")


def list_suites(suites):
    recorded = times.read()
    for name in (suite.name for suite in suites if suite.name not in recorded):
        print(f"  {'':15}  {name}")
    if known := {suite.name: recorded[suite.name] for suite in suites if suite.name in recorded}:
        print_times(known)


def report(results):
    """Returns the exit status."""
    if len(results) > SLOWEST:
        print_times({name: result.time for name, result in results.items()}, SLOWEST)
    for result in results.values():
        for line in result.failures:
            print(f"  {line}")
    passed, failed, skipped = (sum(result.counts[column] for result in results.values()) for column in range(3))
    print(f"{passed} passed, {failed} failed" + (f", {skipped} skipped" if skipped else ""))
    return 1 if failed or not passed else 0


def read_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("tiers", nargs="*", metavar="TIER", help=f"of {', '.join(TIERS)}; default: quick and commit")
    parser.add_argument("--only", nargs="*", default=[], metavar="NAME", help="labs, or parts of the names of suites")
    parser.add_argument("--list", action="store_true", help="print the suites, with their recorded times")
    parser.add_argument("--record", action="store_true", help="write the times of those that pass to times.tsv")
    options = parser.parse_args()
    tiers = options.tiers or ["quick", "commit"]
    if unknown := set(tiers) - TIERS.keys():
        parser.error(f"no tier is called {min(unknown)}")
    try:
        return options, choose([suite for tier in tiers for suite in TIERS[tier]()], options.only)
    except LookupError as name:
        others = [tier for tier in TIERS if any(name.args[0] in suite.name for suite in TIERS[tier]())]
        where = f"`make {TARGETS[others[0]]}` has one" if others else "--list prints their names"
        parser.error(f"no lab or suite here is called {name}; {where}")


def main():
    options, chosen = read_options()
    if options.list:
        signal.signal(signal.SIGPIPE, signal.SIG_DFL)  # end quietly when the reader, such as `head`, has seen enough
        list_suites(chosen)
        return 0
    prefer_plain_python()
    drop_user_settings()
    results = run_all(chosen)
    if options.record:
        whole = {suite.name for tier in TIERS.values() for suite in tier() if suite in chosen}
        times.record({name: result.time for name, result in results.items() if name in whole and not result.failures})
    return report(results)


if __name__ == "__main__":
    sys.exit(main())
