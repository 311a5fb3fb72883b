"""The share of unsafe nodes that the storms catch without the directed tests. README.md has the settings."""
import concurrent.futures
import hashlib
import itertools
import json
import math
import os
import statistics
import sys
import tempfile
from pathlib import Path

import storm_sample
from part_verdicts import BASELINE, has_baseline
from timing import BUILD, DLAB, ROOT, TINY, chosen_labs

sys.path[1:1] = [str(ROOT / "tests"), str(ROOT / "tests/labs")]
import recorded_seeds
from job import Job

BY_NAME = True  # it takes hours
LIMITS = 10, 50, 500
MAIN_PATH, ELECTIVES = "main path", "electives"
GOALS = {(MAIN_PATH, 50): 85, (MAIN_PATH, 500): 95, (ELECTIVES, 500): 90}  # percent of the held-out sample
SAMPLE_SIZE = 100
DIRECTED_SEEDS = 20  # from the recorded one, which normally fails
# A storm that starts from a directed test must not use the one that this variable names.
LEFT_OUT_TEST = "DLAB_STORMS_WITHOUT"
MINUTES_PER_COMMAND = 120


class Unmeasured(Exception):
    """The command says nothing about the node, for example because it was interrupted."""


class Results:
    """A folder with one file for each finished measurement, named after all that the measurement depends on."""

    def __init__(self, folder):
        self.folder = folder
        folder.mkdir(parents=True, exist_ok=True)

    def get(self, key, measure):
        file = self.folder / f"{hashlib.sha256(json.dumps(key).encode()).hexdigest()}.json"
        if not file.exists():
            text = json.dumps(measure())
            draft = file.with_suffix(f".{os.getpid()}")
            draft.write_text(text)
            draft.replace(file)
        return json.loads(file.read_text())


def digest_of(*files):
    return hashlib.sha256(b"".join(file.read_bytes() for file in files)).hexdigest()


def source_digest(node):
    """A wrong node is a subclass of its lab's reference."""
    return digest_of(node.path, *sorted((ROOT / "solutions" / node.lab / "python").glob("*.py")))


# --- one node ---

def play(dlab, node, test, first_seed, seeds):
    """The runs up to the first that does not pass, and their CPU time. dlab confirms a failure with cold starts."""
    env = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "DLAB"))}
    with tempfile.TemporaryDirectory(prefix="dlab-bench-") as folder:
        report = Path(folder, "report.json")
        job = Job([dlab, "test", node.lab, "-t", test, "--fabric", "sim", "--seed", first_seed, "--seeds", seeds,
                   "-j", 1, "-x", "--no-shrink", "--diagnose", "never", "--json", report, "--", sys.executable,
                   node.path], minutes=MINUTES_PER_COMMAND, cwd=folder, env={**env, LEFT_OUT_TEST: node.test})
        tests = json.loads(report.read_text())["tests"] if job.status in (0, 1, 3) and report.exists() else []
    runs = [run for one in tests if one["id"] == test for run in one["runs"]]
    if not runs or (runs[-1]["verdict"] == "passed" and len(runs) < seeds):
        raise Unmeasured(f"{node.name}: {test} ended with status {job.status}\n{job.text}")
    return runs, job.cpu


def directed_kind(node):
    """Of the violation in the node's own test. This tree's dlab decides, so that all builds get one sample."""
    runs, _ = play(DLAB, node, node.test, recorded_seeds.seed_of(node.path), DIRECTED_SEEDS)
    if runs[-1]["verdict"] != "failed":
        raise Unmeasured(f"{node.name} does not fail {node.test}")
    return runs[-1]["kind"]


def is_catch(run):
    """A busy machine can exceed a limit of real time, and a cluster that did not start met no fault."""
    return run["verdict"] == "failed" and not run["timed_out"] and not run["start_failed"]


def storm(dlab, node, tests, storms):
    """The lowest seed with which one of these tests catches the node."""
    outcome = {"node": node.name, "caught": None, "no_verdict": 0, "cpu": 0}
    for test in tests:
        seed, last_seed = 1, outcome["caught"]["seed"] - 1 if outcome["caught"] else storms
        while seed <= last_seed:
            runs, cpu = play(dlab, node, test, seed, last_seed - seed + 1)
            run = runs[-1]
            outcome["cpu"] += cpu
            if is_catch(run):
                outcome["caught"] = {"test": test, **{key: run[key] for key in ("seed", "events", "kind", "rule")}}
                break
            outcome["no_verdict"] += run["verdict"] != "passed"
            seed = run["seed"] + 1
    return outcome


