#!/usr/bin/env python3
"""Checks that the main path's Python nodes get their verdicts without lockstep, and with a harmless extra message.

A wrong node must still fail its test, or the report must name its rule as not checked. At least 98 % must fail.
A right node must still pass, except that the extra message may exceed a budget. disguised_node.py has the disguises."""
import argparse
import concurrent.futures
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import tally
from lab import DLAB, ROOT, Lab

DISGUISES = {"own-clock": "OwnClock", "extra-message": "ExtraMessage", "late-reports": "LateReports"}
LATE_REPORT_LABS = ("raft", "raft-kv")  # only their right nodes get that disguise
CLOCK_LABS = ("lamport", "vector")  # every message needs a timestamp there, so an empty one is not harmless
LOCKSTEP_MISTAKES = ("echo/spins_on_a_timer",)  # these nodes are right with a clock of their own
CAUGHT_PERCENT, WRONG_SEEDS, WRONG_STORMS = 98, 20, 500
SETTINGS = {"DLAB_RERUN": "0", "DLAB_CONFIRM": "0", "DLAB_NO_SHRINK": "1"}

# For CI: a wrong node for each kind of check that needs care without lockstep, and right nodes on such tests.
SAMPLE_WRONG = ("raft/restart_reports_nothing", "raft/acknowledges_its_whole_log", "raft/votes_in_secret",
                "raft/conflict_cuts_to_commit", "two-phase-commit/saves_epoch_late")
SAMPLE_RIGHT = {"raft/python": ("persist-replaced", "member-remove"),
                "two-phase-commit/python": ("votes-many", "calm-cost")}


def copy_sources(folder, disguise):
    """Nodes find the SDK and their reference by relative paths."""
    for pattern in ("core/sdk/python", "solutions", "tests/wrong", "tests/right", "stages/*/*/start/python"):
        for source in ROOT.glob(pattern):
            shutil.copytree(source, folder / source.relative_to(ROOT), ignore=shutil.ignore_patterns("c", "go"))
    with open(folder / "core/sdk/python/dlab.py", "a") as sdk:
        sdk.write(f"\n{Path(__file__).with_name('disguised_node.py').read_text()}\nNode = {DISGUISES[disguise]}\n")


def header(path, key):
    match = re.search(rf"^# {key}: *(.+)", path.read_text(), re.M)
    return match[1] if match else None


def name_of(path):
    """LAB/NODE, or LAB/python for a reference."""
    return f"{path.parts[-3]}/python" if path.parent.name == "python" else f"{path.parent.name}/{path.stem}"


def applies(disguise, lab, path):
    if disguise == "late-reports":
        return lab.id in LATE_REPORT_LABS and "wrong" not in path.relative_to(ROOT).parts
    return lab.id not in CLOCK_LABS if disguise == "extra-message" else name_of(path) not in LOCKSTEP_MISTAKES


def grade(lab, path, tree, *options):
    with tempfile.TemporaryDirectory() as folder:
        return lab.grade("disguises", ["python3", tree / path.relative_to(ROOT)], *options, cwd=folder,
                         env={**os.environ, **SETTINGS})


def check_wrong(lab, path, tree, options):
    """Returns whether the node was caught."""
    test = header(path, "test").split()[0]
    seeds = WRONG_STORMS if test.endswith("storm") else options.seeds
    job = grade(lab, path, tree, "-t", test, "--seeds", str(seeds), "-x")
    what = f"{name_of(path)}, {tree.name}"
    failure = next((run for run in job.runs if run["verdict"] == "failed"), None)
    if failure:
        tally.check(f"{what}: fails {test} with seed {failure['seed']} ({failure['rule']})", True)
        return True
    notices = {one["what"] for run in job.runs for one in run.get("skipped", [])}
    named = {number for notice in notices for number in re.findall(r"\(rule (\d+)\)", notice)}
    tally.check(f"{what}: escapes {test}, and a notice names its rule",
                job.status == 0 and named & set(re.findall(r"\d+", header(path, "rule") or "")), job.text[-1500:])
    return False


def check_right(lab, path, tree, options):
    part = header(path, "part")
    tests = lab.tests_of(part and part.split()[0])
    chosen = SAMPLE_RIGHT[name_of(path)] if options.ci else options.test or tests
    for test in (test for test in tests if test in chosen):
        job = grade(lab, path, tree, "-t", test, "--seeds", str(options.storms if test.endswith("storm") else 1))
        failures = [run for run in job.runs if run["verdict"] != "passed"]
        over_budget = tree.name == "extra-message" and failures and all(run.get("kind") == "cost" for run in failures)
        tally.check(f"{name_of(path)}, {tree.name}: passes {test}", job.status == 0 or over_budget, job.text[-3000:])


def choose_nodes(labs, options):
    """The wrong and the right nodes, each with its lab."""
    wrong = [(lab, path) for lab in labs for path in sorted(ROOT.glob(f"tests/wrong/{lab.id}/*.py"))]
    right = [(lab, path) for lab in labs
             for path in (lab.build("python", ROOT / "solutions" / lab.id / "python")[0][1],
                          *sorted(ROOT.glob(f"tests/right/{lab.id}/*.py")))]
    if options.ci:
        return ([node for node in wrong if name_of(node[1]) in SAMPLE_WRONG],
                [node for node in right if name_of(node[1]) in SAMPLE_RIGHT])
    return [[(lab, path) for lab, path in nodes if not options.names or {lab.id, name_of(path)} & set(options.names)]
            for nodes in (wrong, [] if options.wrong else right)]


def read_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="LAB[/NODE]", help="the reference is LAB/python")
    parser.add_argument("-j", type=int, default=len(os.sched_getaffinity(0)), help="nodes at a time")
    parser.add_argument("-t", "--test", action="append", help="right nodes run only this test")
    parser.add_argument("-d", "--disguise", action="append", choices=DISGUISES)
    parser.add_argument("--ci", action="store_true", help="only a small fixed sample")
    parser.add_argument("--wrong", action="store_true", help="only wrong nodes")
    parser.add_argument("--seeds", type=int, default=WRONG_SEEDS, help="at most, for a wrong node's directed test")
    parser.add_argument("--storms", type=int, default=20, help="for a right node")
    return parser.parse_args()


def main():
    options = read_options()
    rows = json.loads(subprocess.check_output([DLAB, "list", "--json"]))["labs"]
    labs = [Lab(row) for row in rows if row["kind"] == "lines" and not row["elective"]]
    wrong, right = choose_nodes(labs, options)
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(options.j) as pool:
        trees = [Path(folder, disguise) for disguise in options.disguise or DISGUISES]
        for tree in trees:
            copy_sources(tree, tree.name)
        wrong_runs = [pool.submit(check_wrong, lab, path, tree, options) for lab, path in wrong for tree in trees
                      if applies(tree.name, lab, path)]
        right_runs = [pool.submit(check_right, lab, path, tree, options) for lab, path in right for tree in trees
                      if applies(tree.name, lab, path)]
        caught = sum(run.result() for run in wrong_runs)
        for run in right_runs:
            run.result()
    figure = f"{caught} of {len(wrong_runs)} disguised wrong nodes are caught"
    if options.names:
        print(figure)
    else:
        tally.check(figure, wrong_runs and 100 * caught >= CAUGHT_PERCENT * len(wrong_runs))
    tally.finish()


if __name__ == "__main__":
    main()
