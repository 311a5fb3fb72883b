#!/usr/bin/env python3
"""Nodes in Maelstrom's dialect of the protocol run unchanged: no lockstep, no timers of ours, threads and clocks of their
own, in Python, Ruby, JavaScript and sh; two of them stand on the services. On sim the same seed gives the same trace, also
of a Raft in Go, with goroutines. And right nodes that write their JSON in another way than the SDKs are right.

A language that is not installed is skipped, which is counted and said. usage: run.py [NAME...]
"""
import functools
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile

sys.path.insert(1, str(pathlib.Path(__file__).resolve().parents[1]))
from harness import BUILD, DLAB, ROOT, tally

NODES = ROOT / "tests" / "nodes" / "maelstrom"
JUDGE = BUILD / "tests" / "compat" / "kv_judge"
INTERPRETERS = {".py": sys.executable, ".rb": "ruby", ".js": "node", ".sh": "sh", ".go": "go"}
LIMIT_S = 900

# A node, how it is judged, and which tests; --first 0 names the nodes from n0 on.
LABS = [
    ("echo.sh", "echo", [("one",), ("three-nodes", "--first", "0"), ("ids-out-of-order",), ("long-line",), ("unknown-type",)]),
    ("echo.rb", "echo", [("one",), ("three-nodes",), ("ids-out-of-order",), ("long-line",), ("unicode",), ("unknown-type",),
                         ("garbage",)]),
    ("strict.py", "echo", [("one",), ("three-nodes", "--first", "0"), ("unicode",)]),
    ("unique.js", "unique-ids", [("one-node",), ("three-nodes", "--first", "0"), ("partition",), ("restart",), ("restart", "--first", "0")]),
    ("hub.py", "broadcast", [("five-nodes", "--first", "0")]),
    ("broadcast.py", "broadcast", [("one-node",), ("five-nodes", "--first", "0"), ("partition",), ("loss",)]),
    ("../raft.go", "raft", [("elect-one",), ("persist-all",)]),
]
# Solutions that write their JSON as no SDK does (tests/nodes/odd_json.py); on sim.
ODD_JSON = ROOT / "tests" / "nodes" / "odd_json.py"
ODD = [("echo", ["ids-out-of-order", "unicode", "unknown-type"]), ("unique-ids", ["one-node"]), ("broadcast", ["five-nodes"]),
       ("exactly-once", ["calm", "pruned"])]
# For a node that counts on n0.
HUB = [DLAB, "test", "broadcast", "-t", "five-nodes", "--fabric", "proc", "--"]
SERVICES = [("kv_proxy.py", "kv"), ("counter.rb", "counter")]


@functools.cache
def compiled(source):
    """None: Go is not installed."""
    program = BUILD / "tests" / "compat" / source.stem
    if not shutil.which("go"):
        return None
    subprocess.run(["go", "build", "-buildvcs=false", "-o", program, source], check=True)
    return str(program)


def command(node):
    if node.endswith(".go"):
        return [compiled(NODES / node)]
    return [shutil.which(INTERPRETERS[pathlib.Path(node).suffix]), str(NODES / node)]


def run(words, folder, **env):
    done = subprocess.run([str(w) for w in words], cwd=folder, stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, text=True, errors="replace", timeout=LIMIT_S, check=False,
                          env={**os.environ, "TMPDIR": str(folder), **env})
    return done.returncode, done.stdout


def checks():
    for node, lab, tests in LABS:
        for test, *options in tests:
            for fabric in (["proc"], ["sim", "--check-determinism"]):
                yield node, f"{lab}, {' '.join([test, *options, *fabric])}", \
                    [DLAB, "test", lab, "-t", test, *options, "--fabric", *fabric, "--"]
    yield "hub.py", "told of --first 0", None
    for lab, tests in ODD:
        for test in tests:
            yield "odd_json.py", f"{lab}, {test}", [DLAB, "test", lab, "-t", test, "--", sys.executable, ODD_JSON,
                                                    ROOT / "solutions" / lab / "python" / f"{lab}.py"]
    for node, test in SERVICES:
        yield node, f"services, {test}", [JUDGE, test, "proc"]


def refused(node, folder):
    status, text = run([*HUB, *command(node)], folder)
    ok = status == 1 and re.search("add --first 0", text)
    return (0 if ok else 1), text


def main():
    for node, name, words in checks():
        title = f"{os.path.basename(node)}: {name}"
        if sys.argv[1:] and not any(n in title for n in sys.argv[1:]):
            continue
        if not command(node)[0]:
            tally.skip(title, f"{INTERPRETERS[pathlib.Path(node).suffix]} is not installed")
            continue
        with tempfile.TemporaryDirectory(prefix="compat-") as folder:
            if not words:
                status, text = refused(node, folder)
            else:
                status, text = run(words if "--" in words[:-1] else [*words, *command(node)], folder)
        tally.check(title, status == 0, text)
    tally.finish()


if __name__ == "__main__":
    main()
