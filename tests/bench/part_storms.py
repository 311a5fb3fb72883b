"""Storms per second on two cores, against the previous release. Each release has its own storms, reference solutions
and SDKs. BENCH_FULL=1 runs all 500 storms; with fewer, starting the workers and fork servers weighs more."""
import os
import statistics
import subprocess

from timing import BUILD, DLAB, ROOT, TINY, c_node, python_node, time_test

BASELINE = "e03e90db"
GOAL = 1.5
# One lab from each stage of the course, and two from the stage on consensus.
LABS = "exactly-once broadcast quorum raft paxos two-phase-commit mapreduce pbft kafka kademlia"
RUNS = 2 if TINY else 500 if os.environ.get("BENCH_FULL") else 150


def build_baseline():
    """The root of its tree, which is built once and kept. None if the repository does not have the commit."""
    tree = BUILD / "baseline" / BASELINE
    if not (tree / "build/dlab").exists():
        try:
            archive = subprocess.run(["git", "archive", BASELINE], cwd=ROOT, capture_output=True, check=True).stdout
        except (OSError, subprocess.CalledProcessError):
            return None
        tree.mkdir(parents=True, exist_ok=True)
        subprocess.run(["tar", "-x", "-C", tree], input=archive, check=True)
        env = {name: value for name, value in os.environ.items() if name not in ("BUILD", "MAKEFLAGS", "OPT")}
        subprocess.run(["make", "-s", "-j2", "build/dlab"], cwd=tree, env=env, check=True, stdout=subprocess.DEVNULL)
    return tree


def storms(dlab, root, lab, language, folder):
    """Storms per second, and per second of CPU."""
    node = c_node(root, lab, folder) if language == "C" else python_node(root, lab)
    took = time_test(dlab, lab, ["-t", "storm", "--seeds", str(RUNS)], node, folder)
    return took.runs / took.seconds, took.runs / took.cpu_seconds


def compare(report, tree, language, folder):
    ratios, cpu_ratios = [], []
    for lab in os.environ.get("BENCH_LABS", "echo" if TINY else LABS).split():
        old, old_cpu = storms(DLAB if TINY else tree / "build/dlab", tree, lab, language, folder)
        new, new_cpu = storms(DLAB, ROOT, lab, language, folder)
        ratios.append(new / old)
        cpu_ratios.append(new_cpu / old_cpu)
        report.line(f"{language} storms per second, {lab}",
                    f"{new:.1f}, was {old:.1f}: {ratios[-1]:.2f} times ({cpu_ratios[-1]:.2f} by CPU)")
    ratio, cpu_ratio = map(statistics.geometric_mean, (ratios, cpu_ratios))
    report.at_least(f"{language} storms against {BASELINE}, geometric mean", ratio, GOAL,
                    f"{ratio:.2f} times ({cpu_ratio:.2f} by CPU)")


def run(report, folder):
    tree = ROOT if TINY else build_baseline()
    if not tree:
        report.line(f"storms against {BASELINE}", "not measured: the commit is not in the git history")
        return
    for language in ("C", "Python"):
        compare(report, tree, language, folder)
