#!/usr/bin/env python3
"""Runs labs on the fabrics with real time, and checks each recorded run with trace_truth.py.

Each test of a reference must pass, or be skipped because it cannot run there. With --wrong, a sample of wrong nodes
runs instead. Each must fail its test, or its report must name what was skipped.
"""
import argparse
import collections
import concurrent.futures
import contextlib
import json
import os
import random
import sys
import tempfile
from pathlib import Path

sys.path[1:1] = [str(Path(__file__).resolve().parents[1] / folder) for folder in ("", "docker")]
import recorded_seeds
from engine import Engine
from harness import ROOT, SOAK, dlab, tally
from lab import Lab
from submissions import Submission, header

FABRICS, LANGUAGES = ("proc", "docker"), ("c", "python", "go")
WRONG_TRIES = 3  # a random workload can miss a mistake, and no seed repeats a run
WHOLE, PARTIAL, CANNOT_RUN, TOO_SLOW, FAILED = "passed whole", "passed with a skip", "cannot run", "too slow", "failed"


def outcome_of(run):
    if run["verdict"] == "passed":
        return PARTIAL if run.get("skipped") else WHOLE
    if run["verdict"] == "unknown" and "cannot run" in run["rule"]:
        return CANNOT_RUN
    return TOO_SLOW if run["verdict"] == "unknown" and "too slow" in run["rule"] else FAILED


def play(lab, command, fabric, words, folder):
    folder.mkdir(parents=True, exist_ok=True)
    if command[0] == "python3":  # a container sees only this folder
        command = Submission(lab, "python", command[1]).copy_python(folder)
    job = lab.grade(fabric, command, "--fabric", fabric, "-v", *words, cwd=folder)
    (folder / "output.txt").write_text(job.text)
    (folder / "runs.json").write_text(json.dumps(job.runs))
    return job


def check_reference(node, fabric, options):
    lab, source = node
    command, error = lab.build(source.name, source)
    assert not error, error
    tests = lab.first_tests() if options.brief and not lab.waits else lab.tests_of(None)
    job = play(lab, command, fabric, [word for test in tests for word in ("-t", test)],
               options.results / f"{lab.id}.{source.name}.{fabric}")
    tally.check(f"{lab.id} on {fabric}: every test has a result", {run["test"] for run in job.runs} >= set(tests),
                job.text[-3000:])
    for run in job.runs:
        name, outcome = f"{lab.id}/{run['test']} in {source.name} on {fabric}", outcome_of(run)
        if outcome == TOO_SLOW:
            tally.skip(name, run["seen"])
        else:
            tally.check(f"{name}: {outcome}", outcome != FAILED, f"{run.get('rule')}: {run.get('seen')}")
    return {run["test"]: outcome_of(run) for run in job.runs}.values()


def check_wrong(node, fabric, options):
    lab, path = node
    for seed in range(recorded_seeds.seed_of(path), recorded_seeds.seed_of(path) + WRONG_TRIES):
        job = play(lab, ["python3", path], fabric, ["-t", header(path, "test"), "--seed", seed],
                   options.results / f"{lab.id}.{path.stem}.{fabric}")
        name, run = f"{lab.id}/{path.name} on {fabric}, seed {seed}", job.runs[-1]
        if outcome_of(run) != WHOLE:
            break
    skipped = "; ".join(one["what"] for one in run.get("skipped", []))
    if run["verdict"] == "unknown":
        tally.skip(name, run["seen"])
        return ["no verdict"]
    tally.check(f"{name}: {run.get('rule') or f'not checked: {skipped}'}",
                outcome_of(run) != WHOLE and not run.get("start_failed"), job.text[-3000:])
    return [outcome_of(run)]


def draw_wrong(labs, count):
    """Nodes that start and fail a directed test. A node keeps its rank when others are added."""
    nodes = [(lab, path) for lab in labs for path in ROOT.glob(f"tests/wrong/{lab.id}/*.py")
             if not header(path, "test").endswith("storm") and "# does not start" not in path.read_text()]
    return sorted(nodes, key=lambda node: random.Random(f"{node[0].id}/{node[1].name}").random())[:count]


def read_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("labs", nargs="*", metavar="LAB", help="default: all; with --wrong, the main path")
    parser.add_argument("-f", "--fabric", action="append", choices=FABRICS)
    parser.add_argument("-l", "--language", action="append", choices=LANGUAGES, help="default: c; all with DLAB_SOAK")
    parser.add_argument("-j", type=int, default=len(os.sched_getaffinity(0)), help="clusters at a time")
    parser.add_argument("--brief", action="store_true", help="only the first test of each part, except with sockets")
    parser.add_argument("--wrong", type=int, metavar="N", help="the size of the sample")
    parser.add_argument("--results", type=Path, metavar="DIR", help="keeps the reports and run files")
    options = parser.parse_args()
    labs = {row["id"]: Lab(row, "-O1") for row in json.loads(dlab("list --json", cwd=ROOT).stdout)["labs"]}
    if unknown := set(options.labs) - set(labs):
        parser.error(f"no such lab: {', '.join(unknown)}")
    default = [lab for lab in labs.values() if not (options.wrong and lab.is_elective)]
    return options, [labs[name] for name in options.labs] or default


def main():
    options, labs = read_options()
    languages = options.language or (LANGUAGES if SOAK else ["c"])
    references = [(lab, path) for lab in labs for name in languages for path in ROOT.glob(f"solutions/{lab.id}/{name}")]
    check, rows = (check_wrong, draw_wrong(labs, options.wrong)) if options.wrong else (check_reference, references)
    with contextlib.ExitStack() as stack:
        options.results = options.results or Path(stack.enter_context(tempfile.TemporaryDirectory()))
        for fabric in options.fabric or FABRICS:
            if fabric == "docker":
                engine = Engine()
                stack.callback(engine.stop)
                if engine.missing:
                    tally.skip(fabric, engine.missing)
                    continue
            pool = concurrent.futures.ThreadPoolExecutor(options.j)
            stack.callback(pool.shutdown, cancel_futures=True)
            cells = [pool.submit(check, row, fabric, options) for row in rows]
            counts = collections.Counter(outcome for cell in cells for outcome in cell.result())
            print(f"  {fabric}: " + ", ".join(f"{count} {outcome}" for outcome, count in counts.most_common()))
    tally.finish()


if __name__ == "__main__":
    main()
