#!/usr/bin/env python3
"""Checks that the main path's directed tests do not depend on a node's timeouts.

Each Python reference gets timeouts that are about as short and as long as its lesson allows, and must pass. The wrong
nodes inherit those timeouts. Each must still fail its test, or the test must say that it missed its situation."""
import argparse
import collections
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
from harness import SOAK, tally
from disguises import grade, header, name_of
from lab import DLAB, ROOT, Lab
from recorded_seeds import seed_of

EXTREMES = "short", "long"
SEEDS = 5

# The lab, the start of a line in its reference, and the rest of that line at each extreme. The comments name the rules
# that limit them. The other labs of the main path have no timeouts.
TIMEOUTS = [
    ("exactly-once", "FIRST_PAUSE_MS, LONGEST_PAUSE_MS =", "60, 1200", "800, 2500"),  # 4, 11, 13
    ("cap", "GOSSIP_MS =", "50", "900"),  # 9
    ("cap", "TIMEOUT_MS =", "100", "900"),  # 3, 4
    ("vector", "AGAIN_MS =", "40", "450"),  # 13
    ("broadcast", "ROUND_MIN_MS =", "100", "700"),  # 10, 11
    ("shard", "RETRY_MS =", "70", "400"),  # 18, 20
    ("replication", "RETRY_MS =", "50", "1000"),  # 4
    ("replication", "FORWARD_MS =", "500", "4500"),  # 24
    ("quorum", "ANSWER_MS =", "40", "400"),  # 9
    ("quorum", "PATIENCE_MS =", "400", "4000"),  # 11
    ("quorum", "HINT_MS =", "100", "1400"),  # 13
    ("quorum", "SYNC_MS =", "600", "2000"),  # 17, 18
    ("raft", "ELECTION_MIN_MS, ELECTION_MAX_MS =", "100, 200", "1000, 1500"),  # 7, 9, 22
    ("raft", "HEARTBEAT_MS =", "35", "250"),  # 9, 23
    ("raft", "RPC_MS =", "1000", "5000"),
    ("raft-kv", "ELECTION_MS =", "100, 200", "1000, 1500"),  # as in raft
    ("raft-kv", "HEARTBEAT_MS =", "35", "250"),
    ("two-phase-commit", "RETRY_MS =", "70", "500"),  # 8, 12, 13
    ("two-phase-commit", "VOTES_MS =", "400", "4000"),  # 7
    ("two-phase-commit", "ASK_MS =", "100", "2500"),  # 8, 16
    ("mapreduce", "LIMIT_MS =", "500", "1700"),  # 12, 16
    ("crdt", "GOSSIP_MS =", "80", "1200"),  # 3
    ("pbft", "PATIENCE_MS =", "200", "2000"),  # 20
    ("pbft", "AGAIN_MS =", "100", "800"),  # 32
    ("kafka", "TICK_MS =", "100", "400"),  # 17
    ("kafka", "SILENCE_MS =", "300", "2500"),  # 17, 22
    ("kafka", "SESSION_MS =", "1000", "3500"),  # 34
    ("kademlia", "TIMEOUT_MS =", "25", "400"),  # 6, 8
]

# Timeouts that are not constants of a reference: the files, their text, and what replaces it at each extreme.
OTHER_TIMEOUTS = [
    ("solutions/swim/python/*.py", "4 * self.rounds()", "3 * self.rounds()", "6 * self.rounds()"),  # 2, 12
    ("tests/wrong/exactly-once/*.py", "pause=200,", "pause=60,", "pause=800,"),
    ("tests/wrong/exactly-once/*.py", "min(2 * pause, 2000)", "min(2 * pause, 1200)", "min(2 * pause, 2500)"),
    ("tests/wrong/broadcast/base/*.py", "= 500, 450", "= 250, 240", "= 700, 650"),
    ("tests/right/broadcast/neighbours.py", "ROUND_MS = 200", "ROUND_MS = 100", "ROUND_MS = 700"),
]
LABS = {lab_id for lab_id, *_ in TIMEOUTS} | {"swim"}

# Wrong nodes that satisfy their lesson at one extreme, and so must pass. A task that is reassigned after 500 ms starts
# on an idle worker within the 0.9 s that mapreduce's rule 16 allows for a backup.
CORRECT_AT = {"mapreduce/backups_in_first_job": "short", "mapreduce/no_backup_timer": "short",
              "mapreduce/no_backups": "short"}

# Without DLAB_SOAK=1 or names, only these wrong nodes run, and the references on their tests.
SAMPLE = ("raft/counts_old_votes", "raft/truncates_and_sends_with_heartbeats", "raft/refusal_moves_match",
          "raft/removed_leader_stands", "raft-kv/lease_forgotten_in_restart", "pbft/accepts_any_new_view")


