#!/usr/bin/env python3
"""A generated history finds a wrong vote, repeats from its seed, and can be replayed and shrunk."""
import os
import pathlib
import re
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parents[2]
DLAB = ROOT / os.environ.get("BUILD", "build") / "dlab"
LOCK_RULE = "Locking: a replica votes only for blocks that respect its lock"


def dlab(folder, *words):
    return subprocess.run([DLAB, *words], cwd=folder, capture_output=True, text=True).stdout


def build_wrong_node(folder):
    """The C reference of hotstuff, in which an old QC lowers the lock."""
    source = ROOT / "solutions/hotstuff/c"
    right = (source / "hotstuff.c").read_text()
    wrong = right.replace("second->view > n->locked_view", "second->view != n->locked_view")
    assert wrong != right
    subprocess.run(["cc", "-I", ROOT / "core/sdk/c", "-I", source, "-o", "node", "-x", "c", "-", "-lpthread"],
                   input=wrong, text=True, cwd=folder, check=True)


def field(output, name):
    return re.search(rf"^ +{name} +(.*)", output, re.M)[1]


def checks(folder):
    build_wrong_node(folder)
    failed = dlab(folder, "test", "hotstuff", "-t", "storm", "-j", "1", "--", "./node")
    yield "the verdict names the rule", field(failed, "rule").startswith(LOCK_RULE)
    yield "the verdict names the vote and what led to it", re.match(
        r"n4 voted for \S+ in view \d+ .* it had received this from n[123]: ", field(failed, "seen"))
    again = dlab(folder, *field(failed, "repeat").split()[1:])
    yield "the seed repeats the failure", field(again, "seen") == field(failed, "seen")

    replay = dlab(folder, *field(failed, "look").split()[1:], "--width", "200")
    yield "the replay says whom the grader plays", "the grader plays n1, n2" in replay
    yield "the replay describes the messages", "proposal for c2-1 in view 1, with a QC for nil in view 0" in replay

    shrunk = dlab(folder, "shrink")
    kept, before = map(int, re.search(r"^(\d+) of (\d+) operations", shrunk, re.M).groups())
    yield "shrink drops messages", 0 < kept < before
    listed = re.findall(r"^ +[\d.]+ s  n[123] -> n4  ", shrunk, re.M)
    yield "shrink lists the first proposal and the messages that remain", len(listed) == 1 + kept
    small = dlab(folder, *field(shrunk, "repeat").split()[1:])
    yield "the shrunk run repeats", field(small, "seen") == field(shrunk, "seen")


def main():
    with tempfile.TemporaryDirectory() as folder:
        results = list(checks(folder))
    failures = [name for name, passed in results if not passed]
    for name in failures:
        print(f"FAILED: {name}")
    print(f"{len(results) - len(failures)} passed, {len(failures)} failed")
    return bool(failures)


if __name__ == "__main__":
    sys.exit(main())
