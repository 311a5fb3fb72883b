#!/usr/bin/env python3
"""`dlab bench` on every correct node: `bench.py [-v] [LAB...]`.

Each reference solution, and each node of tests/right that solves its whole lab, is measured at one small point.
None may be blamed, and each must serve requests. The references must also show the shapes that the lessons teach.
With DLAB_SOAK=1, every node runs the lab's usual sweep.
"""
import json
import pathlib
import re
import shlex
import shutil
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import ROOT, SOAK, dlab, tally  # noqa: E402
from lab import Lab  # noqa: E402
from sdk.solutions import install_solution  # noqa: E402

# The clients of the first three send no repeated requests. The others' figures would mean nothing.
REFUSED = ("generals", "scheduler", "sockets",
           "clock-sync", "codec", "dag", "dfs", "election", "heartbeat", "lsm", "reconcile", "swim")
SMALL_POINT = "--clients 4 --for 100ms"
SMALL_POINTS = {"shard": f"{SMALL_POINT} --nodes 4", "shard-kv": f"{SMALL_POINT} --nodes 9",
                "replication": f"{SMALL_POINT} --nodes 3",
                **dict.fromkeys(("pbft", "tendermint", "hotstuff"), f"{SMALL_POINT} --nodes 4")}
# For the languages whose solutions are built in a workspace: the tool.
IN_WORKSPACE = {"javascript": "node", "typescript": "node", "java": "javac", "rust": "cargo"}


def bench(lab, options, command, folder):
    node = ["--", *command] if command else []
    output = dlab("bench", lab, *shlex.split(options), "--no-reference", "--json", "-j", "1", *node, cwd=folder,
                  status=(0, 1))
    points = json.loads(output.stdout)["points"]
    if "-v" in sys.argv:
        for point in points:
            print(" " * 10, *(point.get(key) for key in ("nodes", "clients", "requests_per_second", "median_ms", "note",
                                                         "not_checked", "rule", "seen")))
    return points


def workspace_with(lab, source, scratch):
    language = source.name
    work = scratch / language
    if not work.exists():
        dlab("new", work, "--lang", language)
    install_solution(work, lab, language)
    return work


def prepare(lab, language, source, scratch):
    """Returns the node's command, and the folder in which to run dlab."""
    tool = IN_WORKSPACE[language] if language in IN_WORKSPACE else {"go": "go"}.get(language, "cc")
    if not shutil.which(tool):
        raise unittest.SkipTest(f"{tool} is not installed")
    if language in IN_WORKSPACE:
        return [], workspace_with(lab.id, source, scratch)
    command, error = lab.build(language, source)
    assert not error, error
    return command, scratch


def correct_nodes(lab):
    for source in sorted((ROOT / "solutions" / lab).iterdir()):
        if source.name in ("c", "python", "go", *IN_WORKSPACE):
            yield source.name, source
    for source in sorted((ROOT / "tests/right" / lab).glob("*.*")):
        language = {".c": "c", ".py": "python"}.get(source.suffix)
        if language and not re.match(r"\W+part:", source.read_text()):
            yield language, source


def is_measured(lab, language, source, scratch):
    options = "" if SOAK else SMALL_POINTS.get(lab.id, SMALL_POINT)
    points = bench(lab.id, options, *prepare(lab, language, source, scratch))
    assert points
    for point in points:
        assert point["verdict"] != "failed", point
        assert point["requests_per_second"] or point.get("note") or point.get("seen"), point
    assert points[0]["requests_per_second"], points[0]


def is_refused(lab, scratch):
    assert not dlab("bench", lab.id, "--json", cwd=scratch, status=2).stdout


def rates(lab, options, scratch):
    """Of the reference solution that `dlab bench` shows."""
    return [point["requests_per_second"] for point in bench(lab.id, options, [], scratch)]


def gains_from_more_nodes(lab, scratch):
    one, sixteen = rates(lab, "--nodes 1,16", scratch)
    assert sixteen >= 3 * one, (one, sixteen)


def suffers_from_a_hot_key(lab, scratch):
    even, hot = (rates(lab, f"--nodes 16 --hot {share}", scratch)[0] for share in ("0%", "50%"))
    assert hot < even / 1.5, (even, hot)


def slows_down_with_each_replica(lab, scratch):
    found = rates(lab, "--nodes 1,2,3,4,5,7 --clients 16", scratch)
    assert all(fewer > more > 0 for fewer, more in zip(found, found[1:])), found


def gains_reads_but_no_writes(lab, scratch):
    reads, writes = (rates(lab, f"--nodes 1,3 --reads {share}", scratch) for share in ("100%", "0%"))
    assert reads[1] > 2.5 * reads[0] and writes[1] < writes[0], (reads, writes)


def has_keys_for_a_larger_cluster(lab, scratch):
    assert rates(lab, "--nodes 10 --clients 1 --for 1ms", scratch)[0]


def gains_from_more_groups(lab, scratch):
    two, four = rates(lab, "--nodes 9,15 --for 500ms", scratch)
    assert four >= 1.5 * two, (two, four)


def answers_locally_while_it_gossips(lab, scratch):
    near, far = (bench(lab.id, options, [], scratch)[0] for options in ("", "--fault 'latency 100ms'"))
    assert near["messages"] and far["median_ms"] == near["median_ms"], (near, far)


SHAPES = {"shard": [gains_from_more_nodes, suffers_from_a_hot_key], "raft-kv": [slows_down_with_each_replica],
          "replication": [gains_reads_but_no_writes], "hotstuff": [has_keys_for_a_larger_cluster],
          "shard-kv": [gains_from_more_groups], "crdt": [answers_locally_while_it_gossips]}


def check_lab(lab, scratch):
    if lab.id in REFUSED:
        tally.attempt(f"{lab.id}: is refused", is_refused, lab, scratch)
        return
    for language, source in correct_nodes(lab.id):
        tally.attempt(f"{lab.id}: {source.name} is measured", is_measured, lab, language, source, scratch)
    for shape in SHAPES.get(lab.id, []):
        tally.attempt(f"{lab.id}: {shape.__name__}", shape, lab, scratch)


if __name__ == "__main__":
    rows = {row["id"]: row for row in json.loads(dlab("list", "--json").stdout)["labs"]}
    with tempfile.TemporaryDirectory() as folder:
        for name in [word for word in sys.argv[1:] if word != "-v"] or rows:
            check_lab(Lab(rows[name]), pathlib.Path(folder))
    tally.finish()