# --- a sample ---

def unsafe_sample(results, nodes, size):
    def is_unsafe(node):
        return results.get(["kind", node.name, source_digest(node)], lambda: directed_kind(node)) == "safety"
    return list(itertools.islice(filter(is_unsafe, nodes), size))


def measure(results, dlab, nodes, storms, jobs):
    tests = {lab["id"]: [test["id"] for test in lab["tests"] if storm_sample.is_storm(test["id"])]
             for lab in chosen_labs(dlab)}
    build = digest_of(dlab)

    def storm_same_build(node):
        outcome = storm(dlab, node, tests[node.lab], storms)
        if digest_of(dlab) != build:
            raise Unmeasured(f"{dlab} was rebuilt during the measurement")
        return outcome

    def outcome_of(node):
        return results.get(["storms", build, node.name, source_digest(node), storms], lambda: storm_same_build(node))

    pool = concurrent.futures.ThreadPoolExecutor(jobs)
    try:
        return list(pool.map(outcome_of, nodes))
    finally:
        pool.shutdown(cancel_futures=True)


def summarize(report, group, outcomes, storms, goals):
    catches = [outcome["caught"] for outcome in outcomes if outcome["caught"]]
    for limit in sorted({min(limit, storms) for limit in LIMITS} | {storms}):
        caught = sum(catch["seed"] <= limit for catch in catches)
        percent = math.floor(100 * caught / len(outcomes))
        what, text = f"{group}: caught within {limit} storms", f"{percent}%, {caught} of {len(outcomes)} nodes"
        if (group, limit) in goals:
            report.at_least(what, percent, goals[group, limit], text)
        else:
            report.line(what, text)
    if catches:
        report.line(f"{group}: events in a first failing run",
                    f"{statistics.median(catch['events'] for catch in catches):,.0f} (median)")
        report.line(f"{group}: catches that are not about safety", str(sum(one["kind"] != "safety" for one in catches)))
    report.line(f"{group}: storms without a verdict", str(sum(outcome["no_verdict"] for outcome in outcomes)))
    report.line(f"{group}: CPU time", f"{sum(outcome['cpu'] for outcome in outcomes):,.0f} s")


def list_nodes(report, outcomes):
    for outcome in sorted(outcomes, key=lambda outcome: outcome["node"]):
        catch = outcome["caught"]
        report.line(f"  {outcome['node']}",
                    f"{catch['test']} {catch['seed']}, {catch['events']:,} events" if catch else "not caught")


def run(report, _):
    half = os.environ.get("BENCH_HALF", storm_sample.STUDIED)
    if half not in (storm_sample.STUDIED, storm_sample.HELD_OUT):
        sys.exit(f"bench: BENCH_HALF must be {storm_sample.STUDIED} or {storm_sample.HELD_OUT}")
    if not has_baseline():
        report.line(f"the storms, on the nodes of {BASELINE}", "not measured: the commit is not in the git history")
        return
    dlab = Path(os.environ.get("BENCH_DLAB", DLAB)).resolve()
    size = int(os.environ.get("BENCH_NODES", 1 if TINY else SAMPLE_SIZE))
    storms = int(os.environ.get("BENCH_STORMS", 2 if TINY else LIMITS[-1]))
    jobs = int(os.environ.get("BENCH_JOBS", len(os.sched_getaffinity(0))))
    results = Results(Path(os.environ.get("BENCH_RESULTS", BUILD / "bench-storms")))
    is_official = half == storm_sample.HELD_OUT and size == SAMPLE_SIZE and "BENCH_LABS" not in os.environ
    groups = {lab["id"]: ELECTIVES if lab["elective"] else MAIN_PATH for lab in chosen_labs(DLAB)}
    paths = ROOT.glob("tests/wrong/*/*.py") if TINY else storm_sample.released_paths(BASELINE)
    nodes = storm_sample.candidates(paths, half)
    report.line(f"the storms alone, on the {half} half", str(dlab))
    for group in MAIN_PATH, ELECTIVES:
        try:
            sample = unsafe_sample(results, [node for node in nodes if groups.get(node.lab) == group], size)
            outcomes = measure(results, dlab, sample, storms, jobs)
        except Unmeasured as reason:
            sys.exit(f"bench: {reason}\nThe same command continues the measurement.")
        if outcomes:
            summarize(report, group, outcomes, storms, GOALS if is_official else {})
        if half == storm_sample.STUDIED:
            list_nodes(report, outcomes)
