#!/usr/bin/env python3
"""Verdicts name a node's protocol mistake, and only a mistake it made. Without virtual time, nodes run on proc."""
import concurrent.futures
import json
import pathlib
import platform
import sqlite3
import subprocess
import sys
import tempfile
import unittest

from harness import DLAB, ROOT, dlab, tally
from restrictions import without

NODE = ["--", sys.executable, ROOT / "tests/nodes/protocol_mistakes.py"]
CAUSES = ["newline is missing", "dlab dropped", "--first 0", "such messages on purpose"]
NEWLINE, DROPPED, FIRST, BEYOND = CAUSES

# Test, node arguments, fabrics, and what the verdict must say. It must not name any other of the CAUSES.
VERDICTS = [
    ("echo/one", "no-newline", "proc sim", [NEWLINE, DROPPED, '"type": "init_ok"']),
    ("echo/one", "no-newline-later", "proc sim", [NEWLINE, DROPPED, '"type": "echo_ok"']),
    ("echo/one", "no-newline-later lockstep", "sim", [NEWLINE, DROPPED]),
    ("broadcast/five-nodes", "array", "proc sim", [DROPPED, '"body" is not an object']),
    ("broadcast/five-nodes", "long", "sim", [DROPPED, "60,000 bytes", "split large messages"]),
    ("broadcast/five-nodes", "repr lockstep", "sim", [DROPPED, "not JSON"]),
    ("broadcast/five-nodes", "wrong-src lockstep", "sim", [DROPPED, "own name"]),
    ("broadcast/five-nodes", "wrong-dest lockstep", "sim", [DROPPED, "does not exist"]),
    ("broadcast/five-nodes", "to-n0 lockstep", "sim", [DROPPED, FIRST]),
    ("broadcast/five-nodes", "silent debug lockstep", "sim", []),
    ("echo/unknown-type", "", "proc sim", [BEYOND, "ehco", "error 10"]),
    ("echo/garbage", "", "sim", [BEYOND]),
    ("echo/garbage", "skips-unknown", "sim", [BEYOND, "a reply to no request of its own"]),
    ("echo/unknown-type", "crash", "proc sim", ["exited"]),
    ("unique-ids/three-nodes", "", "proc sim", [FIRST]),
    ("unique-ids/three-nodes", "crash", "proc sim", ["n3 exited"]),
]
if platform.machine() in ("x86_64", "aarch64"):  # without a crash, only a run in virtual time is repeated
    VERDICTS.append(("unique-ids/three-nodes", "clamp", "sim", [FIRST]))
USAGE = [
    ("lin-kv -- true", "dlab maelstrom test -w lin-kv --bin NODE"),
    ("g-counter -- true", "dlab guide crdt"),
    ("-w echo --bin node.py", "`dlab maelstrom test -w echo --bin node.py`"),
    ("--workload=lin-kv --bin=/opt/node --rate 10", "dlab maelstrom test --workload=lin-kv --bin=/opt/node --rate 10"),
    ("kafka --bin node", "`dlab maelstrom test -w kafka --bin node`"),
]
TRUSTS_VOTE_REQUESTS = f"""
import sys
sys.path.insert(0, {str(ROOT / "solutions/raft/python")!r})
import raft
raft.Raft.only_from_nodes = lambda self, handler: handler
raft.main(raft.Raft)
"""


def verdict(folder, test, modes, fabric, wanted):
    lab, name = test.split("/")
    done = dlab("test", lab, "-t", name, "-f", fabric, "--brief", "--json", "out", *NODE, *modes.split(), cwd=folder,
                status=1, env={"DLAB_NO_SHRINK": "1"})
    run = json.loads((folder / "out").read_text())["tests"][0]["runs"][0]
    if fabric == "proc" and run["rule"] == "the machine was too slow":  # dlab has already tried three times
        raise unittest.SkipTest(run["seen"])
    assert "hint" in run, run
    for text in done.stdout, run["seen"] + run["hint"]:
        for phrase in wanted + CAUSES:
            assert (phrase in text) == (phrase in wanted), (phrase, text)
    assert BEYOND not in wanted or "Maelstrom" not in done.stdout, done.stdout
    assert run["timed_out"] == (modes in ("no-newline", "no-newline-later lockstep")), run