def reference_of(lab_id, tree=ROOT):
    return min(tree.glob(f"solutions/{lab_id}/python/*.py"))


def copy_sources(tree):
    """The tree's name is its extreme. Nodes find the SDK and their reference by relative paths."""
    for pattern in ("core/sdk/python", "solutions", "tests/wrong", "tests/right", "stages/*/*/start/python"):
        for source in ROOT.glob(pattern):
            shutil.copytree(source, tree / source.relative_to(ROOT), ignore=shutil.ignore_patterns("c", "go"))
    for lab_id, start, *values in TIMEOUTS:
        file = reference_of(lab_id, tree)
        line = f"{start} {values[EXTREMES.index(tree.name)]}"
        text, count = re.subn(rf"^{re.escape(start)}.*", line, file.read_text(), flags=re.M)
        assert count == 1, f"{file.name} has {count} lines that start with {start}"
        file.write_text(text)
    for pattern, old, *values in OTHER_TIMEOUTS:
        files = [file for file in tree.glob(pattern) if old in file.read_text()]
        assert files, f"no file in {pattern} has {old}"
        for file in files:
            file.write_text(file.read_text().replace(old, values[EXTREMES.index(tree.name)]))


def test_of(path):
    return header(path, "test").split()[0]


def check_wrong(lab, path, tree):
    """Returns the outcome, for the totals."""
    test = test_of(path)
    what = f"{name_of(path)}, {tree.name} timeouts"
    job = grade(lab, path, tree, "-t", test, "--seed", str(seed_of(path)), "--seeds", str(SEEDS), "-x")
    if CORRECT_AT.get(name_of(path)) == tree.name:
        tally.check(f"{what}: satisfies its lesson, and passes {test}", job.status == 0, job.text[-1500:])
        return "correct with these timeouts"
    failure = next((run for run in job.runs if run["verdict"] == "failed"), None)
    if failure:
        tally.check(f"{what}: fails {test} with seed {failure['seed']} ({failure['rule']})",
                    not failure.get("start_failed"), job.text[-1500:])
        return "caught"
    tally.check(f"{what}: passes {test}, which reports what it missed {job.unreached}", job.unreached, job.text[-1500:])
    return "reported as not reached" if job.unreached else "missed silently"


def check_reference(lab, tests, tree):
    job = grade(lab, reference_of(lab.id), tree, "--seed", "1", *(word for test in tests for word in ("-t", test)))
    failures = [f"{run['test']}: {run.get('rule')}: {run.get('seen')}"
                for run in job.runs if run["verdict"] != "passed"]
    tally.check(f"{lab.id}/python, {tree.name} timeouts: passes {len(tests)} tests", job.status == 0,
                "\n".join(failures) or job.text[-1500:])


def choose(lab, options):
    """The lab's wrong nodes, and the tests for its reference."""
    tests = [test for test in lab.tests_of(None) if not test.endswith("storm") and test in (options.test or [test])]
    wrong = [path for path in sorted(ROOT.glob(f"tests/wrong/{lab.id}/*.py")) if test_of(path) in tests]
    if lab.id in options.names or (SOAK and not options.names):
        return wrong, tests
    wrong = [path for path in wrong if name_of(path) in (options.names or SAMPLE)]
    return wrong, sorted({test_of(path) for path in wrong})


def read_options():
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", metavar="LAB[/NODE]", help="default: a sample; with DLAB_SOAK=1, all")
    parser.add_argument("-j", type=int, default=len(os.sched_getaffinity(0)), help="nodes at a time")
    parser.add_argument("-t", "--test", action="append", help="only this test")
    parser.add_argument("-e", "--extreme", action="append", choices=EXTREMES)
    parser.add_argument("--only", choices=("wrong", "references"))
    return parser.parse_args()


def main():
    options = read_options()
    rows = json.loads(subprocess.check_output([DLAB, "list", "--json"]))["labs"]
    labs = [Lab(row) for row in rows if row["id"] in LABS]
    checks = []
    with tempfile.TemporaryDirectory() as folder, concurrent.futures.ThreadPoolExecutor(options.j) as pool:
        for tree in (Path(folder, extreme) for extreme in options.extreme or EXTREMES):
            copy_sources(tree)
            for lab in labs:
                wrong, tests = choose(lab, options)
                if tests and options.only != "wrong":
                    checks.append(pool.submit(check_reference, lab, tests, tree))
                if options.only != "references":
                    checks += [pool.submit(check_wrong, lab, path, tree) for path in wrong]
        outcomes = collections.Counter(filter(None, (check.result() for check in checks)))
    for outcome, count in outcomes.most_common():
        print(f"{count} {outcome}")
    print(f"{sum(sum(lab.cost.values()) for lab in labs):.0f} s of CPU time")
    tally.finish()


if __name__ == "__main__":
    main()
