#!/usr/bin/env python3
"""Restarts each lab's cluster on its --data, in the middle of a load. No correct node may be accused or end.

The references that keep a log must also split a long one into short files, and read it back.
"""
import argparse
import json
import sys
import tempfile
from pathlib import Path

sys.path.insert(1, str(Path(__file__).resolve().parents[1]))
from harness import SOAK, dlab, tally
from lab import Lab
from live_rules import need_no_accusation, query
from serving import Server
from soak import nodes_of

LOG_LABS = "raft", "raft-kv", "paxos", "zab", "replication", "causal"
LOG_ENTRIES = 350
EVENT_EXIT = 2
NEEDS_A_SURVIVOR = ("vr",)


def old_data_accuses_nobody(lab, words, folder):
    typed = "n1 hello\n" if lab.waits else "load on\ngo 2500\n"
    for number in range(3):
        output = dlab("run", lab.id, "-f", "sim", "--data", "kept", "--store", f"{number}.db", *words, typed=typed,
                      cwd=folder).stdout
        path = folder / f"{number}.db"
        need_no_accusation(path, f"run {number + 1}")
        assert not query(path, f"SELECT 1 FROM events WHERE kind = {EVENT_EXIT}"), output[-2000:]
        succeeded = query(path, "SELECT 1 FROM operations WHERE status = 'ok'")
        assert succeeded or lab.waits or lab.id in NEEDS_A_SURVIVOR, f"no request succeeded in run {number + 1}"
        if "data of an earlier run" not in output and number:
            return


def a_long_log_is_split(lab, words, folder):
    def append(number):
        if lab.id == "raft":
            return server.post("/propose", command=f"c{number}")
        return server.post("/write", key=number, value=-number)

    words = lab.id, "-f", "sim", "--latency", 0, "-t", "none", "--data", "kept", *words
    for first in 0, LOG_ENTRIES:
        with Server(folder, *words) as server:
            for key in range(0, first, 7) if lab.id != "raft" else ():
                assert server.post("/read", key=key).body.get("value") == -key
            replies = [append(number) for number in range(first, max(first + 1, LOG_ENTRIES))]
        assert all(reply.status == 200 for reply in replies), replies[-1]
    assert lab.id != "raft" or replies[-1].body["index"] > LOG_ENTRIES
    sizes = [path.stat().st_size for path in folder.glob("kept/n1/*")]
    is_append_only = (folder / "kept/n1/journal").exists()
    assert is_append_only or max(sizes) < sum(sizes) / 2, sizes


def checks_of(lab, all_nodes):
    yield lab.id, old_data_accuses_nobody, ()
    for name, language, source, only_part in nodes_of(lab):
        has_log = lab.id in LOG_LABS and source.is_dir()
        if only_part or not (has_log or all_nodes):
            continue
        command = "--", *lab.build(language, source)[0]
        if has_log:
            yield name, a_long_log_is_split, command
        if all_nodes:
            yield name, old_data_accuses_nobody, command


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("labs", nargs="*")
    parser.add_argument("--all-nodes", action="store_true", default=SOAK, help="not only the Python references")
    options = parser.parse_args()
    rows = json.loads(dlab("list --json").stdout)["labs"]
    for lab in (Lab(row, "-O0") for row in rows if not options.labs or row["id"] in options.labs):
        for name, check, words in checks_of(lab, options.all_nodes):
            with tempfile.TemporaryDirectory() as folder:
                tally.attempt(f"{name}: {check.__name__}", check, lab, words, Path(folder))
    tally.finish()


if __name__ == "__main__":
    main()