def protocol_message_is_not_unknown(folder):
    (folder / "node.py").write_text(TRUSTS_VOTE_REQUESTS)
    dlab("test", "raft", "-t", "garbage", "--json", "out", "--", sys.executable, "node.py", cwd=folder, status=1,
         env={"DLAB_NO_SHRINK": "1"})
    run = json.loads((folder / "out").read_text())["tests"][0]["runs"][0]
    assert 'malformed message: {"type":"request_vote"}' in run["seen"], run
    assert "right type" in run["hint"] and "error 10" not in run["hint"], run


def luck_is_not_blamed_on_names(folder):
    def run(seed, first):
        return subprocess.run([DLAB, "test", "unique-ids", "-t", "one-node", "-s", str(seed), "--first", first,
                               "--no-shrink", *NODE, "lucky"], cwd=folder, capture_output=True, text=True)
    for seed in range(1, 30):
        done = run(seed, "1")
        assert FIRST not in done.stdout, done
        if done.returncode == 1 and run(seed, "0").returncode == 0:
            return
    raise AssertionError("no run passed by luck")


def usage(folder, args, wanted):
    text = dlab("test", *args.split(), cwd=folder, status=2).stderr
    assert wanted in text, text


def fallback(folder, call, mode, fabric):
    done = dlab("test", "echo", "-t", "one", "-t", "three-nodes", "--json", "-", *NODE, mode, cwd=folder,
                prefix=without(call))
    report = json.loads(done.stdout)
    assert report["fabric"] == fabric, report
    assert ("notice" in report) == ("runs on proc" in done.stderr) == (fabric == "proc"), done


def fallback_in_free_play(folder):
    done = dlab("run", "-f", "sim", *NODE, cwd=folder, prefix=without("ptrace"), typed="n1 echo echo=hi\n")
    assert "runs on proc" in done.stderr and "echo_ok" in done.stdout, done


def no_fallback_for_determinism(folder):
    done = dlab("test", "echo", "--check-determinism", *NODE, cwd=folder, status=3, prefix=without("ptrace"))
    assert "need virtual time" in done.stderr, done


def older_wording(folder):
    """A run file from a version with other wording still repeats and shrinks."""
    dlab("test", "echo", "-t", "one", *NODE, "crash", "lockstep", cwd=folder, status=1)
    db = sqlite3.connect(folder / ".dlab/runs/echo.one.sim.1.db")
    db.executescript("UPDATE meta SET value = 'old' WHERE key IN ('dlab', 'rule');"
                     "UPDATE events SET text = 'began' WHERE seq = 1")
    db.close()
    dlab("replay", "--again", "echo/one", cwd=folder)
    dlab("replay", "--again", "echo/one", *NODE, "lockstep", cwd=folder, status=1)
    dlab("shrink", "echo/one", cwd=folder)


def attempt(case):
    check, *args = case
    with tempfile.TemporaryDirectory() as folder:
        tally.attempt(f"{check.__name__} {args}", check, pathlib.Path(folder), *args)


def main():
    cases = [(verdict, test, modes, fabric, wanted)
             for test, modes, fabrics, wanted in VERDICTS for fabric in fabrics.split()]
    cases += [(usage, *row) for row in USAGE] + [(fallback, call, "plain", "proc") for call in ("ptrace", "seccomp")]
    cases += [(fallback, "ptrace", "lockstep", "sim"), (fallback_in_free_play,), (no_fallback_for_determinism,),
              (older_wording,), (luck_is_not_blamed_on_names,), (protocol_message_is_not_unknown,)]
    with concurrent.futures.ThreadPoolExecutor(6) as pool:  # the slow cases wait for a timeout
        list(pool.map(attempt, cases))
    tally.finish()


if __name__ == "__main__":
    main()
