"""Against the last release: the CPU time from command to finished verdict over the main path's wrong nodes, and the
time of the simulator's steps and of a full pass of raft and pbft. It takes the slowest wrong nodes and every 20th, or
all with BENCH_FULL=1. BENCH_BASELINE names a built tree of that release; without it, one is built."""
import json
import os
import re
import statistics
import subprocess
import sys
from pathlib import Path

from timing import DLAB, ROOT, TINY, c_node, chosen_labs, cpu_seconds, on_two_cores, time_test

sys.path.insert(0, str(ROOT / "tests/labs"))
import recorded_seeds

BASELINE = "c46db12b7"
MEDIAN_GOAL, SLOWEST_GOAL, STEP_GOAL, FULL_PASS_GOAL = 1, 1.05, 1.05, 1.05
# They fail only after tens of thousands of requests, so no sample may miss them.
SLOWEST = [Path(f"tests/wrong/unique-ids/{name}.py")
           for name in ("eight_bit_incarnation", "rewrites_in_place", "random_32_bits", "sixteen_bit_sequence")]
SLICES, STEPS = (2, 50) if TINY else (20, 15000)
ROUNDS = 1 if TINY else 3


def has_baseline():
    return TINY or not subprocess.run(["git", "cat-file", "-e", BASELINE], cwd=ROOT, capture_output=True).returncode


def baseline_tree(folder):
    if TINY:
        return ROOT
    if "BENCH_BASELINE" in os.environ:
        return Path(os.environ["BENCH_BASELINE"])
    tree = folder / BASELINE
    tree.mkdir()
    archive = subprocess.check_output(["git", "archive", BASELINE], cwd=ROOT)
    subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
    subprocess.run(["make", "-j2", "BUILD=build"], cwd=tree, check=True, stdout=subprocess.DEVNULL)
    return tree


def program(tree):
    return DLAB if tree == ROOT else tree / "build/dlab"


def wrong_nodes(baseline):
    """Paths below a tree, of nodes that both trees have."""
    labs = [lab["id"] for lab in chosen_labs(DLAB) if not lab["elective"]]
    paths = [path.relative_to(baseline) for lab in labs for path in sorted(baseline.glob(f"tests/wrong/{lab}/*.py"))]
    paths = [path for path in paths if (ROOT / path).exists() and re.match(r"# test: ", (ROOT / path).read_text())]
    return paths if os.environ.get("BENCH_FULL") else paths[::20]


def seconds_to_verdict(tree, path, folder):
    node = tree / path
    test = re.match(r"# test: ([\w-]+)", node.read_text())[1]
    env = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "DLAB"))}
    began = cpu_seconds()
    done = subprocess.run([program(tree), "test", path.parent.name, "-t", test, "--fabric", "sim", "--seed",
                           str(recorded_seeds.seed_of(node)), "--", sys.executable, node], cwd=folder, env=env,
                          capture_output=True, text=True, preexec_fn=on_two_cores)
    if done.returncode != 1:
        sys.exit(f"bench: {node} did not fail\n{done.stdout}{done.stderr}")
    return cpu_seconds() - began


def verdicts(report, baseline, folder):
    sample = wrong_nodes(baseline)
    paths = sample + [path for path in SLOWEST if path not in sample and not TINY]
    before, now = zip(*([seconds_to_verdict(tree, path, folder) for tree in (baseline, ROOT)] for path in paths))
    old, new = statistics.median(before[:len(sample)]), statistics.median(now[:len(sample)])
    report.at_most(f"verdict, median of {len(sample)} wrong nodes", new / old, MEDIAN_GOAL,
                   f"{new:.2f} s, was {old:.2f} s: {new / old:.2f} times")
    old, new = max(before), max(now)
    report.at_most(f"verdict, slowest ({paths[now.index(new)].stem})", new / old, SLOWEST_GOAL,
                   f"{new:.2f} s, was {old:.2f} s: {new / old:.2f} times")


def compare_passes(report, baseline, folder, lab, options):
    """Each tree tests its own reference. The trees take turns, and the fastest round of each counts."""
    nodes = []
    for side, tree in enumerate((baseline, ROOT)):
        (folder / str(side)).mkdir(exist_ok=True)
        nodes.append((tree, c_node(tree, lab, folder / str(side))))
    rounds = [[time_test(program(tree), lab, options, node, folder).seconds for tree, node in nodes]
              for _ in range(ROUNDS)]
    old, new = map(min, zip(*rounds))
    report.at_most(f"full pass of {lab}, C", round(new / old, 2), FULL_PASS_GOAL,
                   f"{new:.2f} s, was {old:.2f} s: {new / old:.2f} times")


def passes(report, baseline, folder):
    for lab in ("broadcast",) if TINY else ("raft", "pbft"):
        options = ["-t", "storm", "--seeds", "2"] if TINY else []
        compare_passes(report, baseline, folder, lab, options)


def steps(report, baseline, folder):
    """Each tree's steps are measured against the same bare loop, in the same process."""
    tools = DLAB.parent / "tests/bench"
    if baseline != ROOT:
        subprocess.run(["make", "-j2", "BUILD=build", "build/tests/bench/bench_sim"], cwd=baseline, check=True,
                       stdout=subprocess.DEVNULL)
    words = ["steps", str(SLICES), str(STEPS), "-", tools / "copy_node", tools / "node_echo"]
    rounds = [[json.loads(subprocess.check_output([program(tree).parent / "tests/bench/bench_sim", *words], cwd=folder))
               for tree in (baseline, ROOT)] for _ in range(ROUNDS)]
    old, new = (statistics.median(one["ratio"] for one in side) for side in zip(*rounds))
    report.at_most("time of a step on sim", round(old / new, 2), STEP_GOAL, f"{old / new:.2f} times")


def run(report, folder):
    if not has_baseline():
        report.line(f"verdicts against {BASELINE}", "not measured: the commit is not in the git history")
        return
    baseline = baseline_tree(folder)
    verdicts(report, baseline, folder)
    steps(report, baseline, folder)
    passes(report, baseline, folder)
