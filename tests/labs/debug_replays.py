#!/usr/bin/env python3
"""Every node of a reference solution replays under `dlab debug` as it ran: debug_replays.py [LAB...]

Each lab runs its first storm, and the runs in FURTHER. A node is replayed to its last input."""
import contextlib
import json
import pathlib
import re
import sqlite3
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent))
from harness import ROOT, dlab, tally  # noqa: E402
from tiers import lab_ids  # noqa: E402

# A test, and the text of an event that the run must have. Its seed is the first that does.
FURTHER = {
    "hotstuff": [("storm", "the grader plays")],
    "two-phase-commit": [("coordinator-back", "crashed right after a write")],
    "dfs": [("storm", "disk corruption")],
}
SEEDS = range(1, 30)
NOT_RECORDED = re.compile(r"raw sockets|simulated disks|servers use sockets")
DIFFERENT = re.compile(r"diverges|own clock|cannot repeat")


def query(run, sql, *values):
    with contextlib.closing(sqlite3.connect(run)) as db:
        return db.execute(sql, values).fetchall()


def record(lab, test, event, folder):
    node = next((ROOT / "solutions" / lab / "python").glob("*.py"))
    for seed in SEEDS:
        dlab("test", lab, "-t", test, "--seed", seed, "--fabric", "sim", "-j", 1, "--json", "report.json",
             "--", sys.executable, node, cwd=folder)
        run = json.loads((folder / "report.json").read_text())["tests"][0]["runs"][0]["file"]
        if query(run, "SELECT 1 FROM events WHERE instr(text, ?)", event):
            return run
    raise AssertionError(f"no run of {test} has the event '{event}'")


def check_replays(lab, test, event):
    with tempfile.TemporaryDirectory() as name:
        folder = pathlib.Path(name)
        run = record(lab, test, event, folder)
        last_inputs = query(run, "SELECT dst, max(seq) FROM readable WHERE kind IN ('call', 'recv', 'timer') "
                                 "AND dst GLOB 'n[0-9]*' GROUP BY dst")
        for node, seq in last_inputs or [("n1", 1)]:
            output = dlab("debug", run, "--node", node, "--at", seq, cwd=folder, typed="continue\n", status=None)
            if NOT_RECORDED.search(output.unwrapped):
                raise unittest.SkipTest("dlab debug does not support this lab")
            if "ran as two processes" not in output.unwrapped:
                assert f"Event {seq}, {node} at" in output and not DIFFERENT.search(output), f"{run}\n{output}"


def main():
    rows = {row["id"]: row for row in json.loads(dlab("list --json").stdout)["labs"]}
    for lab in sys.argv[1:] or lab_ids():
        has_storm = any(test["id"] == "storm" for test in rows[lab]["tests"])
        for test, event in [("storm", "")] * has_storm + FURTHER.get(lab, []):
            tally.attempt(f"{lab}/{test} {event}", check_replays, lab, test, event)
    tally.finish()


if __name__ == "__main__":
    main()
