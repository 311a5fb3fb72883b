"""The share of a live run's CPU time that checking takes: ten minutes with 20 typed requests a second, most of them
reads, with repeated values and a partition. The same script runs with and without the lab's name, because a run without
one checks nothing. The nodes are the C references, beside which the checks weigh most."""
import os
import pathlib
import statistics
import subprocess
import sys

from timing import ROOT, TINY, c_node, cpu_seconds

sys.path.insert(0, str(ROOT / "tests"))
from live_traffic import CLUSTERS, traffic  # noqa: E402

GOAL, SECONDS = 0.2, 2 if TINY else int(os.environ.get("BENCH_SECONDS", "600"))
PAIRS = 1 if TINY else 3  # two runs of the same script can differ by as much as the checks cost
NAMES = os.environ.get("BENCH_LABS", "cap" if TINY else "cap chat quorum crdt raft-kv").split()
DLAB = pathlib.Path(os.environ.get("BUILD", "build")).resolve() / "dlab"


def cost(words, script, folder):
    began = cpu_seconds()
    with open(folder / "live.txt", "w") as out:
        subprocess.run([DLAB, "run", *words], input=script, text=True, cwd=folder, check=True, stdout=out)
    return cpu_seconds() - began


def still_checks(folder):
    with open(folder / "live.txt") as out:
        notices = [line for line in out if line.startswith(("Checking", "Stopped", "Still", "Rule broken"))]
    return len(notices) == 1 and notices[0].startswith("Checking")


def run(report, folder):
    for name in NAMES:
        cluster = CLUSTERS[name]
        words = [*cluster.options(), "--store", "live.db", "--", *c_node(ROOT, cluster.lab, folder)]
        script = traffic(cluster, SECONDS, faults=[("isolate n3", "heal")]) + "state\n"
        shares = []
        for _ in range(PAIRS):
            unchecked, checked = cost(words, script, folder), cost([cluster.lab, *words], script, folder)
            if not still_checks(folder):
                sys.exit(f"bench: {name} did not finish with all of its checks")
            shares.append(1 - unchecked / checked)
        share = statistics.median(shares)
        report.at_most(f"checking {name} live: share of the CPU time", round(share, 2), GOAL,
                       f"{share:.0%} of {checked:.1f} s ({min(shares):.0%} to {max(shares):.0%})")
