"""The share of a live run's CPU time that checking takes: ten minutes with 20 typed requests a second, most of them
reads, with repeated values and a partition. The same script runs with and without the lab's name, because a run without
one checks nothing. The nodes are the C references, beside which the checks weigh most. Both runs take turns
on one core, because a machine's speed can vary by more than the checks cost."""
import os
import pathlib
import subprocess
import sys

from timing import ROOT, TINY, c_node, cpu_seconds

sys.path.insert(0, str(ROOT / "tests"))
from live_traffic import CLUSTERS, traffic  # noqa: E402

GOAL, SECONDS = 0.2, 2 if TINY else int(os.environ.get("BENCH_SECONDS", "600"))
NAMES = os.environ.get("BENCH_LABS", "cap" if TINY else "cap chat quorum crdt raft-kv").split()
DLAB = pathlib.Path(os.environ.get("BUILD", "build")).resolve() / "dlab"


def start(words, folder, name):
    core = min(os.sched_getaffinity(0))
    with open(folder / "script.txt") as script, open(folder / f"{name}.txt", "w") as out:
        return subprocess.Popen([DLAB, "run", "--store", f"{name}.db", *words], stdin=script, stdout=out, cwd=folder,
                                preexec_fn=lambda: os.sched_setaffinity(0, {core}))


def cost(process):
    began = cpu_seconds()
    if process.wait():
        sys.exit(f"bench: dlab run ended with status {process.returncode}")
    return cpu_seconds() - began


def still_checks(folder):
    with open(folder / "live.txt") as out:
        notices = [line for line in out if line.startswith(("Checking", "Stopped", "Still", "Rule broken"))]
    return len(notices) == 1 and notices[0].startswith("Checking")


def run(report, folder):
    for name in NAMES:
        cluster = CLUSTERS[name]
        words = [*cluster.options(), "--", *c_node(ROOT, cluster.lab, folder)]
        script = traffic(cluster, SECONDS, faults=[("isolate n3", "heal")]) + "state\n"
        (folder / "script.txt").write_text(script)
        pair = start(words, folder, "unchecked"), start([cluster.lab, *words], folder, "live")
        unchecked, checked = map(cost, pair)
        if not still_checks(folder):
            sys.exit(f"bench: {name} did not finish with all of its checks")
        share = 1 - unchecked / checked
        report.at_most(f"checking {name} live: share of the CPU time", round(share, 2), GOAL,
                       f"{share:.0%} of {checked:.1f} s")
