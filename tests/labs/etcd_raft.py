#!/usr/bin/env python3
"""Runs Debian's build of etcd's Raft library against raft and raft-kv, as a node that was not written for the graders.

It may fail only where the raft lesson says that etcd departs from the contract."""
import argparse
import json
import os
import subprocess
import sys
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import tally
from lab import DLAB, NODES, ROOT, Lab

GOPATH = Path("/usr/share/gocode")
NODE = NODES / "etcd-raft"
SETTINGS = [("raft", []), ("raft", ["-names", "-prevote"]), ("raft-kv", ["-kv"])]
# Version 3.4 backs up one entry per rejection.
MUST_FAIL = {"log-backup": "Efficiency: log repair takes few round trips"}


def build():
    env = {**os.environ, "GO111MODULE": "off", "GOPATH": str(GOPATH)}
    NODES.mkdir(parents=True, exist_ok=True)
    for words in (["vet"], ["build", "-ldflags=-w", "-o", NODE]):
        subprocess.run(["go", *words, "main.go"], cwd=ROOT / "tests/nodes/etcd_raft", env=env, check=True)


def used_old_configuration(run):
    """A configuration takes effect only when it is applied, so a candidate can win with the previous majority."""
    return (run.get("rule") == "Quorum: a leader needs votes from a majority"
            and "the membership has changed" in run["hint"])


def check(lab, flags, test, seeds):
    """Returns what is wrong, or None. `dlab test` stops at a failure, so this resumes after an expected one."""
    seed = 1
    while seed <= seeds:
        job = lab.grade("etcd", [NODE, *flags], "-t", test, "--seed", str(seed), "--seeds", str(seeds - seed + 1))
        failed = [run for run in job.runs if run["verdict"] != "passed"]
        if test in MUST_FAIL:
            as_described = {run.get("rule") for run in failed} == {MUST_FAIL[test]}
            return None if as_described else f"expected the failure that the lesson describes\n{job.text}"
        if not job.status:
            break
        if test != "storm" or not failed or not all(map(used_old_configuration, failed)):
            return job.text
        seed = max(run["seed"] for run in failed) + 1
    return None


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seeds", type=int, default=1, help="of each directed test")
    parser.add_argument("--storms", type=int, default=1000)
    args = parser.parse_args()
    subprocess.run(["sh", ROOT / "tests/tools/install.sh", "etcd-raft"], check=True)
    if 'Version           = "3.4.' not in "".join(map(Path.read_text, GOPATH.glob("src/go.etcd.io/etcd/version/*.go"))):
        tally.skip("all", "the node needs version 3.4 of the library")
        tally.finish()
    build()
    os.environ["DLAB_NO_SHRINK"] = "1"
    labs = {row["id"]: Lab(row) for row in json.loads(subprocess.check_output([DLAB, "list", "--json"]))["labs"]}
    for name, flags in SETTINGS:
        for test in labs[name].tests_of(None):
            problem = check(labs[name], flags, test, args.storms if test == "storm" else args.seeds)
            tally.check(f"{name}/{test} {' '.join(flags)}", problem is None, problem)
    tally.finish()


if __name__ == "__main__":
    main()
