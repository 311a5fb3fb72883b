#!/usr/bin/env python3
"""A generated history finds a wrong vote, repeats from its seed, and can be replayed and shrunk."""
import re
import subprocess
import tempfile

from harness import ROOT, dlab, tally

LOCK_RULE = "Locking: a replica votes only for blocks that respect its lock"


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
    failed = dlab("test", "hotstuff", "-t", "storm", "-j", "1", "--", "./node", cwd=folder, status=None)
    yield "the verdict names the rule", field(failed, "rule").startswith(LOCK_RULE)
    yield "the verdict names the vote and what led to it", re.match(
        r"n4 voted for \S+ in view \d+ .* it had received this from n[123]: ", field(failed, "seen"))
    again = dlab(*field(failed, "repeat").split()[1:], cwd=folder, status=None)
    yield "the seed repeats the failure", field(again, "seen") == field(failed, "seen")

    replay = dlab(*field(failed, "look").split()[1:-1], "--width", "200", cwd=folder, status=None)
    yield "the replay says whom the grader plays", "the grader plays n1, n2" in replay
    yield "the replay describes the messages", "proposal for c2-1 in view 1, with a QC for nil in view 0" in replay

    shrunk = dlab("shrink", cwd=folder, status=None)
    kept, before = map(int, re.search(r"^(\d+) of (\d+) operations", shrunk, re.M).groups())
    yield "shrink drops messages", 0 < kept < before
    listed = re.findall(r"^ +[\d.]+ s  n[123] -> n4  ", shrunk, re.M)
    yield "shrink lists the first proposal and the messages that remain", len(listed) == 1 + kept
    small = dlab(*field(shrunk, "repeat").split()[1:], cwd=folder, status=None)
    yield "the shrunk run repeats", field(small, "seen") == field(shrunk, "seen")


def main():
    with tempfile.TemporaryDirectory() as folder:
        for name, holds in checks(folder):
            tally.check(name, holds)
    tally.finish()


if __name__ == "__main__":
    main()
