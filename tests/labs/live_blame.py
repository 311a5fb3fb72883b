#!/usr/bin/env python3
"""Random live runs never blame a correct node, and a saved run breaks the rule that its live run has broken.

The settings of tests/live/LAB/*.scenario, and their commands before the first caption, describe the clusters.
"""
import argparse
import collections
import contextlib
import json
import pathlib
import random
import re
import shutil
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import ROOT, dlab, tally
from lab import Lab
from live_rules import need_no_accusation, query, report_of
from random_user import MENU_FAULTS, TooFewNodes, random_user
from soak import nodes_of

LARGEST_CLUSTER = 7
SMALLEST_CLUSTERS = {"shard": 3}  # its spare nodes must leave at least one member
CHECKER_FAILURES = "made no progress|killed by signal|exited with|cannot be read|its checker"
MESSAGES = "SELECT t / 1000, kind, src, dst, text FROM events WHERE msg > 0 AND t < {} ORDER BY seq"


def commands_of(text):
    return [line for line in text.splitlines() if line and not re.match(r"#|\w+: ", line)]


def cluster_of(scenario):
    """The number of nodes, the other options of `dlab run`, and the commands that set the cluster up."""
    head = scenario.read_text().partition("\ncaption:")[0]
    settings = dict(line.split(": ", 1) for line in head.splitlines() if re.match(r"\w+: ", line))
    options = ["--set", settings["set"]] if "set" in settings else []
    return int(settings.get("nodes", 3)), options, commands_of(head)


def faults_of(seed, rng):
    """A few kinds to a run, or one outside the fault model would excuse nearly every run. Each kind gets its turn."""
    others = [fault for fault in MENU_FAULTS if not re.match("powerloss|corrupt|re[sc]|heal", fault)]
    return [MENU_FAULTS[seed % len(MENU_FAULTS)], *rng.sample(others, 3), rng.choice(["crash @", "isolate @", "lie @"])]


def correct_node(lab, seed):
    """The C reference is the cheapest node, so it takes three turns in four."""
    reference, *others = [(language, source) for _, language, source, part in nodes_of(lab)
                          if not part and (language != "go" or shutil.which("go"))]
    return lab.build(*(reference if seed % 4 else others[seed // 4 % len(others)]))[0]


def blames_no_correct_node(lab, scenarios, seed, folder, counts):
    rng = random.Random(f"{lab.id} {seed}")
    usual, options, setup = cluster_of(rng.choice(scenarios))
    nodes = usual if seed % 3 == 0 else max(seed % LARGEST_CLUSTER + 1, SMALLEST_CLUSTERS.get(lab.id, 1))
    if not options or rng.random() < 0.5:
        options = ["--test", rng.choice(lab.first_tests())]
    node, faults = correct_node(lab, seed), faults_of(seed, rng)
    for size in nodes, usual:
        words = [*options, "--nodes", size, "--seed", seed]
        with contextlib.suppress(TooFewNodes), random_user(lab, words, node, rng, faults, folder) as user:
            user.type(*setup)
            user.play()
            break
    report = report_of(folder / "run.db")
    stopped = [check["stopped"] for check in report["checks"] if "stopped" in check]
    counts.update({"runs": 1, "unchecked": int(not report["checks"]), "with a stopped check": int(bool(stopped)),
                   "beyond the fault model": int("assumption" in report.get("violation", {}))})
    need_no_accusation(folder / "run.db", user.script())
    assert report["checks"] or nodes != usual or "--test" in options, "the run checks no rule"
    assert not [why for why in stopped if re.search(CHECKER_FAILURES, why)], (stopped, user.script())


def need_same_violation(lab, command, violation, folder, script):
    """Beyond the fault model, a test names the rule but gives no verdict."""
    job = lab.grade("saved", command, "--scenario", "saved.scenario", "--seeds", "1", "--keep", "--brief",
                    "--no-shrink", "--diagnose", "never", cwd=folder)
    assert job.runs, job.text
    run = job.runs[0]
    if "assumption" in violation:
        assert run["verdict"] == "unknown" and violation["rule"] in run["seen"], job.text
    else:
        assert (run["verdict"], run.get("rule")) == ("failed", violation["rule"]), (violation["rule"], job.text)
    messages = MESSAGES.format(min(violation["t_ns"], *query(folder / run["file"], "SELECT max(t) FROM events")[0]))
    assert query(folder / run["file"], messages) == query(folder / "run.db", messages), f"the messages differ\n{script}"


def a_saved_run_breaks_its_rule(lab, scenarios, seed, folder, counts):
    """If the random commands break no rule, the known attack follows them."""
    rng = random.Random(f"saved {lab.id} {seed}")
    scenario = rng.choice(scenarios)
    nodes, options, setup = cluster_of(scenario)
    command = ["python3", ROOT / "tests/wrong" / lab.id / f"{scenario.stem}.py"]
    faults = faults_of(rng.randrange(len(MENU_FAULTS)), rng)
    with random_user(lab, [*options, "--nodes", nodes, "--seed", seed], command, rng, faults, folder) as user:
        user.type(*setup)
        user.play(turns=8)
        if "Rule broken" not in user.output:
            user.type(*commands_of(scenario.read_text())[len(setup):])
        said = user.type("save saved.scenario")
    if violation := report_of(folder / "run.db").get("violation"):
        counts["saved violations"] += 1
        assert "broke the rule again" in said, f"{violation['rule']}\n{said}{user.script()}"
        need_same_violation(lab, command, violation, folder, user.script())


def check_lab(lab, scenarios, options):
    counts = collections.Counter()
    for check, runs in (blames_no_correct_node, options.runs), (a_saved_run_breaks_its_rule, options.saves):
        for seed in range(options.seed, options.seed + runs):
            with tempfile.TemporaryDirectory() as folder:
                name = f"{lab.id}: {check.__name__.replace('_', ' ')}, seed {seed}"
                tally.attempt(name, check, lab, scenarios, seed, pathlib.Path(folder), counts)
    print(f"          {lab.id}:", ", ".join(f"{count} {what}" for what, count in counts.items()), flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--runs", type=int, default=6, help="runs of correct nodes in each lab")
    parser.add_argument("--saves", type=int, default=1, help="saved runs of wrong nodes in each lab")
    parser.add_argument("--seed", type=int, default=1, help="of the first run")
    parser.add_argument("labs", nargs="*")
    options = parser.parse_args()
    assert "isolate @" in MENU_FAULTS, "the tables of menu.c have changed their form"
    for row in json.loads(dlab("list", "--json").stdout)["labs"]:
        scenarios = sorted((ROOT / "tests/live" / row["id"]).glob("*.scenario"))
        if scenarios and row["id"] in (options.labs or [row["id"]]):
            check_lab(Lab(row, "-O0"), scenarios, options)
    tally.finish()


if __name__ == "__main__":
    main()
